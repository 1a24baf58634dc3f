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
  /** The time between the pings of a querier whose calls take long. */
  readonly silenceCheckMs?: number;
}

export interface ReachableQueriers extends QuerierSource {
  /** The queries that run or wait for a querier. */
  readonly inFlight: InFlight;
  close(): void;
}

interface RunningCall {
  readonly location: string;
  readonly silence: AbortController;
  /** Whether a message has arrived. */
  hasBegun: boolean;
}

const pollMs = 50;

/** Leaves out the queriers that don't respond, unless none does. */
export function watchQueriers(options: ReachableQueriersOptions): ReachableQueriers {
  const { membership, listed, ping, check, togetherMs = 3000, waitMsMax = 30_000, silenceCheckMs = 500 } = options;
  const inFlight = new InFlight();
  const closed = new AbortController();
  const reachable = new Set<string>();
  const pinged = new Set<string>();
  const calls = new Set<RunningCall>();
  const watching = new Set<string>();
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

  const callsTo = (location: string) => [...calls].filter((call) => call.location === location);

  /**
   * A process that hangs or a machine that vanishes closes no connection, and SQL has no time limit. So a querier is
   * pinged while its calls take long. If it is silent, new calls avoid it. If it stays so, another one takes the calls
   * without a message. The others can't be repeated, so they are ended only when its lease has expired too.
   */
  async function watchForSilence(location: string): Promise<void> {
    if (watching.has(location)) return;
    watching.add(location);
    let silences = 0;
    while (!closed.signal.aborted && callsTo(location).length > 0) {
      const earlier = callsTo(location);
      await pause(silenceCheckMs, closed.signal);
      const isSlow = !closed.signal.aborted && earlier.some((call) => calls.has(call));
      const failure = isSlow ? await ping(location).then(() => undefined, silenceOf) : undefined;
      // A querier that is stopping rejects pings, but it finishes its calls.
      silences = failure === 'timeout' ? silences + 1 : 0;
      if (!failure || ![...reachable].some((other) => other !== location)) continue;
      lose(location);
      const isListed = locations().includes(location);
      for (const { silence, hasBegun } of callsTo(location))
        if (!isListed || (silences > 1 && !hasBegun)) silence.abort();
    }
    watching.delete(location);
  }

  function update(): void {
    const current = locations();
    for (const location of reachable) if (!current.includes(location)) lose(location);
    for (const location of current) if (!reachable.has(location)) void pingUntilReachable(location);
  }

  function watched(querier: Querier): Querier {
    const { location } = querier;
    async function* watch<T>(
      options: CallOptions | undefined,
      call: (options: CallOptions) => AsyncIterable<T>,
    ): AsyncGenerator<T> {
      using _ = inFlight.enter();
      const silence = new AbortController();
      const running = { location, silence, hasBegun: false };
      calls.add(running);
      void watchForSilence(location);
      try {
        const signal = options?.signal ? AbortSignal.any([options.signal, silence.signal]) : silence.signal;
        for await (const message of call({ ...options, signal })) {
          running.hasBegun = true;
          yield message;
        }
      } catch (error) {
        if (silence.signal.aborted)
          throw new GrpcError(Status.UNAVAILABLE, 'Connection dropped: the querier does not respond');
        if (isGone(error)) lose(location);
        throw error;
      } finally {
        calls.delete(running);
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

function silenceOf(error: unknown): 'timeout' | 'rejected' | undefined {
  if (isResponse(error)) return undefined;
  return (error as GrpcError).code === Status.DEADLINE_EXCEEDED ? 'timeout' : 'rejected';
}
