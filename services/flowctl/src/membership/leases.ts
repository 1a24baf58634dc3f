import { GrpcError, Status } from '@signaldb/grpc';
import type { Heartbeat, Registration, ServiceInfo, ServiceStatus } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { type Machine, proposeOrThrow } from '../state/machine.ts';
import type { ServiceRecord } from '../state/state.ts';

export interface LeasesOptions {
  readonly machine: Machine;
  readonly logger: Logger;
  /** A service without a heartbeat for this time is unhealthy. */
  readonly leaseMs: number;
  /** A service that is unhealthy for this time is removed. */
  readonly forgetAfterMs: number;
  /** Milliseconds since 1970. For display only, never for measuring. */
  readonly now: () => number;
  /** Milliseconds since any moment. Unaffected by changes of the system's clock. */
  readonly elapsedMs: () => number;
}

/**
 * Tracks which services are alive. Heartbeats are kept in memory. Only their effects are written to the state: a
 * service becomes healthy or unhealthy, or is removed.
 */
export interface Leases {
  register(info: ServiceInfo): Promise<Registration>;
  heartbeat(beat: Heartbeat): Promise<void>;
  status(serviceId: string): ServiceStatus;
  list(): ServiceStatus[];
  /** Looks for expired leases. Call this a few times per lease. */
  tick(): Promise<void>;
}

interface Beat {
  /** As returned by `now`. */
  readonly atMs: number;
  /** As returned by `awakeMs`. */
  readonly heardMs: number;
  readonly metrics: Readonly<Record<string, number>>;
}

/** The key of a service's metadata that says how often it sends heartbeats, if it doesn't follow the lease. */
export const heartbeatIntervalMetadata = 'heartbeat_interval_ms';
const ownLeaseMsMax = 900_000;

export function createLeases({ machine, logger, leaseMs, forgetAfterMs, now, elapsedMs }: LeasesOptions): Leases {
  const beats = new Map<string, Beat>();
  const startedAtMs = now();
  // Heartbeats can't arrive before this process starts, or while it or its machine is suspended. After that, every
  // service gets a full lease.
  let listeningSinceMs = elapsedMs();
  let lastTickMs = listeningSinceMs;
  let stalledMs = 0;
  /** A clock that counts at most half a lease between two ticks. In a stall, heartbeats wait to be read. */
  const awakeMs = (nowMs = elapsedMs()): number => Math.min(nowMs, lastTickMs + leaseMs / 2) - stalledMs;

  const find = (serviceId: string): ServiceRecord => {
    const service = machine.state.services.get(serviceId);
    if (!service) throw new GrpcError(Status.NOT_FOUND, `No service "${serviceId}" is registered.`);
    return service;
  };
  /** A service that has its own interval may miss two heartbeats, like any other. */
  const leaseOf = ({ metadata }: ServiceInfo): number =>
    Math.max(leaseMs, Math.min(ownLeaseMsMax, 3 * Math.round(Number(metadata[heartbeatIntervalMetadata])) || 0));
  const statusOf = ({ info, healthy }: ServiceRecord): ServiceStatus => ({
    serviceId: info.serviceId,
    type: info.type,
    healthy,
    lastHeartbeatMs: beats.get(info.serviceId)?.atMs ?? startedAtMs,
    metrics: beats.get(info.serviceId)?.metrics ?? {},
  });

  return {
    async register(info) {
      const atMs = now();
      beats.set(info.serviceId, { atMs, heardMs: awakeMs(), metrics: {} });
      const epoch = await proposeOrThrow<number>(machine, { type: 'register', info, atMs });
      logger.info({ serviceId: info.serviceId, role: info.role, location: info.location, epoch }, 'service registered');
      return { serviceId: info.serviceId, epoch, leaseMs: leaseOf(info) };
    },
    async heartbeat({ serviceId, epoch, metrics }) {
      const service = find(serviceId);
      if (epoch !== 0 && epoch !== service.epoch) {
        throw new GrpcError(
          Status.FAILED_PRECONDITION,
          `"${serviceId}" has registered again since (epoch ${service.epoch}).`,
        );
      }
      beats.set(serviceId, { atMs: now(), heardMs: awakeMs(), metrics });
      if (service.healthy) return;
      await proposeOrThrow(machine, { type: 'set-health', serviceId, epoch: service.epoch, healthy: true });
      logger.info({ serviceId }, 'service healthy again');
    },
    status: (serviceId) => statusOf(find(serviceId)),
    list: () => [...machine.state.services.values()].map(statusOf),
    async tick() {
      const nowMs = elapsedMs();
      const tickMs = awakeMs(nowMs);
      if (nowMs - lastTickMs > leaseMs) listeningSinceMs = tickMs;
      stalledMs = nowMs - tickMs;
      lastTickMs = nowMs;
      for (const { info, epoch, healthy } of machine.state.services.values()) {
        const { serviceId } = info;
        const silentMs = tickMs - Math.max(beats.get(serviceId)?.heardMs ?? listeningSinceMs, listeningSinceMs);
        if (silentMs >= leaseOf(info) + forgetAfterMs) {
          await machine.propose({ type: 'unregister', serviceId, epoch });
          logger.warn({ serviceId, silentMs }, 'service forgotten');
        } else if (healthy && silentMs >= leaseOf(info)) {
          await machine.propose({ type: 'set-health', serviceId, epoch, healthy: false });
          logger.warn({ serviceId, silentMs }, 'service unhealthy: no heartbeat');
        }
      }
      // A service that is just registering isn't in the state yet.
      for (const [serviceId, { heardMs }] of beats)
        if (!machine.state.services.has(serviceId) && tickMs - heardMs >= leaseMs) beats.delete(serviceId);
    },
  };
}
