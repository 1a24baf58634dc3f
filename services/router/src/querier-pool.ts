import { connectionFailure } from '@signaldb/cluster';
import type { FlightClient, FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  type Action,
  busyHeader,
  callAction,
  type QueryOutcome,
  queryOutcome,
  type Ticket,
  ticketMessage,
} from '@signaldb/protocol';
import type { Answer } from '@signaldb/split';
import type { RecordBatch, Schema } from 'apache-arrow';

/** A querier that can be asked. */
export type Querier = Pick<FlightClient, 'location' | 'doGet' | 'doAction'>;

/** Knows the available queriers. */
export interface QuerierSource {
  /** In the order in which to try them. Empty if there are none. */
  queriers(): readonly Querier[];
  /** After this time, `askQueriers` divides a query among the queriers. Default: never. */
  readonly splitAfterMs?: number;
}

/**
 * Runs a ticket and returns the messages of the answer. If a querier can't be reached or has no room for another query,
 * the next one is tried, as long as no message has arrived. `spentMs` is the part of `timeoutMs` that has passed already.
 * @throws GrpcError UNAVAILABLE if there is no querier
 */
export async function* runTicket(
  source: QuerierSource,
  ticket: Ticket,
  { spentMs = 0, ...limits }: { readonly signal?: AbortSignal; readonly timeoutMs?: number; readonly spentMs?: number },
): AsyncGenerator<FlightMessage> {
  const { timeoutMs } = limits;
  const options = { ...limits, ...(timeoutMs !== undefined && { timeoutMs: Math.max(1, timeoutMs - spentMs) }) };
  const body = ticketMessage.encode(ticket);
  const tried = new Tried();
  for (const querier of source.queriers()) {
    let started = false;
    try {
      for await (const message of querier.doGet(body, options)) {
        started = true;
        yield message;
      }
      return;
    } catch (error) {
      if (isOwnDeadline(error, options.timeoutMs)) throw tooLong(timeoutMs);
      if (started) throw error;
      tried.failed(querier, error);
    }
  }
  throw tried.error;
}

const isOwnDeadline = (error: unknown, timeoutMs: number | undefined): boolean =>
  error instanceof GrpcError && error.code === Status.DEADLINE_EXCEEDED && error.details.endsWith(` ${timeoutMs} ms`);

const tooLong = (timeoutMs: number | undefined): GrpcError =>
  new GrpcError(Status.DEADLINE_EXCEEDED, `the query took longer than ${timeoutMs} ms (setting router.queryTimeoutMs)`);

/** Runs an action on a querier that can be reached, and returns its results. Throws the errors of `runTicket`. */
export async function runAction<Request, Result>(
  source: QuerierSource,
  action: Action<Request, Result>,
  request: Request,
  options: { readonly signal?: AbortSignal; readonly timeoutMs?: number } = {},
): Promise<Result[]> {
  const tried = new Tried();
  for (const querier of source.queriers()) {
    try {
      return await callAction(querier, action, request, options);
    } catch (error) {
      tried.failed(querier, error);
    }
  }
  throw tried.error;
}

/** Collects why the queriers didn't accept a request. */
class Tried {
  #error: GrpcError | undefined;

  /** Throws an error that every other querier would return too. */
  failed({ location }: Querier, error: unknown): void {
    if (!(error instanceof GrpcError)) throw error;
    if (error.code === Status.RESOURCE_EXHAUSTED && error.metadata?.has(busyHeader)) this.#error = error;
    else if (error.code === Status.UNAVAILABLE) this.#error = asUnreachable(error, location);
    else throw error;
  }

  get error(): GrpcError {
    return this.#error ?? new GrpcError(Status.UNAVAILABLE, 'no querier is registered yet; try again in a moment');
  }
}

/** Replaces the message of the transport, which says little to users. */
function asUnreachable(error: GrpcError, location: string): GrpcError {
  const reason = connectionFailure(error);
  if (reason === undefined) return error;
  return new GrpcError(
    Status.UNAVAILABLE,
    `no querier answers (the last one tried is at ${location}: ${reason}); try again in a moment`,
    undefined,
    { cause: error },
  );
}

/**
 * Collects an answer in memory.
 * @throws GrpcError UNAVAILABLE if the answer ended early, without an outcome
 */
export async function collect(messages: AsyncIterable<FlightMessage>): Promise<Answer> {
  const batches: RecordBatch[] = [];
  let schema: Schema | undefined;
  let outcome: QueryOutcome | undefined;
  for await (const message of messages) {
    schema ??= message.schema ?? message.batch?.schema;
    if (message.batch && message.batch.numRows > 0) batches.push(message.batch);
    if (message.appMetadata?.length) outcome = queryOutcome.parse(message.appMetadata);
  }
  if (outcome === undefined)
    throw new GrpcError(Status.UNAVAILABLE, 'the querier’s answer ended early; try again in a moment');
  return { schema, batches, outcome };
}
