import { expect, it } from '@jest/globals';
import { ruleGroupId, ruleLimits } from '@signaldb/protocol';
import type { Command, CommandOf } from './command.ts';
import { reduce } from './reduce.ts';
import { type FlowState, initialState } from './state.ts';
import { stateFromJson, stateToJson } from './state-json.ts';

const group = (name: string, more = {}) => ({
  source: 'file',
  namespace: 'a',
  name,
  definition: '{}',
  rules: 1,
  ...more,
});
const change = (more: Partial<CommandOf<'change-rule-groups'>>): Command => ({
  type: 'change-rule-groups',
  tenant: 't',
  remove: [],
  put: [],
  ...more,
});
const idOf = (name: string) => ruleGroupId({ tenant: 't', ...group(name) });
const after = (state: FlowState, ...commands: Command[]) =>
  commands.reduce((one, command) => reduce(one, command)[0], state);
const claim = (name: string): Command => ({ type: 'claim-rule-group', id: idOf(name) });
const save = (state: FlowState, name: string, checkpoint?: string): Command => ({
  type: 'save-rule-group',
  id: idOf(name),
  epoch: state.ruleGroups.get(idOf(name))!.epoch,
  checkpoint,
  aliveAtMs: 5,
});

const claimed = after(
  initialState,
  change({ put: [group('x'), group('y'), group('x', { source: 'loki' })] }),
  claim('x'),
);
const saved = after(claimed, save(claimed, 'x', 'alerts'));

it('replaces a namespace of one source and tenant, and keeps the alerts of the groups that stay', () => {
  const remove = [{ source: 'file', namespace: 'a' }];
  const [state, outcome] = reduce(saved, change({ remove, put: [group('x', { definition: '{"a":1}' })] }));
  expect(outcome).toEqual({ ok: true, value: 1 });
  expect([...state.ruleGroups.values()]).toMatchObject([
    { checkpoint: 'alerts', version: saved.nextEpoch },
    { source: 'loki' },
  ]);
  expect(state.revision).toBe(saved.revision + 1);
  expect(after(saved, change({ put: [group('x')] }), change({ tenant: 'other', remove }))).toBe(saved);
});

it.each([
  ['keeps its alerts if it moves to another source', 'x', 'alerts'],
  ['has none if it also gets another name', 'z', ''],
])('a group %s', (_, name, checkpoint) => {
  const moved = group(name, { source: 'signaldb' });
  const state = after(saved, change({ remove: [group('x')], put: [moved] }));
  expect(state.ruleGroups.has(idOf('x'))).toBe(false);
  expect(state.ruleGroups.get(ruleGroupId({ tenant: 't', ...moved }))).toMatchObject({ ...moved, checkpoint });
});

it('takes checkpoints only from the last claim', () => {
  const [state, outcome] = reduce(after(saved, claim('x')), save(saved, 'x', 'late'));
  expect(outcome).toMatchObject({ code: 'ABORTED' });
  expect(after(state, save(state, 'x')).ruleGroups.get(idOf('x'))).toMatchObject({ checkpoint: 'alerts' });
  expect(reduce(state, claim('none'))[1]).toMatchObject({ code: 'NOT_FOUND' });
});

it.each([
  change({ put: Array.from({ length: ruleLimits.groups }, (_, i) => group(`${i}`)) }),
  change({ put: [group('z', { rules: ruleLimits.rules })] }),
  change({ put: [group('z', { definition: ' '.repeat(ruleLimits.definitionChars) })] }),
  save(saved, 'y', ' '.repeat(ruleLimits.allCheckpointChars)),
])("rejects what exceeds a tenant's limit (%#)", (command) => {
  const [state, outcome] = reduce(saved, command);
  expect([state === saved, outcome]).toMatchObject([true, { code: 'FAILED_PRECONDITION' }]);
});

it('survives a snapshot, which has no new field until there are rules', () => {
  expect(stateFromJson(stateToJson(saved))).toEqual(saved);
  expect(stateToJson(initialState)).not.toContain('ruleGroups');
  expect(stateFromJson(stateToJson(initialState))).toEqual(initialState);
});
