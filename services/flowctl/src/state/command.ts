import type { PointerChange } from '@signaldb/iceberg-catalog';
import type {
  CopyLogRequest,
  CopyOffer,
  DashboardPut,
  DocumentChange,
  LibraryChange,
  LogBehind,
  LogReport,
  OpenLogRequest,
  PipelineChange,
  RuleGroupsChange,
  SchemaInfo,
  ServiceInfo,
} from '@signaldb/protocol';
import type { FlowState, RunRecord } from './state.ts';

/** The fields of each command, by its type. */
interface Commands {
  register: { info: ServiceInfo; atMs: number };
  /** With `epoch`, only if the service is still in this run. */
  unregister: { serviceId: string; epoch?: number };
  'set-health': { serviceId: string; epoch: number; healthy: boolean };
  /** `behind` is absent in older journals, where it means any table. */
  'assign-log': { logId: string; acceptorId: string; writerId: string; renew: boolean; behind?: LogBehind | null };
  'open-log': OpenLogRequest;
  'report-log': LogReport;
  'drain-log': { logId: string; epoch: number; onlyInSync?: boolean };
  'give-up-log': { logId: string; epoch: number };
  'copy-log': CopyLogRequest;
  'offer-copy': CopyOffer;
  /** `serviceId` names a service that supports the schema. */
  'register-schema': { schema: SchemaInfo; serviceId?: string };
  'create-namespace': { namespace: string; properties: readonly (readonly [string, string])[] };
  'drop-namespace': { namespace: string };
  'set-namespace': Commands['create-namespace'];
  'make-cluster-key': { key: string };
  'bind-store': { clusterId: string; generation: number };
  'swap-pointers': { changes: readonly PointerChange[] };
  'change-pipeline': PipelineChange & { atMs: number };
  'change-rule-groups': RuleGroupsChange;
  'claim-rule-group': { id: string };
  /** `checkpoint` is absent if the alerts haven't changed. */
  'save-rule-group': { id: string; epoch: number; checkpoint?: string | undefined; aliveAtMs: number };
  'put-dashboard': { dashboard: DashboardPut; atMs: number };
  /** An absent `source` or `origin` means any. */
  'remove-dashboards': { tenant: string; source?: string | undefined; origin?: string | undefined };
  'save-dashboard': { dashboard: DashboardPut; atMs: number };
  'bin-dashboard': { tenant: string; uid: string; atMs: number };
  'change-library': { tenant: string; change: LibraryChange; atMs: number };
  'change-document': { change: DocumentChange; atMs: number };
  'create-run': Pick<RunRecord, 'runId' | 'pipelineName' | 'configYaml' | 'componentIds'> & { atMs: number };
  'update-run': Pick<RunRecord, 'runId' | 'status' | 'error' | 'metricsJson'> & { atMs: number };
}

export type CommandOf<T extends keyof Commands> = Readonly<{ type: T } & Commands[T]>;

/**
 * The changes of the state. A command has everything that its effect depends on besides the state, including the time
 * and new ids. So replicas that apply the same commands in the same order have the same state.
 */
export type Command = { [T in keyof Commands]: CommandOf<T> }[keyof Commands];

/** The result of a command. If it is refused, the state stays as it was. */
export type Outcome<T = unknown> =
  | { readonly ok: true; readonly value: T }
  | {
      readonly ok: false;
      readonly code: 'NOT_FOUND' | 'ALREADY_EXISTS' | 'FAILED_PRECONDITION' | 'ABORTED';
      readonly message: string;
    };

/** The state after a command, and its result. */
export type Step<T = unknown> = readonly [state: FlowState, outcome: Outcome<T>];

export function done<T>(value: T): Outcome<T> {
  return { ok: true, value };
}

export function refused(code: Extract<Outcome, { ok: false }>['code'], message: string): Outcome<never> {
  return { ok: false, code, message };
}
