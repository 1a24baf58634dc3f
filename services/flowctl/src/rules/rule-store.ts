import type { ServiceImplementation } from '@signaldb/grpc';
import { type RuleStore, ruleGroupId, ruleStoreMethods } from '@signaldb/protocol';
import { type Machine, proposeOrThrow } from '../state/machine.ts';

/** The rule groups in the state. The control plane only keeps them: routers check them, and runners evaluate them. */
export function createRuleStore(machine: Machine): RuleStore {
  return {
    async list(tenant) {
      const groups = [...(await machine.read()).ruleGroups.values()];
      if (tenant !== undefined) return groups.filter((group) => group.tenant === tenant);
      return groups.map((group) => ({ ...group, definition: '', checkpoint: '' }));
    },
    async change(change) {
      // In the single process, nothing else checks the names.
      const { requestSerialize, requestDeserialize } = ruleStoreMethods.change;
      return proposeOrThrow(machine, { type: 'change-rule-groups', ...requestDeserialize(requestSerialize(change)) });
    },
    claim: (key) => proposeOrThrow(machine, { type: 'claim-rule-group', id: ruleGroupId(key) }),
    save: ({ epoch, checkpoint, aliveAtMs, ...key }) =>
      proposeOrThrow(machine, { type: 'save-rule-group', id: ruleGroupId(key), epoch, checkpoint, aliveAtMs }),
  };
}

/** `signaldb.Rules` over gRPC. */
export function ruleStoreService(store: RuleStore): ServiceImplementation<typeof ruleStoreMethods> {
  return {
    list: ({ tenant }) => store.list(tenant),
    change: (change) => store.change(change),
    claim: (key) => store.claim(key),
    save: (checkpoint) => store.save(checkpoint),
  };
}
