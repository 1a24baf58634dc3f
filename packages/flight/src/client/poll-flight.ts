import { GrpcError, Status } from '@signaldb/grpc';
import { cancelFlightInfo } from '../actions/client-actions.ts';
import type { CallOptions, FlightClient } from '../client.ts';
import type { FlightDescriptor } from '../descriptor.ts';
import type { FlightEndpoint, FlightInfo, PollInfo } from '../flight-info.ts';
import { pause } from '../timer.ts';
import { remainingOptions } from './remaining-options.ts';

export interface PollOptions extends Pick<CallOptions, 'metadata' | 'signal' | 'timeoutMs'> {
  /** Called with each answer, which has the progress, the schema and whether the flight is ordered. */
  readonly onPoll?: (poll: PollInfo) => void;
  /** Waits between answers without news. Rejects if the signal aborts. For tests. */
  readonly wait?: (ms: number, signal: AbortSignal | undefined) => Promise<void>;
}

/**
 * A server should answer only when there is news. If it answers immediately every time, it is asked less and less
 * often.
 */
const WAIT_MS = { first: 50, max: 1000 };
const CANCEL_MS = 5000;

/**
 * Polls a query until it is complete and yields its endpoints as they appear, for `fetchEndpoints`. Uses GetFlightInfo
 * if the server doesn't support PollFlightInfo. Leaving the stream early asks the server to cancel the query.
 * `timeoutMs` applies to the whole poll.
 */
export async function* pollFlight(
  client: FlightClient,
  descriptor: FlightDescriptor,
  options: PollOptions = {},
): AsyncGenerator<FlightEndpoint, void, undefined> {
  const { onPoll, wait, ...calls } = options;
  const { signal } = calls;
  const remaining = remainingOptions(calls);
  let known = 0;
  let progress: number | undefined;
  let waitMs = WAIT_MS.first;
  let last: FlightInfo | undefined;
  let next: FlightDescriptor | undefined = descriptor;
  try {
    while (next) {
      const poll: PollInfo = await pollOnce(client, next, next === descriptor, remaining());
      onPoll?.(poll);
      last = poll.info ?? last;
      const fresh = poll.info?.endpoints.slice(known) ?? [];
      known += fresh.length;
      yield* fresh;
      next = poll.descriptor;
      const news = fresh.length > 0 || poll.progress !== progress;
      progress = poll.progress;
      waitMs = news ? WAIT_MS.first : Math.min(waitMs * 2, WAIT_MS.max);
      if (next && !news) await pause(waitMs, signal, wait);
    }
    last = undefined;
  } finally {
    // The cancellation must also work after the signal was aborted or the deadline has passed, so it uses neither.
    const { metadata } = options;
    if (last)
      await cancelFlightInfo(client, last, { ...(metadata && { metadata }), timeoutMs: CANCEL_MS }).catch(() => {});
  }
}

async function pollOnce(
  client: FlightClient,
  descriptor: FlightDescriptor,
  first: boolean,
  options: CallOptions,
): Promise<PollInfo> {
  try {
    return await client.pollFlightInfo(descriptor, options);
  } catch (error) {
    if (!first || !(error instanceof GrpcError) || error.code !== Status.UNIMPLEMENTED) throw error;
    return { info: await client.getFlightInfo(descriptor, options), progress: 1 };
  }
}
