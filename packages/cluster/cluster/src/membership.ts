import { type GrpcError, Status } from '@signaldb/grpc';
import {
  backupRole,
  type ClusterState,
  emptyClusterState,
  type Registration,
  type ServiceEntry,
  type ServiceInfo,
  serviceInfo,
} from '@signaldb/protocol';
import { backoffMs, createBackoff, orAfter, pause, untilTickMs } from '@signaldb/runtime/async';
import { ClusterClock } from './cluster-clock.ts';
import type { ControlPlane } from './control-plane.ts';
import { rendezvous } from './rendezvous.ts';
import { schemaRefusal } from './signal-events.ts';

/** How long leaving may take if the control plane doesn't answer. */
const leaveTimeoutMs = 1000;
/** The time between an acceptor's heartbeats while a backup reads from them which rows are committed. */
const awaitedInterval = { firstMs: 10, maxMs: 100 };

/** The part of a logger that membership uses. A pino logger fits. */
export interface MembershipLogger {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

/** What a service tells the control plane about itself. */
interface Member {
  readonly info: ServiceInfo;
  /** Values to send with each heartbeat. */
  readonly metrics?: () => Record<string, number>;
  /** Called each time that the control plane refuses the service because of its schemas. */
  readonly onSchemaRefusal?: () => void;
}

export interface MembershipOptions {
  readonly controlPlane: ControlPlane;
  readonly logger?: MembershipLogger;
  /** Default: a third of the lease. */
  readonly heartbeatIntervalMs?: number;
}

/** A service's registration in the cluster, and its view of the other services. */
export type Membership = Omit<ReturnType<typeof createMembership>, 'join'>;

/**
 * Keeps a service registered from `join` until it leaves. Heartbeats and the watch run in the background. They
 * survive outages of the control plane, and the service registers again if the control plane no longer knows it.
 * Before `join`, the service sees an empty cluster.
 */
export function createMembership({ controlPlane, logger, heartbeatIntervalMs }: MembershipOptions) {
  const stop = new AbortController();
  const listeners = new Set<(state: ClusterState) => void>();
  const firstRegistration = Promise.withResolvers<void>();
  const firstState = Promise.withResolvers<void>();
  let own = serviceInfo({});
  let metrics: Member['metrics'];
  let onSchemaRefusal: Member['onSchemaRefusal'];
  let running: Promise<unknown> | undefined;
  let registration: Registration | undefined;
  let registered = false;
  let clockOffsetMs: number | undefined;
  const clock = new ClusterClock();
  let refusal: string | undefined;
  /** The message that was logged about an outage, so that it is logged only once. */
  let outage: string | undefined;
  let state = emptyClusterState;
  /** Ends the usual pause between two heartbeats early. */
  let longPause: AbortController | undefined;
  let awaitedBeats = 0;

  function markReached(): void {
    if (outage) logger?.info({}, 'connected to the control plane again');
    outage = undefined;
    refusal = undefined;
    registered = true;
  }

  async function register(): Promise<void> {
    if (stop.signal.aborted) return;
    registration = await controlPlane.register(own);
    own = { ...own, serviceId: registration.serviceId };
    markReached();
    logger?.info({ serviceId: registration.serviceId, epoch: registration.epoch }, 'registered');
    firstRegistration.resolve();
    tell(state);
  }

  async function beat(): Promise<void> {
    if (!registration) await register();
    if (!registration) return;
    try {
      const beganMs = performance.now();
      const sentMs = Date.now();
      const { timeMs } = await controlPlane.heartbeat({
        serviceId: registration.serviceId,
        epoch: registration.epoch,
        metrics: metrics?.() ?? {},
      });
      // The best estimate is that the control plane read its clock half-way through the call.
      if (timeMs !== undefined) clockOffsetMs = (sentMs + Date.now()) / 2 - timeMs;
      clock.learn(timeMs ?? sentMs, { beganMs, endedMs: performance.now() });
      markReached();
    } catch (error) {
      if (!isForgotten(error)) throw error;
      await register();
    }
  }

  function noteOutage({ code, message, details }: GrpcError): void {
    const isRefused = code === Status.FAILED_PRECONDITION;
    const next = isRefused
      ? 'the control plane rejects this service, will keep trying'
      : 'cannot reach the control plane, will keep trying';
    if (next !== outage) logger?.warn({ reason: message }, next);
    outage = next;
    const isIncompatible = isRefused && details.includes(schemaRefusal);
    if (isIncompatible) onSchemaRefusal?.();
    refusal = isIncompatible || (isRefused && !registration) ? details : undefined;
    registered = false;
  }

  const isAwaited = (): boolean => own.role === 'acceptor' && services(backupRole).length > 0;

  function untilNextBeat(): Promise<void> {
    const usualMs = heartbeatIntervalMs ?? untilTickMs((registration?.leaseMs ?? 9000) / 3);
    if (isAwaited() || stop.signal.aborted)
      return pause(Math.min(usualMs, backoffMs(awaitedBeats++, awaitedInterval)), stop.signal);
    awaitedBeats = 0;
    longPause = new AbortController();
    return pause(usualMs, longPause.signal);
  }

  async function keepRegistered(): Promise<void> {
    const backoff = createBackoff({ maxMs: 500 });
    while (!stop.signal.aborted) {
      try {
        await beat();
        backoff.reset();
        await untilNextBeat();
      } catch (error) {
        if (stop.signal.aborted) return;
        noteOutage(error as GrpcError);
        await backoff.wait(stop.signal);
      }
    }
  }

  function tell(next: ClusterState): void {
    for (const listener of [...listeners]) {
      try {
        listener(next);
      } catch (error) {
        logger?.warn({ err: error }, 'a listener for the cluster state threw an error');
      }
    }
  }

  async function keepWatching(): Promise<void> {
    const backoff = createBackoff();
    while (!stop.signal.aborted) {
      try {
        for await (const next of controlPlane.watch(stop.signal)) {
          state = next;
          if (isAwaited()) longPause?.abort();
          firstState.resolve();
          backoff.reset();
          tell(next);
        }
      } catch (error) {
        if (!stop.signal.aborted) logger?.warn({ err: error }, 'the watch of the cluster state was interrupted');
      }
      await backoff.wait(stop.signal);
    }
  }

  let leaving: Promise<void> | undefined;
  const services = (role: string) => state.services.filter((service) => service.role === role && service.healthy);

  return {
    join(member: Member): void {
      own = member.info;
      metrics = member.metrics;
      onSchemaRefusal = member.onSchemaRefusal;
      running = Promise.all([keepRegistered(), keepWatching()]);
    },
    get serviceId() {
      return own.serviceId;
    },
    /** The epoch of the registration; 0 before the first one. */
    get epoch() {
      return registration?.epoch ?? 0;
    },
    /** Whether the control plane answered the last heartbeat or registration. */
    get registered() {
      return registered;
    },
    /**
     * Why the control plane has refused to register this service so far, for example because of its version. After the
     * first registration, only a refusal because of its schemas counts.
     */
    get refusal() {
      return refusal;
    },
    /** How far this machine's clock was ahead of the control plane's at the last heartbeat, if there was one. */
    get clockOffsetMs() {
      return clockOffsetMs;
    },
    /** The time by the control plane's clock. */
    clock: clock as Pick<ClusterClock, 'now' | 'known'>,
    /** The latest known state. It is kept while the control plane can't be reached. */
    get state() {
      return state;
    },
    /** Resolves with the first registration and the first state. */
    ready: Promise.all([firstRegistration.promise, firstState.promise]).then(() => {}),
    /** Calls the listener after each change of the state and each registration, until the result is called. */
    onChange(listener: (state: ClusterState) => void): () => void {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    /** The healthy services of a role. */
    services,
    /** The healthy service of a role to which a key belongs (rendezvous hashing), or any healthy one without a key. */
    pick(role: string, key?: string): ServiceEntry | undefined {
      const candidates = services(role);
      return key === undefined
        ? candidates[Math.floor(Math.random() * candidates.length)]
        : rendezvous(key, candidates, (s) => s.serviceId);
    },
    /** Unregisters and stops. May be called twice. */
    leave: () => (leaving ??= leave()),
  };

  async function leave(): Promise<void> {
    stop.abort();
    longPause?.abort();
    await orAfter(running, leaveTimeoutMs);
    if (registration) await controlPlane.unregister(registration.serviceId).catch(() => {});
    registered = false;
  }
}

function isForgotten(error: unknown): boolean {
  const { code } = error as GrpcError;
  return code === Status.NOT_FOUND || code === Status.FAILED_PRECONDITION;
}
