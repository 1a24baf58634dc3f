import type { CallContext, FlightMessage, FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  actionHandler,
  actionService,
  cancelQuery,
  checkReady,
  countRawHours,
  type DivideRequest,
  describeRestricted,
  describeStatement,
  divideTimes,
  listRestrictedTables,
  listRunningQueries,
  listSqlTenants,
  listTenantTables,
  planStatement,
  queryOutcome,
  queryStream,
  schemaText,
  selectorsIn,
  type Ticket,
  type TicketOf,
  ticketMessage,
} from '@signaldb/protocol';
import { type PurgeRequest, purgeAction } from '@signaldb/protocol/admin-actions';
import type { RecordBatch } from 'apache-arrow';
import type { QuerierConfig } from '../config.ts';
import type { RawHours } from '../index/raw-hours.ts';
import type { AnsweredTicket, QueryRun, Tail } from '../query/answers.ts';
import { type ReceivedStep, receiveStep } from '../sql/receive-step.ts';
import type { SqlService } from '../sql/sql-service.ts';
import { clientError, Execution, type ExecutionOptions, endOf, limitOf, uncounted } from './execution.ts';
import { problemsOf, type QuerierProbes } from './health.ts';
import { RunningQueries } from './running-queries.ts';

export interface FlightServiceOptions extends ExecutionOptions {
  readonly config: QuerierConfig;
  /** Answers the tickets of all query languages but SQL. */
  readonly answer: (ticket: AnsweredTicket, run: QueryRun) => Promise<readonly RecordBatch[]>;
  readonly tail: Tail;
  readonly sql: SqlService;
  readonly sqlTenants: () => readonly string[];
  readonly countRawHours: (request: Omit<DivideRequest, 'parts'>) => Promise<RawHours>;
  /** Removes the files that have left a table from the caches. */
  readonly purge: (request: PurgeRequest) => Promise<void>;
  readonly probes: QuerierProbes;
}

export type QuerierService = Pick<FlightService, 'doGet' | 'doExchange' | 'doAction'> & Partial<FlightService>;

/** The Flight service that routers call: `DoGet` with a ticket, and actions. */
export function createFlightService(given: FlightServiceOptions): QuerierService {
  const { running: queries = new RunningQueries() } = given;
  const options = { ...given, running: queries };
  const { sql } = options;
  return {
    doGet(bytes, { signal, transport }) {
      const ticket = ticketMessage.parse(bytes);
      if (ticket.kind === 'log_tail')
        return queries.run(ticket, signal, (cancelled) => follow(options, ticket, cancelled));
      return answer(options, ticket, signal, transport === 'inproc');
    },
    async *doExchange(messages, { signal }) {
      const iterator = messages[Symbol.asyncIterator]();
      const first = await iterator.next();
      if (first.done) throw new GrpcError(Status.INVALID_ARGUMENT, 'the exchange has no query');
      const opening = first.value.appMetadata ?? new Uint8Array();
      const others = { [Symbol.asyncIterator]: () => iterator };
      const tenant = tenantOfStream(opening);
      if (tenant !== undefined) yield* answerStream(options, tenant, others, signal);
      else yield* answer(options, await receiveStep(opening, others), signal);
    },
    ...actionService([
      actionHandler(describeStatement, (request, call) => describe(options, request, call)),
      actionHandler(describeRestricted, (request, call) => describe(options, request, call)),
      actionHandler(listTenantTables, (request, call) => listTables(options, request, call)),
      actionHandler(listRestrictedTables, (request, call) => listTables(options, request, call)),
      actionHandler(listSqlTenants, async function* () {
        for (const tenant of options.sqlTenants()) yield { tenant };
      }),
      actionHandler(planStatement, (request, { signal }) =>
        timed(options, 'plan', signal, () => sql.plan(request, signal)),
      ),
      // A router of 0.7 asks during an upgrade. Without borders it leaves the query whole, and the querier divides it.
      actionHandler(divideTimes, async () => ({ borders: [] })),
      actionHandler(countRawHours, (request) => options.countRawHours(request)),
      actionHandler(checkReady, async () => {
        const problems = await problemsOf(options.probes);
        if (problems.length > 0) throw new GrpcError(Status.UNAVAILABLE, problems.join('; '));
        return undefined;
      }),
      actionHandler(purgeAction, (request) => options.purge(request).then(() => undefined)),
      actionHandler(listRunningQueries, async function* (wanted) {
        yield* queries.list(wanted);
      }),
      actionHandler(cancelQuery, async (query) => ({ cancelled: queries.cancel(query) })),
    ]),
  };
}

interface OfTenant {
  readonly tenant: string;
  readonly selectors?: readonly string[];
}

async function describe(
  options: FlightServiceOptions,
  { tenant, selectors, sql }: OfTenant & { readonly sql: string },
  { signal }: CallContext,
) {
  const found = await timed(options, 'describe', signal, () =>
    options.sql.restrictedTo(selectors).describe(tenant, sql, signal),
  );
  const { statementType, schema, parameters, announcement } = found;
  return {
    announcement,
    statementType,
    schema: schema ? schemaText(schema) : null,
    parameters: parameters ? schemaText(parameters) : null,
  };
}

async function* listTables(
  options: FlightServiceOptions,
  { tenant, selectors, wanted }: OfTenant & { readonly wanted?: string | undefined },
  { signal }: CallContext,
) {
  const sql = options.sql.restrictedTo(selectors);
  yield* await timed(options, 'tables', signal, () => sql.tables(tenant, signal, wanted));
}

async function* answer(
  options: FlightServiceOptions,
  ticket: Exclude<Ticket, { kind: 'log_tail' }> | ReceivedStep,
  callSignal: AbortSignal,
  isInProcess = false,
): AsyncGenerator<FlightMessage> {
  const { config, sql } = options;
  const isSql = ticket.kind === 'sql' || ticket.kind === 'step' || ticket.kind === 'share' || ticket.kind === 'write';
  const limit = limitOf(config, isSql ? 'sqlTimeoutMs' : 'queryTimeoutMs');
  using execution = new Execution(options, ticket, callSignal, limit);
  const { run } = execution;
  try {
    // A query that waits for its turn books no memory, or a team's flood would delay all other queries.
    if (isSql && ticket.kind !== 'sql') await execution.admit();
    if (ticket.kind === 'sql')
      yield* sql
        .restrictedTo(selectorsIn(ticket, ticket.tenant))
        .query(ticket, run.outcome, run.signal, () => execution.admit());
    else if (ticket.kind === 'step') yield* sql.step(ticket, run.outcome, run.signal);
    else if (ticket.kind === 'share') yield* sql.share(ticket, run.outcome, run.signal);
    else if (ticket.kind === 'write') yield* sql.write(ticket, run.outcome, run.signal);
    else {
      const batches = await execution.compute((attempt) => options.answer(ticket, attempt));
      for (const batch of batches) yield { schema: batch.schema, batch };
      yield { appMetadata: isInProcess ? queryOutcome.refer!(run.outcome.summary) : run.outcome.toBytes() };
    }
    execution.succeed();
  } catch (error) {
    throw execution.fail(error);
  }
}

function tenantOfStream(opening: Uint8Array): string | undefined {
  try {
    return queryStream.parse(opening).tenant;
  } catch {
    return undefined;
  }
}

/** See `queryStream`. Only its first message was sealed. */
async function* answerStream(
  options: FlightServiceOptions,
  tenant: string,
  messages: AsyncIterable<FlightMessage>,
  signal: AbortSignal,
): AsyncGenerator<FlightMessage> {
  yield { appMetadata: Buffer.from('{}') };
  for await (const { appMetadata = new Uint8Array() } of messages) {
    const ticket = ticketMessage.parse(appMetadata);
    if (ticket.kind !== 'promql' || ticket.tenant !== tenant || ticket.otherTenants)
      throw new GrpcError(Status.PERMISSION_DENIED, `this stream takes only PromQL queries of the tenant ${tenant}`);
    yield* answer(options, ticket, signal);
  }
}

async function* follow(
  options: FlightServiceOptions,
  ticket: TicketOf<'log_tail'>,
  signal: AbortSignal,
): AsyncGenerator<FlightMessage> {
  const limit = limitOf(options.config, 'queryTimeoutMs');
  async function asQuery<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    using execution = new Execution({ ...options, ...uncounted }, ticket, signal, limit);
    const { signal: stop } = execution.run;
    return await execution.compute(() => work(stop)).catch((error) => Promise.reject(stop.reason ?? error));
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
