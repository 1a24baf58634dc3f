import type {
  ClusterState,
  CopyLogRequest,
  CopyOffer,
  DashboardLibrary,
  DashboardStore,
  DocumentStore,
  Heartbeat,
  HeartbeatAnswer,
  LogAssignmentRequest,
  LogReport,
  OpenedLog,
  OpenLogRequest,
  PipelineStore,
  Registration,
  RuleStore,
  SchemaInfo,
  SchemaQuery,
  ServiceInfo,
  ServiceStatus,
  Versions,
  VersionsRequest,
} from '@signaldb/protocol';
import type { SchemaOverview } from './schema-overview.ts';

/**
 * The control plane's interface. In a single process it is the state machine itself, elsewhere a client. Every call
 * rejects with a `GrpcError`. UNAVAILABLE means that the control plane couldn't be reached and the call may be
 * repeated.
 */
export interface ControlPlane {
  /** Registers, or replaces the registration of the same id under a new epoch. */
  register(info: ServiceInfo): Promise<Registration>;
  /** @throws NOT_FOUND for an unknown id, FAILED_PRECONDITION for a replaced epoch; in both cases, register again */
  heartbeat(beat: Heartbeat): Promise<HeartbeatAnswer>;
  /** Ends a registration at once. An unknown id isn't an error. */
  unregister(serviceId: string): Promise<void>;
  /** @throws NOT_FOUND */
  serviceStatus(serviceId: string): Promise<ServiceStatus>;
  listServices(): Promise<readonly ServiceStatus[]>;
  /**
   * Yields the current state, and the new state after each change, until the signal aborts; then the iteration ends
   * without an error. A slow reader may miss intermediate states but always gets the latest. After a lost connection
   * the watch continues with the then current state.
   */
  watch(signal?: AbortSignal): AsyncIterable<ClusterState>;
  /** The state at the time of the call. Returns `known` itself if it is still current. */
  currentState(known: ClusterState): Promise<ClusterState>;
  /** The state's revision and some tables' metadata files, with one call. Absent where calls cost nothing. */
  currentVersions?(request: VersionsRequest): Promise<Versions | undefined>;
  /** The metadata files of a tenant's tables and views by name, all as they are at one moment. Empty for an unknown tenant. */
  tableLocations(tenant: string): Promise<ReadonlyMap<string, string>>;
  /**
   * Registers a write-ahead log and reserves log sequence numbers for it. An acceptor calls this before it accepts
   * writes, because its folder may have been restored from an older copy. The next numbers on its disk may then have
   * been used before, and their rows may be committed.
   * @throws NOT_FOUND if the acceptor isn't registered
   */
  openLog(request: OpenLogRequest): Promise<OpenedLog>;
  /**
   * Assigns a write-ahead log to a writer. The epoch rises if the writer changes, if the acceptor or writer has
   * registered again, after a drain, and on `renew`. @throws NOT_FOUND if the acceptor or writer isn't registered
   */
  assignLog(request: LogAssignmentRequest): Promise<{ readonly epoch: number }>;
  /**
   * Reports which tables may have rows on the acceptor's disk only. @throws FAILED_PRECONDITION if the write-ahead log
   * has another epoch by now
   */
  reportLog(report: LogReport): Promise<void>;
  /**
   * Reports that everything in a write-ahead log is committed. Writers set `onlyInSync`, because they can't know which
   * rows they haven't received.
   * @throws FAILED_PRECONDITION if the write-ahead log has another epoch by now, or is behind
   */
  drainLog(log: { readonly logId: string; readonly epoch: number; readonly onlyInSync?: boolean }): Promise<void>;
  /**
   * Accepts the loss of rows that only the disk of a lost acceptor may have.
   * @throws FAILED_PRECONDITION if the acceptor is healthy, or the write-ahead log has another epoch by now
   */
  giveUpLog(log: { readonly logId: string; readonly epoch: number }): Promise<void>;
  /**
   * States which acceptors hold copies of a write-ahead log, and returns the epoch of the copies. @throws FAILED_PRECONDITION if
   * another acceptor has the log, ABORTED if the copies have another epoch by now
   */
  copyLog(request: CopyLogRequest): Promise<{ readonly epoch: number }>;
  /**
   * Offers a copy of a write-ahead log whose acceptor is gone. When enough holders have done so, the one with the longest copy becomes the
   * log's acceptor. @throws FAILED_PRECONDITION if the acceptor is healthy, or the copies have another epoch by now
   */
  offerCopy(offer: CopyOffer): Promise<void>;
  /**
   * Adds a version of a schema, unless an identical one is registered.
   * @param serviceId a registered service that supports the schema
   * @throws INVALID_ARGUMENT for an invalid schema definition
   */
  registerSchema(schema: SchemaInfo, serviceId?: string): Promise<SchemaInfo>;
  /** @throws NOT_FOUND */
  getSchema(query: SchemaQuery): Promise<SchemaInfo>;
  /** All versions of all event types, and which services can read which. */
  listSchemas(): Promise<SchemaOverview>;
  readonly pipelines: PipelineStore;
  readonly rules: RuleStore;
  readonly dashboards: DashboardStore;
  readonly dashboardLibrary: DashboardLibrary;
  readonly documents: DocumentStore;
  /** Closes the connections and ends all watches. */
  close(): Promise<void>;
}
