// The control plane lists a querier before every router can reach it, because DNS and network policies lag, and while
// it finishes its last queries. So each router checks the listed queriers, and sends queries to those that respond.
import type { Membership } from '@signaldb/cluster';
import type { CallOptions } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { createBackoff, InFlight, pause, succeeds } from '@signaldb/runtime/async';
import { QuerierAffinity } from './querier-affinity.ts';
import { isGone, type Querier, type QuerierSource } from './querier-pool.ts';

export interface ReachableQueriersOptions {
  readonly membership: Pick<Membership, 'services' | 'onChange'>;
  /** The listed queriers, in the order in which to try them. */
  readonly listed: Pick<QuerierSource, 'queriers'>;
  /** Makes a call that costs a querier nothing. */
  readonly ping: (location: string) => Promise<unknown>;
  /** Rejects unless a querier's next query would succeed. A new one may not reach the writers yet. */
  readonly check?: (location: string) => Promise<unknown>;
  /** Queriers that respond within this time of the first one aren't checked: a new router finds them all at once. */
  readonly togetherMs?: number;
  /** Requests wait for a querier until none has been reachable for this long. Afterwards they fail at once. */
  readonly waitMsMax?: number;
}

export interface ReachableQueriers extends QuerierSource {
  /** The queries that run or wait for a querier. */
  readonly inFlight: InFlight;
  close(): void;
}

const pollMs = 50;
const silenceCheckMs = 1000;

/** Leaves out the queriers that don't respond, unless none does. */
export function watchQueriers(options: ReachableQueriersOptions): ReachableQueriers {
  const { membership, listed, ping, check, togetherMs = 3000, waitMsMax = 30_000 } = options;
  const inFlight = new InFlight();
  const closed = new AbortController();
  const reachable = new Set<string>();
  const pinged = new Set<string>();
  /** The running calls, with the location of their querier. */
  const calls = new Map<AbortController, string>();
  const suspected = new Set<string>();
  let firstReachedMs = Number.POSITIVE_INFINITY;
  let lastLostMs = performance.now();
  const locations = () => membership.services('querier').map(({ location }) => location);

  async function pingUntilReachable(location: string): Promise<void> {
    if (pinged.has(location)) return;
    pinged.add(location);
    const backoff = createBackoff({ maxMs: 500 });
    while (!closed.signal.aborted && locations().includes(location)) {
      const hasResponded = await ping(location).then(() => true, isResponse);
      // Without another querier, this one gets the queries in any case, and says why they fail.
      const isOptional = () => reachable.size > 0 && performance.now() - firstReachedMs > togetherMs;
      const isUsable = hasResponded && (!check || !isOptional() || (await succeeds(check(location))) || !isOptional());
      if (isUsable && locations().includes(location)) {
        firstReachedMs = Math.min(firstReachedMs, performance.now());
        reachable.add(location);
        break;
      }
      await backoff.wait(closed.signal);
    }
    pinged.delete(location);
  }

  function lose(location: string): void {
    if (reachable.delete(location)) lastLostMs = performance.now();
    void pingUntilReachable(location);
  }

  const callsTo = (location: string) => [...calls].flatMap(([call, to]) => (to === location ? call : []));

  /**
   * A machine that vanishes closes no connection, and SQL has no time limit. So the calls of a querier whose lease has
   * expired are ended if it doesn't respond here either, and another one can take them.
   */
  async function endCallsIfSilent(location: string): Promise<void> {
    if (suspected.has(location)) return;
    suspected.add(location);
    const isSuspect = () => !closed.signal.aborted && !locations().includes(location) && callsTo(location).length > 0;
    while (isSuspect()) {
      const isSilent = reachable.size > 0 && !(await ping(location).then(() => true, isResponse));
      if (isSilent && isSuspect()) for (const call of callsTo(location)) call.abort();
      await pause(silenceCheckMs, closed.signal);
    }
    suspected.delete(location);
  }

  function update(): void {
    const current = locations();
    for (const location of reachable) if (!current.includes(location)) lose(location);
    for (const location of current) if (!reachable.has(location)) void pingUntilReachable(location);
    for (const location of calls.values()) void endCallsIfSilent(location);
  }

  function watched(querier: Querier): Querier {
    const { location } = querier;
    async function* watch<T>(
      options: CallOptions | undefined,
      call: (options: CallOptions) => AsyncIterable<T>,
    ): AsyncGenerator<T> {
      using _ = inFlight.enter();
      const silence = new AbortController();
      calls.set(silence, location);
      void endCallsIfSilent(location);
      try {
        yield* call({
          ...options,
          signal: options?.signal ? AbortSignal.any([options.signal, silence.signal]) : silence.signal,
        });
      } catch (error) {
        if (silence.signal.aborted)
          throw new GrpcError(Status.UNAVAILABLE, 'Connection dropped: the querier does not respond');
        if (isGone(error)) lose(location);
        throw error;
      } finally {
        calls.delete(silence);
      }
    }
    return {
      location,
      doGet: (ticket, options) => watch(options, (call) => querier.doGet(ticket, call)),
      doAction: (action, options) => watch(options, (call) => querier.doAction(action, call)),
    };
  }

  function queriers(): Querier[] {
    const all = listed.queriers();
    return (reachable.size > 0 ? all.filter(({ location }) => reachable.has(location)) : all).map(watched);
  }

  const stopWatching = membership.onChange(update);
  update();
  return {
    inFlight,
    queriers,
    affinity: new QuerierAffinity(),
    async replacements(msMax, signal) {
      using _ = inFlight.enter();
      const deadlineMs = Math.min(performance.now() + msMax, lastLostMs + waitMsMax);
      while (reachable.size === 0 && performance.now() < deadlineMs && !signal?.aborted) await pause(pollMs, signal);
      return reachable.size > 0 ? queriers() : [];
    },
    close() {
      stopWatching();
      closed.abort();
    },
  };
}

const isResponse = (error: unknown): boolean =>
  error instanceof GrpcError && error.code !== Status.UNAVAILABLE && error.code !== Status.DEADLINE_EXCEEDED;
