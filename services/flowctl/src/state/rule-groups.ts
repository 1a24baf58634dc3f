import { type RuleGroupRecord, type RuleGroupsChange, ruleGroupId, ruleLimits } from '@signaldb/protocol';
import { type CommandOf, done, refused, type Step } from './command.ts';
import { type FlowState, withEntry } from './state.ts';

const total = (groups: readonly RuleGroupRecord[], size: (group: RuleGroupRecord) => number): number =>
  groups.reduce((sum, group) => sum + size(group), 0);

const groupsOf = (groups: FlowState['ruleGroups'], tenant: string) =>
  [...groups.values()].filter((group) => group.tenant === tenant);

function excessOf(groups: readonly RuleGroupRecord[]): string | undefined {
  const amounts = [
    [groups.length, ruleLimits.groups, 'rule groups'],
    [total(groups, ({ rules }) => rules), ruleLimits.rules, 'rules'],
    [total(groups, ({ definition }) => definition.length), ruleLimits.definitionChars, 'characters of rules'],
  ] as const;
  const [amount, limit, what] = amounts.find(([amount, limit]) => amount > limit) ?? [];
  return what && `the tenant would have ${amount} ${what}, and the limit is ${limit}. Delete some`;
}

/** Those of a tenant's groups that a change removes. */
export function removedBy(
  { tenant, remove, put }: RuleGroupsChange,
  groups: readonly RuleGroupRecord[],
): RuleGroupRecord[] {
  const wanted = new Set(put.map((group) => ruleGroupId({ ...group, tenant })));
  const isNamed = (group: RuleGroupRecord) =>
    remove.some(
      ({ source, namespace, name = group.name }) =>
        source === group.source && namespace === group.namespace && name === group.name,
    );
  return groups.filter((group) => isNamed(group) && !wanted.has(ruleGroupId(group)));
}

/**
 * Removes and stores groups of one tenant. The outcome is the number of removed groups. A group that is removed from one
 * source and stored in another keeps its alerts.
 */
export function changeRuleGroups(
  state: FlowState,
  { tenant, remove, put }: CommandOf<'change-rule-groups'>,
): Step<number> {
  const ruleGroups = new Map(state.ruleGroups);
  const wanted = new Map(put.map((group) => [ruleGroupId({ ...group, tenant }), group]));
  const removed = removedBy({ tenant, remove, put }, groupsOf(ruleGroups, tenant));
  for (const group of removed) ruleGroups.delete(ruleGroupId(group));
  const changed = [...wanted].filter(([id, { definition }]) => ruleGroups.get(id)?.definition !== definition);
  for (const [id, group] of changed) {
    const moved = removed.find(({ namespace, name }) => namespace === group.namespace && name === group.name);
    const before = ruleGroups.get(id) ?? moved ?? { epoch: 0, checkpoint: '', aliveAtMs: 0 };
    ruleGroups.set(id, { ...before, ...group, tenant, version: state.nextEpoch });
  }
  if (removed.length + changed.length === 0) return [state, done(0)];
  const excess = excessOf(groupsOf(ruleGroups, tenant));
  if (excess) return [state, refused('FAILED_PRECONDITION', excess)];
  // Runners watch the revision.
  return [{ ...state, ruleGroups, nextEpoch: state.nextEpoch + 1, revision: state.revision + 1 }, done(removed.length)];
}

export function claimRuleGroup(state: FlowState, { id }: CommandOf<'claim-rule-group'>): Step<RuleGroupRecord> {
  const before = state.ruleGroups.get(id);
  if (!before) return [state, refused('NOT_FOUND', 'the rule group was deleted')];
  const after = { ...before, epoch: state.nextEpoch };
  return [
    { ...state, ruleGroups: withEntry(state.ruleGroups, id, after), nextEpoch: state.nextEpoch + 1 },
    done(after),
  ];
}

export function saveRuleGroup(state: FlowState, command: CommandOf<'save-rule-group'>): Step<null> {
  const { id, epoch, aliveAtMs } = command;
  const before = state.ruleGroups.get(id);
  if (before?.epoch !== epoch)
    return [state, refused('ABORTED', 'the rule group was deleted, or another runner has it')];
  const { checkpoint = before.checkpoint } = command;
  const ruleGroups = withEntry(state.ruleGroups, id, { ...before, checkpoint, aliveAtMs });
  const chars = total(groupsOf(ruleGroups, before.tenant), (group) => group.checkpoint.length);
  if (chars <= ruleLimits.allCheckpointChars) return [{ ...state, ruleGroups }, done(null)];
  const message = `the tenant's alerts take more than ${ruleLimits.allCheckpointChars} characters; aggregate the rules that have many`;
  return [state, refused('FAILED_PRECONDITION', message)];
}
