import type { FlightMessage, FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  actionHandler,
  actionService,
  cancelQuery,
  checkReady,
  type DivideRequest,
  describeStatement,
  divideTimes,
  listTenantTables,
  planStatement,
  queryOutcome,
  schemaText,
  type Ticket,
  type TicketOf,
  ticketMessage,
} from '@signaldb/protocol';
import { type PurgeRequest, purgeAction } from '@signaldb/protocol/admin-actions';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import type { Logger } from '@signaldb/runtime';
import type { InFlight } from '@signaldb/runtime/async';
import type { RecordBatch } from 'apache-arrow';
import type { QuerierConfig } from '../config.ts';
import type { QuerierMetrics, QueryEnd } from '../metrics.ts';
import type { AnsweredTicket, QueryRun, Tail } from '../query/answers.ts';
import { Outcome } from '../query/outcome.ts';
import { type ReceivedStep, receiveStep } from '../sql/receive-step.ts';
import type { SqlService } from '../sql/sql-service.ts';
import { problemsOf, type QuerierProbes } from './health.ts';
import { type QueryGuard, QueryMemory } from './query-memory.ts';
import { RunningQueries } from './running-queries.ts';

export interface FlightServiceOptions {
  readonly config: QuerierConfig;
  /** Answers the tickets of all query languages but SQL. */
  readonly answer: (ticket: AnsweredTicket, run: QueryRun) => Promise<readonly RecordBatch[]>;
  readonly tail: Tail;
  readonly sql: SqlService;
  readonly divide: (request: DivideRequest) => Promise<bigint[]>;
  /** Removes the files that have left a table from the caches. */
  readonly purge: (request: PurgeRequest) => Promise<void>;
  readonly guard: QueryGuard;
  /** Counts the running queries, without live tails. */
  readonly inFlight?: InFlight;
  readonly metrics: QuerierMetrics;
  readonly logger: Logger;
  readonly probes: QuerierProbes;
  /** Returns a text without what clients must not see, such as local folders. */
  readonly forClients: (text: string) => string;
}

/** The Flight service that routers call: `DoGet` with a ticket, and actions. */
export function createFlightService(options: FlightServiceOptions): Partial<FlightService> {
  const { sql } = options;
  const queries = new RunningQueries();
  return {
    doGet(bytes, { signal, transport }) {
      const ticket = ticketMessage.parse(bytes);
      if (ticket.kind === 'log_tail') return follow(options, ticket, signal);
      return queries.run(ticket, signal, (cancelled) => answer(options, ticket, cancelled, transport === 'inproc'));
    },
    async *doExchange(messages, { signal }) {
      yield* answer(options, await receiveStep(messages), signal);
    },
    ...actionService([
      actionHandler(describeStatement, async ({ tenant, sql: text }, { signal }) => {
        const found = await timed(options, 'describe', signal, () => sql.describe(tenant, text, signal));
        const { statementType, schema, parameters, announcement } = found;
        return {
          announcement,
          statementType,
          schema: schema ? schemaText(schema) : null,
          parameters: parameters ? schemaText(parameters) : null,
        };
      }),
      actionHandler(listTenantTables, async function* ({ tenant }, { signal }) {
        yield* await timed(options, 'tables', signal, () => sql.tables(tenant, signal));
      }),
      actionHandler(planStatement, (request, { signal }) =>
        timed(options, 'plan', signal, () => sql.plan(request, signal)),
      ),
      actionHandler(divideTimes, async (request, { signal }) => ({
        borders: await timed(options, 'divide', signal, () => options.divide(request)),
      })),
      actionHandler(checkReady, async () => {
        const problems = await problemsOf(options.probes);
        if (problems.length > 0) throw new GrpcError(Status.UNAVAILABLE, problems.join('; '));
        return undefined;
      }),
      actionHandler(purgeAction, (request) => options.purge(request).then(() => undefined)),
      actionHandler(cancelQuery, async (query) => ({ cancelled: queries.cancel(query) })),
    ]),
  };
}

async function* answer(
  options: FlightServiceOptions,
  ticket: Exclude<Ticket, { kind: 'log_tail' }> | ReceivedStep,
  callSignal: AbortSignal,
  isInProcess = false,
): AsyncGenerator<FlightMessage> {
  const { config, sql, metrics } = options;
  const { sqlTimeoutMs, queryTimeoutMs } = config;
  using _ = options.inFlight?.enter();
  const limit =
    ticket.kind === 'sql' || ticket.kind === 'step' || ticket.kind === 'share' || ticket.kind === 'write'
      ? { ms: sqlTimeoutMs, setting: 'querier.sqlTimeoutMs' }
      : { ms: queryTimeoutMs, setting: 'querier.queryTimeoutMs' };
  // `AbortSignal.any` and `timeout` would take a good part of a small query's time, most of it in the garbage collector.
  const stop = new AbortController();
  const memory = new QueryMemory(options.guard, stop);
  const timer = setTimeout(() => stop.abort(tooLong(limit)), limit.ms).unref();
  const onCancel = () => stop.abort(callSignal.reason);
  if (callSignal.aborted) onCancel();
  callSignal.addEventListener('abort', onCancel);
  const run = { outcome: new Outcome(options.forClients), signal: stop.signal };
  const ended = metrics.started(ticket.kind);
  let end: QueryEnd = 'refused'; // This remains if the caller stops reading.
  try {
    await memory.admit(run.signal);
    if (ticket.kind === 'sql') yield* sql.query(ticket, run.outcome, run.signal);
    else if (ticket.kind === 'step') yield* sql.step(ticket, ticket.tables, run.outcome, run.signal);
    else if (ticket.kind === 'share') yield* sql.share(ticket, run.outcome, run.signal);
    else if (ticket.kind === 'write') yield* sql.write(ticket, run.outcome, run.signal);
    else {
      memory.allowEnding();
      const batches = await options.answer(ticket, run);
      memory.close();
      for (const batch of batches) yield { schema: batch.schema, batch };
      yield { appMetadata: isInProcess ? queryOutcome.refer!(run.outcome.summary) : run.outcome.toBytes() };
    }
    end = run.outcome.reasons.length === 0 ? 'complete' : 'partial';
  } catch (error) {
    const told = clientError(options, stop.signal.reason ?? error, callSignal, ticket);
    end = endOf(told);
    throw told;
  } finally {
    clearTimeout(timer);
    callSignal.removeEventListener('abort', onCancel);
    memory.close();
    ended(end);
  }
}

async function* follow(
  options: FlightServiceOptions,
  ticket: TicketOf<'log_tail'>,
  signal: AbortSignal,
): AsyncGenerator<FlightMessage> {
  const limit = { ms: options.config.queryTimeoutMs, setting: 'querier.queryTimeoutMs' };
  async function asQuery<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const stop = new AbortController();
    const memory = new QueryMemory(options.guard, stop);
    const abort = () => stop.abort();
    const timer = setTimeout(() => stop.abort(tooLong(limit)), limit.ms);
    signal.addEventListener('abort', abort);
    try {
      signal.throwIfAborted();
      await memory.admit(stop.signal);
      memory.allowEnding();
      return await work(stop.signal);
    } catch (error) {
      throw stop.signal.reason ?? error;
    } finally {
      signal.removeEventListener('abort', abort);
      clearTimeout(timer);
      memory.close();
    }
  }
  try {
    for await (const batch of options.tail(ticket, { signal, asQuery })) yield { schema: batch.schema, batch };
  } catch (error) {
    throw clientError(options, error, signal, ticket);
  }
}

async function timed<T>(
  options: FlightServiceOptions,
  kind: string,
  signal: AbortSignal,
  work: () => Promise<T>,
): Promise<T> {
  const ended = options.metrics.started(kind);
  try {
    const result = await work();
    ended('complete');
    return result;
  } catch (error) {
    const told = clientError(options, error, signal, { kind });
    ended(endOf(told));
    throw told;
  }
}

function tooLong({ ms, setting }: { ms: number; setting: string }): GrpcError {
  return new GrpcError(Status.DEADLINE_EXCEEDED, `the query took longer than ${ms} ms (setting ${setting})`);
}

const endOf = ({ code }: GrpcError): QueryEnd => (code === Status.INTERNAL ? 'failed' : 'refused');

/** The error as clients see it. A fault in the program is logged, and they learn nothing of it. */
function clientError(
  { forClients, logger }: FlightServiceOptions,
  thrown: unknown,
  signal: AbortSignal,
  { kind, tenant }: { readonly kind: string; readonly tenant?: string },
): GrpcError {
  if (signal.aborted) return new GrpcError(Status.CANCELLED, 'the query was cancelled');
  const error = toGrpcError(thrown);
  if (!(error instanceof GrpcError)) {
    logger.error({ err: thrown, kind, tenant }, 'a query failed');
    return new GrpcError(Status.INTERNAL, 'the query failed; the reason is in the log output of the querier');
  }
  const details = forClients(error.details);
  return details === error.details ? error : new GrpcError(error.code, details, error.metadata, { cause: error });
}
