import { type GrpcError, type Metadata, Status } from '@signaldb/grpc';
import { asGrpcError, deadlineExceeded } from '../call-failure.ts';
import type { CallOptions } from '../client.ts';
import type { FlightCall } from '../service.ts';
import { pause } from '../timer.ts';
import { type ClientMiddleware, wrapClient } from '../wrap-calls.ts';
import { retryHint } from './retry-hint.ts';

export interface RetryOptions {
  /** The calls to repeat, among those that can be repeated. Default: all of these. */
  readonly calls?: readonly FlightCall[];
  /** The greatest number of attempts, including the first. Default 4. */
  readonly attemptsMax?: number;
  /** The longest pause before the second attempt. It doubles with each further attempt. Default 100 ms. */
  readonly backoffMs?: number;
  /** The longest pause. If a server asks for more, the call isn't repeated. Default 5000 ms. */
  readonly backoffMsMax?: number;
  /** Called for each failed attempt that will be repeated after `waitMs`. */
  readonly onRetry?: (retry: { call: FlightCall; attempt: number; error: GrpcError; waitMs: number }) => void;
  /** Returns a number from 0 to 1. For tests. */
  readonly random?: () => number;
  /** Waits. Rejects if the signal aborts. For tests. */
  readonly wait?: (ms: number, signal: AbortSignal | undefined) => Promise<void>;
}

/** Calls that only read, so that repeating them is safe. */
const repeatable = new Set<FlightCall>([
  'listFlights',
  'getFlightInfo',
  'pollFlightInfo',
  'getSchema',
  'doGet',
  'listActions',
]);
/** Statuses after which a call is repeated only if the server says when. */
const onRequest = new Set<number>([Status.RESOURCE_EXHAUSTED, Status.ABORTED]);

/**
 * Repeats calls that failed because the server was unreachable or busy. This applies to ListFlights, GetFlightInfo,
 * PollFlightInfo, GetSchema, ListActions, and DoGet as long as no part of the answer was passed on. UNAVAILABLE is
 * always repeated, RESOURCE_EXHAUSTED and ABORTED only if the server says when (RetryInfo, `grpc-retry-pushback-ms`).
 * The pause is random and its maximum doubles each time, unless the server sets it. The deadline applies to all
 * attempts together. If it would pass during a pause, the call fails at once with the last error. Other calls aren't
 * changed.
 *
 * A call may have had its effect before it failed with UNAVAILABLE. This matters if GetFlightInfo changes data: Flight
 * SQL's drivers use it to run statements that aren't queries. Exclude such calls with `calls`.
 */
export function clientRetries(options: RetryOptions = {}): ClientMiddleware {
  const repeated = (call: FlightCall) => repeatable.has(call) && (options.calls?.includes(call) ?? true);
  return (client) =>
    wrapClient(client, {
      async unary({ name, context }, next) {
        if (!repeated(name)) return next(context);
        const attempts = new Attempts(name, context, options);
        for (;;) {
          try {
            return await next(attempts.next());
          } catch (error) {
            await attempts.repeat(error);
          }
        }
      },
      stream({ name, context }, next) {
        if (!repeated(name)) return next(context);
        return new RepeatedStream(new Attempts(name, context, options), next);
      },
    });
}

/** The attempts of one call. */
class Attempts {
  readonly #call: FlightCall;
  readonly #given: CallOptions;
  readonly #options: RetryOptions;
  readonly #deadlineMs: number;
  #made = 0;

  constructor(call: FlightCall, given: CallOptions, options: RetryOptions) {
    this.#call = call;
    this.#given = given;
    this.#options = options;
    this.#deadlineMs = performance.now() + (given.timeoutMs ?? Number.POSITIVE_INFINITY);
  }

  /** The options for the next attempt. */
  next(): CallOptions {
    this.#made++;
    const { timeoutMs } = this.#given;
    return timeoutMs === undefined || this.#made === 1
      ? this.#given
      : { ...this.#given, timeoutMs: Math.max(0, this.#deadlineMs - performance.now()) };
  }

  /** Resolves when the call is to be repeated. Throws if it isn't. */
  async repeat(thrown: unknown): Promise<void> {
    const error = asGrpcError(thrown);
    const { attemptsMax = 4, onRetry, wait } = this.#options;
    const waitMs = this.#made < attemptsMax ? this.#waitMs(error) : undefined;
    if (waitMs === undefined || this.#given.signal?.aborted || performance.now() + waitMs >= this.#deadlineMs)
      throw thrown;
    onRetry?.({ call: this.#call, attempt: this.#made, error, waitMs });
    await pause(waitMs, this.#given.signal, wait);
    if (performance.now() >= this.#deadlineMs) throw deadlineExceeded(this.#given.timeoutMs as number);
  }

  #waitMs(error: GrpcError): number | undefined {
    const { backoffMs = 100, backoffMsMax = 5000, random = Math.random } = this.#options;
    const hint = retryHint(error);
    if (hint === 'never' || (hint !== undefined && hint > backoffMsMax)) return undefined;
    if (error.code !== Status.UNAVAILABLE && !(onRequest.has(error.code) && hint !== undefined)) return undefined;
    return hint ?? Math.min(backoffMs * 2 ** (this.#made - 1), backoffMsMax) * random();
  }
}

/** An answer that is requested again as long as no part of it has arrived. */
class RepeatedStream<T> implements AsyncIterable<T>, AsyncIterator<T> {
  readonly #attempts: Attempts;
  readonly #begin: (options: CallOptions) => AsyncIterable<T>;
  #inner: AsyncIterator<T>;
  #headers: (() => void) | undefined;
  #settled = false;
  #left = false;

  constructor(attempts: Attempts, begin: (options: CallOptions) => AsyncIterable<T>) {
    this.#attempts = attempts;
    this.#begin = begin;
    this.#inner = this.#attempt();
  }

  /** The caller gets the headers only of the attempt whose answer it reads. */
  #attempt(): AsyncIterator<T> {
    const options = this.#attempts.next();
    const { onHeaders } = options;
    if (!onHeaders) return this.#begin(options)[Symbol.asyncIterator]();
    this.#headers = undefined;
    const hold = (headers: Metadata): void => {
      if (this.#settled) onHeaders(headers);
      else this.#headers = () => onHeaders(headers);
    };
    return this.#begin({ ...options, onHeaders: hold })[Symbol.asyncIterator]();
  }

  next(): Promise<IteratorResult<T>> {
    return this.#settled ? this.#inner.next() : this.#first();
  }

  async #first(): Promise<IteratorResult<T>> {
    for (;;) {
      try {
        const step = await this.#inner.next();
        this.#settled = true;
        this.#headers?.();
        return step;
      } catch (error) {
        if (this.#left) throw error;
        await this.#attempts.repeat(error);
        if (this.#left) return { done: true, value: undefined };
        this.#inner = this.#attempt();
      }
    }
  }

  async return(): Promise<IteratorResult<T>> {
    this.#left = true;
    await this.#inner.return?.();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
