// All SQL of pipelines runs in a querier, in the sandbox of the pipeline's tenant.
import { clockOffsetMsMax } from '@signaldb/cluster';
import type { FlightMessage } from '@signaldb/flight';
import { createHmacSeal } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import { jsonRows, type StepContext } from '@signaldb/pipeline';
import { queryOutcome, schemaText, stepQuery, type TablePart, ticketKeyPurpose } from '@signaldb/protocol';
import type { RecordBatch, Schema } from 'apache-arrow';
import type { Descriptions, RunnerHost } from '../host.ts';
import { spooled, whole } from './spool.ts';

export interface Query {
  readonly sql: string;
  /** Tables that only this query has, by their names in lower case. */
  readonly inputs?: Readonly<Record<string, RecordBatch>>;
  readonly part?: TablePart | undefined;
}

/** Whether the query itself has failed, because of its text or its rows. Repeating it wouldn't help. */
export const isQueryFault = (error: unknown): error is GrpcError =>
  error instanceof GrpcError && error.code === Status.INVALID_ARGUMENT;

/** Whether the query has needed more memory or time than it may have. It may succeed on fewer rows. */
export const isTooLarge = (error: unknown): boolean =>
  error instanceof GrpcError && (error.code === Status.RESOURCE_EXHAUSTED || error.code === Status.DEADLINE_EXCEEDED);

/** Runs the queries of one step. They reject with a GrpcError, also if rows of a table would be missing. */
export class Queries {
  readonly #host: RunnerHost;
  readonly #context: Pick<StepContext, 'tenant' | 'signal'>;

  constructor(host: RunnerHost, context: Pick<StepContext, 'tenant' | 'signal'>) {
    this.#host = host;
    this.#context = context;
  }

  rows(query: Query): AsyncGenerator<RecordBatch> {
    return spooled(this.#batches(query), this.#host.dataDir);
  }

  /** If the query fails, this rejects before the first batch. */
  rowsIfComplete(query: Query): AsyncGenerator<RecordBatch> {
    return whole(this.#batches(query), this.#host.dataDir);
  }

  async *#batches(query: Query): AsyncGenerator<RecordBatch> {
    for await (const { batch } of this.#messages(query)) if (batch?.numRows) yield batch;
  }

  /** The whole result. It has to be small. */
  async all(query: Query): Promise<{ readonly schema: Schema; readonly batches: RecordBatch[] }> {
    const messages: FlightMessage[] = [];
    for await (const message of this.#messages(query)) messages.push(message);
    const batches = messages.flatMap(({ batch }) => (batch?.numRows ? [batch] : []));
    return { schema: messages.find(({ schema }) => schema)!.schema!, batches };
  }

  async isEmpty(sql: string): Promise<boolean> {
    return (await this.all({ sql: `FROM (${sql}\n) LIMIT 1` })).batches.length === 0;
  }

  /** The names of a query's columns, with their SQL types. */
  async columns(sql: string): Promise<Map<string, string>> {
    const rows = (await this.all({ sql: `DESCRIBE ${sql}` })).batches.flatMap(jsonRows);
    return new Map(rows.map((row) => [String(row.column_name), String(row.column_type)]));
  }

  async *#messages({ sql, inputs = {}, part }: Query): AsyncGenerator<FlightMessage> {
    const { membership, clients, access } = this.#host;
    const { tenant, signal } = this.#context;
    // The same querier has the tenant's files and its SQL process already.
    const querier = membership.pick('querier', tenant);
    if (!querier) throw new GrpcError(Status.UNAVAILABLE, 'no querier is registered');
    const key = access.clusterKey.derive(ticketKeyPurpose);
    const seal = createHmacSeal({ key, lifetimeMs: clockOffsetMsMax, nowMs: access.clusterKey.now });
    async function* request(): AsyncGenerator<FlightMessage> {
      yield { appMetadata: seal.seal(stepQuery.encode({ tenant, sql, part })) };
      for (const [name, batch] of Object.entries(inputs)) yield { batch, appMetadata: Buffer.from(name) };
    }
    let isComplete = false;
    for await (const message of clients.get(querier.location).doExchange(request(), { signal })) {
      const outcome = message.appMetadata?.length ? queryOutcome.parse(message.appMetadata) : undefined;
      if (outcome?.status === 'PARTIAL')
        throw new GrpcError(Status.UNAVAILABLE, `a table can't be read completely: ${outcome.reasons.join('; ')}`);
      isComplete = outcome !== undefined;
      yield message;
    }
    if (!isComplete) throw new GrpcError(Status.UNAVAILABLE, 'the querier’s answer ended early');
  }
}

/** Runs the queries that open a step. They read no rows, so a start can use the results of the check just before it. */
export class OpeningQueries extends Queries {
  readonly #known: Descriptions;

  constructor(host: RunnerHost, context: Pick<StepContext, 'tenant' | 'signal'>) {
    super(host, context);
    this.#known = host.descriptions ?? new Map();
  }

  override async all(query: Query): ReturnType<Queries['all']> {
    const inputs = Object.entries(query.inputs ?? {}).map(([name, { schema }]) => [name, schemaText(schema)]);
    const key = JSON.stringify([query.sql, query.part, inputs]);
    return this.#known.get(key) ?? this.#known.getOrInsert(key, await super.all(query));
  }
}
