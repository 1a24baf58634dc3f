import { expect, it } from '@jest/globals';
import type { PipelineChange } from '@signaldb/protocol';
import { reduce } from './reduce.ts';
import { type FlowState, initialState } from './state.ts';
import { stateFromJson, stateToJson } from './state-json.ts';

const change = (state: FlowState, epoch: number, changed: PipelineChange['change']) =>
  reduce(state, { type: 'change-pipeline', tenant: 't', name: 'p', epoch, change: changed, atMs: 5 });

it('fences off the runner that had a pipeline before', () => {
  const [created] = change(initialState, 0, { yaml: 'a' });
  const [saved] = change(change(created, 1, { runnerId: 'one' })[0], 2, { checkpoint: 'first' });
  const [taken, outcome] = change(saved, 2, { runnerId: 'two' });
  expect(outcome).toEqual({ ok: true, value: 3 });
  expect(change(taken, 2, { checkpoint: 'late' })).toEqual([taken, expect.objectContaining({ code: 'ABORTED' })]);
  expect(stateFromJson(stateToJson(taken)).pipelines.get('t/p')).toMatchObject({ checkpoint: 'first', runId: 'p-1' });
});

it('records a run from each start to its end', () => {
  const changes = [
    { yaml: 'a' },
    { yaml: 'b' },
    { state: 'failed', error: 'why' },
    { state: 'running', error: '' },
    null,
  ] as const;
  const state = changes.reduce((before, next, epoch) => change(before, epoch, next)[0], initialState);
  expect([...state.runs.values()].map(({ runId, status, error }) => [runId, status, error])).toEqual([
    ['p-1', 'stopped', ''],
    ['p-2', 'failed', 'why'],
    ['p-4', 'stopped', ''],
  ]);
});

it('leaves a state without pipelines as earlier versions wrote it', () => {
  const text = stateToJson(initialState);
  expect(text).not.toContain('pipelines');
  expect(stateFromJson(text)).toEqual(initialState);
});
