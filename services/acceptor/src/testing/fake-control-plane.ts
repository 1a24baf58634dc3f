import type { ControlPlane } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  behindInAnyTable,
  type ClusterState,
  isRecovered,
  type LogEntry,
  type ServiceEntry,
  type ServiceInfo,
} from '@signaldb/protocol';

export interface FakeControlPlane extends ControlPlane {
  readonly state: ClusterState;
  /** Calls fail with UNAVAILABLE until it is turned off. */
  isAway: boolean;
  /** How far its clock is ahead of ours. */
  clockAheadMs: number;
  /** Log sequence numbers that one reservation covers. */
  lsnsReserved: number;
  /** Changes a service's health. */
  setHealthy(serviceId: string, healthy: boolean): void;
}

/** A control plane for tests, which keeps its state in memory. */
export function createFakeControlPlane(): FakeControlPlane {
  let services: ServiceEntry[] = [];
  let logs: LogEntry[] = [];
  let revision = 0;
  let epoch = 0;
  let changed = Promise.withResolvers<void>();
  const registeredAt = new Map<string, number>();
  const reserved = new Map<string, number>();
  const figures = new Map<string, Readonly<Record<string, number>>>();
  const offers = new Map<string, { readonly holderId: string; readonly lastLsn: number }[]>();

  function change(): void {
    revision++;
    changed.resolve();
    changed = Promise.withResolvers<void>();
  }

  function reached(): void {
    if (plane.isAway) throw new GrpcError(Status.UNAVAILABLE, 'the control plane is unavailable');
  }

  const plane: FakeControlPlane = {
    isAway: false,
    clockAheadMs: 0,
    lsnsReserved: 1000,
    get state() {
      return { revision, services, logs };
    },
    setHealthy: (serviceId, healthy) => {
      services = services.map((service) => (service.serviceId === serviceId ? { ...service, healthy } : service));
      change();
    },
    register: async (info: ServiceInfo) => {
      reached();
      const serviceId = info.serviceId || `service-${epoch}`;
      services = services.filter((service) => service.serviceId !== serviceId);
      services = [...services, { ...info, serviceId, healthy: true, epoch: ++epoch }];
      registeredAt.set(serviceId, epoch);
      change();
      return { serviceId, epoch, leaseMs: 3000 };
    },
    heartbeat: async ({ serviceId, metrics }) => {
      reached();
      figures.set(serviceId, metrics);
      if (!services.some((service) => service.serviceId === serviceId))
        throw new GrpcError(Status.NOT_FOUND, 'unknown');
      return { timeMs: Date.now() + plane.clockAheadMs };
    },
    unregister: async (serviceId) => {
      services = services.filter((service) => service.serviceId !== serviceId);
      change();
    },
    async *watch(signal) {
      const abort = () => changed.resolve();
      signal?.addEventListener('abort', abort, { once: true });
      for (;;) {
        if (signal?.aborted) return;
        const next = changed.promise;
        yield plane.state;
        await next;
      }
    },
    currentState: async () => {
      reached();
      return plane.state;
    },
    tableLocations: () => Promise.reject(new GrpcError(Status.UNIMPLEMENTED, 'not here')),
    openLog: async ({ logId, acceptorId, nextLsn }) => {
      reached();
      const firstLsn = Math.max(nextLsn, (reserved.get(logId) ?? 0) + 1);
      const lastLsn = firstLsn + plane.lsnsReserved - 1;
      reserved.set(logId, lastLsn);
      const known = logs.find((log) => log.logId === logId);
      const isHealthy = services.some((service) => service.serviceId === acceptorId && service.healthy);
      if (known?.copies && isRecovered(known) && isHealthy) {
        const copies = { ...known.copies, epoch: known.copies.epoch + 1 };
        logs = logs.map((log) => (log === known ? { ...known, acceptorId, epoch: ++epoch, copies } : log));
      }
      if (!known)
        logs = [
          ...logs,
          { logId, acceptorId, writerId: '', epoch: 0, drained: true, behind: null, writerHasRows: false },
        ];
      change();
      return { firstLsn, lastLsn, epoch: logs.find((log) => log.logId === logId)!.epoch };
    },
    reportLog: async ({ logId, epoch: of, behind, writerHasRows }) => {
      reached();
      if (!logs.some((log) => log.logId === logId && log.epoch === of))
        throw new GrpcError(Status.FAILED_PRECONDITION, 'another epoch');
      logs = logs.map((log) => {
        if (log.logId !== logId) return log;
        return { ...log, behind, writerHasRows, drained: log.drained && !behind };
      });
      change();
    },
    copyLog: async ({ logId, acceptorId, copiesEpoch, holders }) => {
      reached();
      const log = logs.find((each) => each.logId === logId);
      if (!services.some(({ serviceId, healthy }) => serviceId === acceptorId && healthy))
        throw new GrpcError(Status.FAILED_PRECONDITION, 'not healthy');
      if (log?.acceptorId !== acceptorId) throw new GrpcError(Status.FAILED_PRECONDITION, 'another acceptor has it');
      if ((log.copies?.epoch ?? 0) !== copiesEpoch) throw new GrpcError(Status.ABORTED, 'another epoch');
      const copies = { holders, epoch: copiesEpoch + 1 };
      logs = logs.map((each) => (each === log ? { ...log, copies } : each));
      offers.delete(logId);
      change();
      return { epoch: copies.epoch };
    },
    offerCopy: async ({ logId, holderId, copiesEpoch, lastLsn }) => {
      reached();
      const log = logs.find((each) => each.logId === logId);
      if (log?.copies?.epoch !== copiesEpoch) throw new GrpcError(Status.FAILED_PRECONDITION, 'another epoch');
      if (log.drained && log.copies.holders.length === 0) throw new GrpcError(Status.ALREADY_EXISTS, 'committed');
      if (!log.copies.holders.includes(holderId)) return; // the real one keeps the offer, for when the log is given up
      const others = (offers.get(logId) ?? []).filter((offer) => offer.holderId !== holderId);
      const all = [...others, { holderId, lastLsn }].sort((a, b) => b.lastLsn - a.lastLsn);
      offers.set(logId, all);
      const isHealthy = services.some(({ serviceId, healthy }) => serviceId === log.acceptorId && healthy);
      // The other holders keep their copies, in case the one that has the log can't recover it.
      if (isRecovered(log) && isHealthy && log.acceptorId !== holderId) return;
      if (log.acceptorId === holderId && others.length === 0)
        throw new GrpcError(Status.FAILED_PRECONDITION, 'no other copy');
      if (!isRecovered(log) && all.length < log.copies.holders.length) return;
      offers.delete(logId);
      const copies = { ...log.copies, epoch: copiesEpoch + 1 };
      const acceptorOfLongest = all[0]!.holderId;
      logs = logs.map((each) =>
        each === log ? { ...log, copies, acceptorId: acceptorOfLongest, drained: false } : each,
      );
      change();
    },
    giveUpLog: () => Promise.reject(new GrpcError(Status.UNIMPLEMENTED, 'not here')),
    assignLog: async ({ logId, acceptorId, writerId, renew, behind = behindInAnyTable }) => {
      reached();
      const before = logs.find((log) => log.logId === logId);
      if (before && isRecovered(before) && before.acceptorId !== acceptorId)
        throw new GrpcError(Status.FAILED_PRECONDITION, 'another acceptor recovers it');
      const since = Math.max(registeredAt.get(acceptorId) ?? 0, registeredAt.get(writerId) ?? 0);
      const keeps = before && !renew && !before.drained && before.writerId === writerId && before.epoch > since;
      const entry = {
        logId,
        acceptorId,
        writerId,
        epoch: keeps ? before.epoch : ++epoch,
        drained: false,
        behind,
        writerHasRows: false,
        copies: before?.copies,
      };
      logs = [...logs.filter((log) => log.logId !== logId), entry];
      change();
      return { epoch: entry.epoch };
    },
    drainLog: async ({ logId, epoch: of }) => {
      reached();
      logs = logs.map((log) => {
        if (log.logId !== logId || log.epoch !== of) return log;
        return { ...log, drained: true, copies: log.copies && { ...log.copies, holders: [] } };
      });
      change();
    },
    serviceStatus: async (serviceId) => {
      reached();
      return { serviceId, type: 'source', healthy: false, lastHeartbeatMs: 0, metrics: figures.get(serviceId) ?? {} };
    },
    listServices: async () => [],
    registerSchema: async (schema) => schema,
    documents: { list: async () => [], change: noRules },
    dashboardLibrary: { folders: noRules, archive: noRules, archived: noRules, annotations: noRules, change: noRules },
    dashboards: { list: noRules, get: noRules, put: noRules, remove: noRules },
    rules: { list: noRules, change: noRules, claim: noRules, save: noRules },
    pipelines: {
      list: async () => [],
      change: () => Promise.reject(new Error('no pipelines here')),
      runs: async () => [],
    },
    getSchema: () => Promise.reject(new GrpcError(Status.NOT_FOUND, 'not here')),
    listSchemas: () => Promise.reject(new GrpcError(Status.NOT_FOUND, 'not here')),
    close: async () => {},
  };
  return plane;
}

const noRules = () => Promise.reject(new Error('no rules here'));
