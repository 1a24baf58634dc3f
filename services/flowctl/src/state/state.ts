import type {
  DashboardAnnotation,
  DashboardFolder,
  DashboardRecord,
  DocumentRecord,
  LogCopies,
  LogEntry,
  PipelineRecord,
  RuleGroupRecord,
  SchemaInfo,
  ServiceInfo,
} from '@signaldb/protocol';

/** A registered service. What changes with every heartbeat isn't stored here. Leases keep it in memory. */
export interface ServiceRecord {
  readonly info: ServiceInfo;
  /** Identifies the run of the service. Rises with every registration. */
  readonly epoch: number;
  readonly healthy: boolean;
  readonly registeredAtMs: number;
}

/** The assignment of a WAL, with the runs of the acceptor and the writer for which it was made. */
export interface LogRecord extends LogEntry {
  readonly acceptorEpoch: number;
  readonly writerEpoch: number;
  /** LSNs up to this one may have been used. */
  readonly reservedLsn: number;
  readonly copies: LogCopies;
  /** Copies of this epoch that their holders have offered, because the WAL's acceptor is gone. */
  readonly offers: readonly { readonly holderId: string; readonly lastLsn: number }[];
  /** The last LSN of the copy that was chosen for recovery. 0 if there was no recovery. */
  readonly recoveredLsn: number;
  /**
   * The control plane's state was restored from a backup, and the WAL's acceptor hasn't registered since. So copies may
   * have rows that this record doesn't know. Absent in records of older versions.
   */
  readonly isRestored?: boolean | undefined;
}

export interface NamespaceRecord {
  readonly properties: ReadonlyMap<string, string>;
  /** The location of each table's current metadata file, by the table's name. */
  readonly tables: ReadonlyMap<string, string>;
}

export type RunStatus = 'unknown' | 'starting' | 'running' | 'completed' | 'failed' | 'stopped';

export interface RunRecord {
  readonly runId: string;
  readonly pipelineName: string;
  readonly status: RunStatus;
  readonly startedAtMs: number;
  /** 0 while the run continues. */
  readonly endedAtMs: number;
  readonly configYaml: string;
  readonly error: string;
  readonly componentIds: readonly string[];
  /** The last report, as it was received (JSON). */
  readonly metricsJson: string;
  /** Only for the run of a pipeline that SignalDB runs itself. */
  readonly tenant?: string;
}

/** What a tenant has beside its current dashboards. Each list has the oldest first. */
export interface LibraryRecord {
  readonly folders: readonly DashboardFolder[];
  /** Earlier versions. The last version of a dashboard in the bin has `deletedAtMs`. */
  readonly archive: readonly DashboardRecord[];
  readonly annotations: readonly DashboardAnnotation[];
}

/** Everything that the control plane must not forget. Values are replaced, never modified. */
export interface FlowState {
  /** The revision of the part that services watch: services and WALs. */
  readonly revision: number;
  readonly nextEpoch: number;
  readonly services: ReadonlyMap<string, ServiceRecord>;
  readonly logs: ReadonlyMap<string, LogRecord>;
  /** The versions of each event type's schema, oldest first. */
  readonly schemas: ReadonlyMap<string, readonly SchemaInfo[]>;
  readonly namespaces: ReadonlyMap<string, NamespaceRecord>;
  /** Oldest first. */
  readonly runs: ReadonlyMap<string, RunRecord>;
  /** By `<tenant>/<name>`. */
  readonly pipelines: ReadonlyMap<string, PipelineRecord>;
  /** By `ruleGroupId`. */
  readonly ruleGroups: ReadonlyMap<string, RuleGroupRecord>;
  /** By `dashboardId`, oldest first. */
  readonly dashboards: ReadonlyMap<string, DashboardRecord>;
  /** By tenant. */
  readonly dashboardLibraries: ReadonlyMap<string, LibraryRecord>;
  /** By the JSON array of tenant, kind and id. */
  readonly documents: ReadonlyMap<string, DocumentRecord>;
  /** The secret that the services of this cluster share, in base64. Empty until it is created. */
  readonly clusterKey: string;
  /** Identifies this cluster in its object store. Empty until the store was reached for the first time. */
  readonly clusterId: string;
  /** The generation of the store's record (`store/store-record.ts`) that was last about to be written. */
  readonly storeGeneration: number;
}

export const initialState: FlowState = {
  revision: 0,
  nextEpoch: 1,
  services: new Map(),
  logs: new Map(),
  schemas: new Map(),
  namespaces: new Map(),
  runs: new Map(),
  pipelines: new Map(),
  ruleGroups: new Map(),
  dashboards: new Map(),
  dashboardLibraries: new Map(),
  documents: new Map(),
  clusterKey: '',
  clusterId: '',
  storeGeneration: 0,
};

/** The values for a WAL without copies. */
export const noCopies = { copies: { holders: [], epoch: 0 }, offers: [], recoveredLsn: 0 } as const;

/** The record of a WAL that has no rows which queries need to ask for. */
export function emptyLog(logId: string): LogRecord {
  return {
    logId,
    acceptorId: '',
    writerId: '',
    epoch: 0,
    drained: true,
    behind: null,
    writerHasRows: false,
    acceptorEpoch: 0,
    writerEpoch: 0,
    reservedLsn: 0,
    ...noCopies,
  };
}

/** Returns the state with a changed record of a WAL. Services that watch the state are notified. */
export function withLog(state: FlowState, log: LogRecord): FlowState {
  return { ...state, logs: withEntry(state.logs, log.logId, log), revision: state.revision + 1 };
}

/** Returns a map with one entry added or replaced. */
export function withEntry<K, V>(map: ReadonlyMap<K, V>, key: K, value: V): ReadonlyMap<K, V> {
  return new Map(map).set(key, value);
}

/** Returns a map without one of its entries. */
export function withoutEntry<K, V>(map: ReadonlyMap<K, V>, key: K): ReadonlyMap<K, V> {
  const copy = new Map(map);
  copy.delete(key);
  return copy;
}
