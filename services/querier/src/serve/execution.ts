import { GrpcError, Status } from '@signaldb/grpc';
import { DamagedFileError } from '@signaldb/parquet';
import type { DescribedTicket } from '@signaldb/protocol';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import type { Logger, MemoryGuard } from '@signaldb/runtime';
import type { InFlight } from '@signaldb/runtime/async';
import { Task } from '@signaldb/runtime/scheduler';
import type { QuerierConfig } from '../config.ts';
import type { QuerierMetrics, QueryEnd } from '../metrics.ts';
import type { QueryRun } from '../query/answers.ts';
import { Outcome } from '../query/outcome.ts';
import { taskPathOf } from '../query/ticket-keys.ts';
import { busyError, type QuerySlots } from './query-slots.ts';
import type { Listed, RunningQueries } from './running-queries.ts';

export interface ExecutionOptions {
  readonly guard: Pick<MemoryGuard, 'admitQuery' | 'mayEnd' | 'growthFromNow'>;
  /** Counts the running queries, without live tails. */
  readonly inFlight?: InFlight | undefined;
  /** Lists them, and cancels them. */
  readonly running?: RunningQueries | undefined;
  readonly slots?: QuerySlots | undefined;
  readonly metrics: Pick<QuerierMetrics, 'started'>;
  readonly logger: Logger;
  /** Returns a text without what clients must not see, such as local folders. */
  readonly forClients: (text: string) => string;
  /** Called if a query fails because of a damaged file. */
  readonly onDamaged?: (error: DamagedFileError) => void;
}

/** For work that appears neither among the running queries nor in their metrics. */
export const uncounted = {
  inFlight: undefined,
  running: undefined,
  slots: undefined,
  metrics: { started: () => () => {} },
};

/** What every query has from its start to its end: its time limit, its memory and its metrics. */
export class Execution {
  readonly run: QueryRun;
  readonly #stop = new AbortController();
  readonly #options: ExecutionOptions;
  readonly #ticket: DescribedTicket;
  readonly #callSignal: AbortSignal;
  readonly #limitMs: number;
  readonly #timer: NodeJS.Timeout;
  readonly #inFlight: Disposable | undefined;
  readonly #listed: Listed | undefined;
  readonly #ended: (end: QueryEnd) => void;
  /** These release its memory. */
  readonly #leave: (() => void)[] = [];
  /** This remains if the caller stops reading. */
  #end: QueryEnd = 'refused';
  /** Called when the query is cancelled or has run out of time. Its work may continue for a moment. */
  onStop: (() => void) | undefined;

  constructor(options: ExecutionOptions, ticket: DescribedTicket, callSignal: AbortSignal, limit: TimeLimit) {
    this.#options = options;
    this.#ticket = ticket;
    this.#callSignal = callSignal;
    this.#limitMs = limit.ms;
    this.#inFlight = options.inFlight?.enter();
    this.run = {
      outcome: new Outcome(options.forClients),
      signal: this.#stop.signal,
      limitMs: limit.ms,
      onProgress: this.#onProgress,
    };
    this.run.outcome.hidesCosts = 'restrictions' in ticket && ticket.restrictions !== undefined;
    // `AbortSignal.any` and `timeout` would take a good part of a small query's time, most of it in the garbage collector.
    this.#timer = setTimeout(() => this.#abort(tooLong(limit)), limit.ms).unref();
    if (callSignal.aborted) this.#onCancel();
    callSignal.addEventListener('abort', this.#onCancel);
    this.#listed = options.running?.enter(ticket, (reason) => this.#abort(reason));
    this.#ended = options.metrics.started(ticket.kind);
  }

  /** Estimates count hidden rows too. */
  readonly #onProgress = (share: number): void => {
    if (this.#listed && !this.run.outcome.hidesCosts) this.#listed.progress = share;
  };

  readonly #onCancel = (): void => this.#abort(this.#callSignal.reason);

  #abort(reason: unknown): void {
    this.#stop.abort(reason);
    this.onStop?.();
  }

  /** Waits until there is memory for the query. @throws GrpcError RESOURCE_EXHAUSTED; the signal's reason */
  async admit(): Promise<void> {
    const { signal } = this.run;
    signal.throwIfAborted();
    try {
      this.#leave.push(await this.#options.guard.admitQuery(signal, this.#ticket.origin?.rule !== undefined));
    } catch (error) {
      if (signal.aborted || !(error instanceof GrpcError)) throw error;
      throw busyError(error.details);
    }
  }

  /** Admits and runs work in this process, which the guard may end. SQL is ended together with its own process instead. */
  async compute<T>(work: (run: QueryRun) => Promise<T>): Promise<T> {
    const { guard, slots } = this.#options;
    const { signal } = this.run;
    const isRule = this.#ticket.origin?.rule !== undefined;
    const abort = (reason: unknown): void => this.#stop.abort(reason);
    // Nobody waits for a rule, and its evaluation would be lost. So its time limit begins anew.
    const onSlot = (): unknown => isRule && this.#timer.refresh();
    using claim = slots?.claim({ ticket: this.#ticket, signal, limitMs: this.#limitMs, abort, onSlot });
    const task = (claim?.task ?? new Task(taskPathOf(this.#ticket))).follow(signal);
    const isPaused = (): boolean => claim?.isPaused ?? false;
    const end = (shortage: string): void => abort(outOfMemory(shortage, isPaused()));
    try {
      await claim?.enterTeam();
      await this.admit();
      this.#leave.push(guard.mayEnd({ bytes: guard.growthFromNow(), end, isPaused, isReserved: isRule }));
      await task.begin();
      const result = await work(this.run);
      signal.throwIfAborted();
      return result;
    } finally {
      // A runner of 0.7 needs this during an upgrade, to run many light rules at once.
      if (isRule) this.run.outcome.workedMs = Math.ceil(task.usedMs + task.elsewhereMs);
      for (const leave of this.#leave.splice(0)) leave();
    }
  }

  succeed(): void {
    this.#end = this.run.outcome.reasons.length === 0 ? 'complete' : 'partial';
  }

  /** Returns the error for the client. */
  fail(error?: unknown): GrpcError {
    const told = clientError(this.#options, this.#stop.signal.reason ?? error, this.#callSignal, this.#ticket);
    this.#end = endOf(told);
    return told;
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.#callSignal.removeEventListener('abort', this.#onCancel);
    for (const leave of this.#leave) leave();
    this.#ended(this.#end);
    this.#listed?.[Symbol.dispose]();
    this.#inFlight?.[Symbol.dispose]();
  }
}

export interface TimeLimit {
  readonly ms: number;
  /** The error's message. */
  readonly message: string;
}

const sqlAdvice =
  '; narrow its range of time, name fewer columns, or run it in Trino or Spark, which read the same tables through the Iceberg catalog';

export const limitOf = (config: QuerierConfig, setting: 'sqlTimeoutMs' | 'queryTimeoutMs'): TimeLimit => ({
  ms: config[setting],
  message: `the query took longer than ${config[setting]} ms (setting querier.${setting})${setting === 'sqlTimeoutMs' ? sqlAdvice : ''}`,
});

const tooLong = ({ message }: TimeLimit): GrpcError => new GrpcError(Status.DEADLINE_EXCEEDED, message);

const outOfMemory = (shortage: string, isPaused: boolean): GrpcError =>
  isPaused
    ? busyError(`${shortage}, and this query was waiting for other heavy ones; try again in a moment`)
    : new GrpcError(
        Status.RESOURCE_EXHAUSTED,
        `${shortage}, and this query used the most; read fewer rows, raise the limit, or try again later`,
      );

export const endOf = ({ code }: GrpcError): QueryEnd =>
  code === Status.INTERNAL || code === Status.DATA_LOSS ? 'failed' : 'refused';

/** The error as clients see it. A fault in the program is logged, and they learn nothing of it. */
export function clientError(
  { forClients, logger, onDamaged }: ExecutionOptions,
  thrown: unknown,
  signal: AbortSignal,
  { kind, tenant }: { readonly kind: string; readonly tenant?: string },
): GrpcError {
  if (signal.aborted) return new GrpcError(Status.CANCELLED, 'the query was cancelled');
  if (thrown instanceof DamagedFileError) {
    onDamaged?.(thrown);
    return new GrpcError(Status.DATA_LOSS, `${forClients(thrown.message)}; "signaldb status" says how to repair it`);
  }
  const error = toGrpcError(thrown);
  if (!(error instanceof GrpcError)) {
    logger.error({ err: thrown, kind, tenant }, 'a query failed');
    return new GrpcError(Status.INTERNAL, 'the query failed; the reason is in the log output of the querier');
  }
  const details = forClients(error.details);
  return details === error.details ? error : new GrpcError(error.code, details, error.metadata, { cause: error });
}
