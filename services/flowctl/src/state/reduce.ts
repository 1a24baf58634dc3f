import { createNamespace, dropNamespace, setNamespace, swapPointers } from './catalog.ts';
import { makeClusterKey } from './cluster-key.ts';
import type { Command, Outcome } from './command.ts';
import { copyLog, offerCopy } from './copies.ts';
import { assignLog, drainLog, giveUpLog, openLog, reportLog } from './logs.ts';
import { changePipeline } from './pipelines.ts';
import { changeRuleGroups, claimRuleGroup, saveRuleGroup } from './rule-groups.ts';
import { createRun, updateRun } from './runs.ts';
import { registerSchema } from './schemas.ts';
import { register, setHealth, unregister } from './services.ts';
import type { FlowState } from './state.ts';
import { bindStore } from './store-binding.ts';

/** The state machine. It is a pure function, so all replicas get the same result. */
export function reduce(state: FlowState, command: Command): readonly [state: FlowState, outcome: Outcome] {
  switch (command.type) {
    case 'register':
      return register(state, command);
    case 'unregister':
      return unregister(state, command);
    case 'set-health':
      return setHealth(state, command);
    case 'assign-log':
      return assignLog(state, command);
    case 'open-log':
      return openLog(state, command);
    case 'report-log':
      return reportLog(state, command);
    case 'drain-log':
      return drainLog(state, command);
    case 'give-up-log':
      return giveUpLog(state, command);
    case 'copy-log':
      return copyLog(state, command);
    case 'offer-copy':
      return offerCopy(state, command);
    case 'register-schema':
      return registerSchema(state, command);
    case 'create-namespace':
      return createNamespace(state, command);
    case 'drop-namespace':
      return dropNamespace(state, command);
    case 'set-namespace':
      return setNamespace(state, command);
    case 'swap-pointers':
      return swapPointers(state, command);
    case 'make-cluster-key':
      return makeClusterKey(state, command);
    case 'bind-store':
      return bindStore(state, command);
    case 'change-pipeline':
      return changePipeline(state, command);
    case 'change-rule-groups':
      return changeRuleGroups(state, command);
    case 'claim-rule-group':
      return claimRuleGroup(state, command);
    case 'save-rule-group':
      return saveRuleGroup(state, command);
    case 'create-run':
      return createRun(state, command);
    case 'update-run':
      return updateRun(state, command);
  }
}
