import type { ControlPlane } from '@signaldb/cluster';
import { type Catalog, summarizeTables, type TableSummary } from '@signaldb/iceberg';
import { emptyClusterState, ignoredObjectsOf, namedSourcesOf, versionMetadata } from '@signaldb/protocol';
import { summariseLogs } from '../log-summary.ts';
import { componentsOf } from './components.ts';
import {
  adviceOf,
  alertsOf,
  authFileAlert,
  cardinalityAlert,
  type DataFlow,
  maintenanceAlerts,
  sourceAlert,
  tableAdvice,
  tableAlerts,
} from './findings.ts';

/** What the control plane knows about the cluster. */
export type ServicesStatus = Awaited<ReturnType<typeof servicesStatus>>;

/** The output of `signaldb status`. */
export interface ClusterStatus extends ServicesStatus {
  readonly storage: readonly TableSummary[];
}

/** The figures of a heartbeat whose names begin with a prefix, without it. */
const figuresOf = (metrics: Readonly<Record<string, number>>, prefix: string) =>
  Object.entries(metrics)
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, value]) => [name.slice(prefix.length), value] as const);

/** Collects the status from the control plane and the catalog. */
export async function clusterStatus(plane: ControlPlane, catalog: Catalog): Promise<ClusterStatus> {
  const [status, tables] = await Promise.all([servicesStatus(plane), summarizeTables(catalog)]);
  return {
    ...status,
    alerts: [...status.alerts, ...tables.flatMap(tableAlerts)],
    advice: [...status.advice, ...tables.flatMap((table) => tableAdvice(table, Date.now()))],
    storage: tables.map(({ summary }) => summary),
  };
}

/** Collects the status from the control plane alone. */
export async function servicesStatus(plane: ControlPlane) {
  const [state, statuses, { connections }] = await Promise.all([
    plane.currentState(emptyClusterState),
    plane.listServices(),
    plane.listSchemas(),
  ]);
  const flow: DataFlow = { components: componentsOf(state.services, statuses), connections };
  const heartbeats = new Map(statuses.map((status) => [status.serviceId, status]));
  const figure = (serviceId: string, name: string) => heartbeats.get(serviceId)?.metrics[name] ?? null;
  const ignoredObjects = ignoredObjectsOf(statuses);
  return {
    services: state.services.map(({ serviceId, role, metadata, healthy, location }) => ({
      serviceId,
      role,
      /** `null` for a component that isn't a SignalDB service. */
      version: metadata[versionMetadata] ?? null,
      healthy,
      lastHeartbeat: new Date(heartbeats.get(serviceId)?.lastHeartbeatMs ?? 0).toISOString(),
      location,
    })),
    writeAheadLogs: summariseLogs(state, statuses)
      .filter((log) => log.state !== 'drained')
      .map((log) => ({
        ...log,
        /** Size of the write-ahead log if it has uncommitted rows; `null` if its acceptor doesn't report it. */
        waitingBytes: figure(log.acceptorId, 'wal_waiting_bytes'),
        oldestAgeSeconds: figure(log.acceptorId, 'wal_oldest_age_seconds'),
      })),
    /** Counted since each acceptor started. */
    refusedWrites: statuses.flatMap(({ serviceId: acceptorId, metrics }) =>
      figuresOf(metrics, 'refused.').map(([reason, requests]) => ({ acceptorId, reason, requests })),
    ),
    /**
     * Of acceptors that were lost with their disks, and whose write-ahead logs were recovered by one that still runs: the
     * greatest possible number of records that each had acknowledged and that neither a copy nor a writer had.
     */
    lostRecords: statuses.flatMap(({ metrics }) =>
      figuresOf(metrics, 'lost_records.').map(([acceptorId, records]) => ({ acceptorId, records })),
    ),
    /** As of the last heartbeats. */
    memory: statuses.flatMap(({ serviceId, metrics }) => memoryOf(serviceId, metrics) ?? []),
    ...flow,
    alerts: [
      ...statuses
        .filter(({ healthy, metrics }) => healthy && metrics.auth_file_invalid)
        .map(({ serviceId }) => authFileAlert(serviceId)),
      ...alertsOf(flow),
      ...statuses
        .filter(({ healthy }) => healthy)
        .flatMap(({ serviceId, metrics }) => [
          ...figuresOf(metrics, 'cardinality.').map(([cause, rows]) => cardinalityAlert(serviceId, cause, rows)),
          ...figuresOf(metrics, 'maintenance_behind.').flatMap((delay) => maintenanceAlerts(serviceId, ...delay)),
        ]),
      ...namedSourcesOf(statuses).map(sourceAlert),
    ],
    advice: adviceOf(flow),
    ...(ignoredObjects.length > 0 && { ignoredObjects }),
  };
}

/** The memory of a process and its SQL processes. */
function memoryOf(serviceId: string, metrics: Readonly<Record<string, number>>) {
  const { memory_budget: budgetBytes, memory_services: services } = metrics;
  if (budgetBytes === undefined) return undefined;
  const used = new Map(figuresOf(metrics, 'memory_used.'));
  const limits = new Map(figuresOf(metrics, 'memory_limit.'));
  return {
    serviceId: services === 1 ? serviceId : 'all',
    budgetBytes,
    usedBytes: [...used.values()].reduce((sum, bytes) => sum + bytes, 0),
    /** `other` is what no part counts. It has no limit, and includes the parts whose `usedBytes` is `null`. */
    parts: [...[...limits.keys()].sort(), 'other'].map((part) => ({
      part,
      usedBytes: used.get(part) ?? null,
      limitBytes: limits.get(part) ?? null,
    })),
  };
}
