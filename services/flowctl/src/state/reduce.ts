import { createNamespace, dropNamespace, setNamespace, swapPointers } from './catalog.ts';
import { makeClusterKey } from './cluster-key.ts';
import type { Command, CommandOf, Step } from './command.ts';
import { copyLog, offerCopy } from './copies.ts';
import { binDashboard, changeLibrary, saveDashboard } from './dashboard-library.ts';
import { putDashboard, removeDashboards } from './dashboards.ts';
import { changeDocument } from './documents.ts';
import { assignLog, drainLog, giveUpLog, openLog, reportLog } from './logs.ts';
import { changePipeline } from './pipelines.ts';
import { changeRuleGroups, claimRuleGroup, saveRuleGroup } from './rule-groups.ts';
import { createRun, updateRun } from './runs.ts';
import { registerSchema } from './schemas.ts';
import { register, setHealth, unregister } from './services.ts';
import type { FlowState } from './state.ts';
import { bindStore } from './store-binding.ts';

type Reducer<T extends Command['type']> = (state: FlowState, command: CommandOf<T>) => Step;
type FieldsOf<T extends Command['type']> = { readonly [Field in Exclude<keyof CommandOf<T>, 'type'>]-?: true };

/**
 * The reducer and the fields of each command. The compiler finds a field that is missing here, and a command with an
 * unlisted field isn't applied.
 */
const commands: { readonly [T in Command['type']]: readonly [Reducer<T>, FieldsOf<T>] } = {
  register: [register, { info: true, atMs: true }],
  unregister: [unregister, { serviceId: true, epoch: true }],
  'set-health': [setHealth, { serviceId: true, epoch: true, healthy: true }],
  'open-log': [openLog, { logId: true, acceptorId: true, nextLsn: true }],
  'assign-log': [assignLog, { logId: true, acceptorId: true, writerId: true, renew: true, behind: true }],
  'report-log': [reportLog, { logId: true, epoch: true, behind: true, writerHasRows: true }],
  'drain-log': [drainLog, { logId: true, epoch: true, onlyInSync: true }],
  'give-up-log': [giveUpLog, { logId: true, epoch: true }],
  'copy-log': [copyLog, { logId: true, acceptorId: true, copiesEpoch: true, holders: true }],
  'offer-copy': [offerCopy, { logId: true, holderId: true, copiesEpoch: true, lastLsn: true }],
  'register-schema': [registerSchema, { schema: true, serviceId: true }],
  'create-namespace': [createNamespace, { namespace: true, properties: true }],
  'drop-namespace': [dropNamespace, { namespace: true }],
  'set-namespace': [setNamespace, { namespace: true, properties: true }],
  'make-cluster-key': [makeClusterKey, { key: true }],
  'bind-store': [bindStore, { clusterId: true, generation: true }],
  'swap-pointers': [swapPointers, { changes: true }],
  'change-pipeline': [changePipeline, { tenant: true, name: true, epoch: true, change: true, atMs: true }],
  'change-rule-groups': [changeRuleGroups, { tenant: true, remove: true, put: true }],
  'claim-rule-group': [claimRuleGroup, { id: true }],
  'save-rule-group': [saveRuleGroup, { id: true, epoch: true, checkpoint: true, aliveAtMs: true }],
  'put-dashboard': [putDashboard, { dashboard: true, atMs: true }],
  'remove-dashboards': [removeDashboards, { tenant: true, source: true, origin: true }],
  'save-dashboard': [saveDashboard, { dashboard: true, atMs: true }],
  'bin-dashboard': [binDashboard, { tenant: true, uid: true, atMs: true }],
  'change-library': [changeLibrary, { tenant: true, change: true, atMs: true }],
  'change-document': [changeDocument, { change: true, atMs: true }],
  'create-run': [createRun, { runId: true, pipelineName: true, configYaml: true, componentIds: true, atMs: true }],
  'update-run': [updateRun, { runId: true, status: true, error: true, metricsJson: true, atMs: true }],
};

/** The state machine. It is a pure function, so all replicas get the same result. */
export function reduce(state: FlowState, command: Command): Step {
  const [reducer] = commands[command.type];
  return reducer(state, command as never);
}

/**
 * What this version doesn't know about a command in the journal, which a newer version may have written. Without this
 * part, the state would differ from the acknowledged one.
 * @returns undefined if everything is known
 */
export function unknownPart(command: unknown): string | undefined {
  const { type, ...rest } = (command ?? {}) as { readonly type?: unknown };
  if (typeof type !== 'string' || !Object.hasOwn(commands, type)) return `the command ${JSON.stringify(type)}`;
  const [, known] = commands[type as Command['type']];
  const unknown = Object.keys(rest).find((field) => !Object.hasOwn(known, field));
  return unknown === undefined ? undefined : `the field "${unknown}" of the command "${type}"`;
}
