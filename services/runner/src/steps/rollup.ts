// A rollup keeps no state but its table. Each round aggregates its own rows, adds the table's rows of the same groups,
// and replaces these. So a row counts in the window of its own time, however late it comes.
import { MisfitError } from '@signaldb/fit-rows';
import { concatBatches } from '@signaldb/flight';
import {
  arrowBatchType,
  type Batch,
  duration,
  type Emit,
  noRows,
  PermanentError,
  type Processor,
  type ProcessorType,
  type StepContext,
  type StepSpec,
} from '@signaldb/pipeline';
import { DataType, type RecordBatch, type Schema } from 'apache-arrow';
import { z } from 'zod';
import type { RunnerHost } from '../host.ts';
import { Queries, quoteName, quoteText } from '../tables/query.ts';
import { TableOutput } from '../tables/table-output.ts';
import { type Aggregate, aggregateAdvice, aggregatesOf } from './aggregates.ts';
import { queryBatch } from './batch-query.ts';
import { retention, userTable } from './output-config.ts';

const windowColumn = 'window_start';

const config = z
  .strictObject({
    table: userTable,
    time: z.string().min(1),
    every: duration.pipe(z.number().int('write whole milliseconds').min(1, 'write at least 1ms')),
    by: z.array(z.string().min(1)).default([]),
    aggregates: z
      .record(
        z.string(),
        z.string().refine((text) => aggregatesOf('', text), aggregateAdvice),
      )
      .refine((all) => Object.keys(all).length > 0, 'add one, such as "requests: count(*)"'),
    retention,
  })
  .superRefine(({ by, aggregates }, context) => {
    const own = Object.entries(aggregates).flatMap(([name, text]) => aggregatesOf(name, text) ?? []);
    const names = [windowColumn, ...by, ...own.map(({ name }) => name)].map((name) => name.toLowerCase());
    const twice = names.find((name, i) => names.indexOf(name) < i);
    if (twice)
      context.addIssue({
        code: 'custom',
        path: ['aggregates'],
        message: `the table would have the column "${twice}" twice. Rename one`,
      });
  });
type Config = z.output<typeof config>;

export const rollupProcessor: ProcessorType<Config, RunnerHost> = {
  role: 'processor',
  name: 'rollup',
  description: 'aggregates rows by event time into a primary-key table, and passes the changed rows on',
  config,
  delivery: () => 'exactly once',
  outputEventTypes: () => [arrowBatchType],
  async open(step, context, host) {
    const above = new Set(step.inputs);
    for (const { id, type, inputs } of context.pipeline.steps.toReversed()) {
      if (!above.has(id)) continue;
      if (type === 'rollup')
        throw new PermanentError(
          `"${id}" sends totals again and again, which this step would add up. Give both rollups the same input`,
        );
      for (const input of inputs) above.add(input);
    }
    return new Rollup(step, context, host);
  },
};

/** The groups of a round are merged when they reach the first size, and must stay below the second. */
const groupBytes = { merged: 4 << 20, max: 48 << 20 };
/** The groups of a round, in SQL. No table can have this name. */
const groups = 'new groups';

class Rollup implements Processor {
  readonly transaction: TableOutput;
  readonly #config: Config;
  readonly #context: StepContext;
  readonly #queries: Queries;
  readonly #aggregates: readonly Aggregate[];
  readonly #keys: string;
  #groups: RecordBatch[] = [];
  #mergeAtBytes = groupBytes.merged;

  constructor({ id, config }: StepSpec<Config>, context: StepContext, host: RunnerHost) {
    const key = [windowColumn, ...config.by];
    this.transaction = new TableOutput({ ...config, key, time: windowColumn }, id, context, host);
    this.#config = config;
    this.#context = context;
    this.#queries = new Queries(host, context);
    this.#aggregates = Object.entries(config.aggregates).flatMap(([name, text]) => aggregatesOf(name, text)!);
    this.#keys = key.map(quoteName).join(', ');
  }

  async describe(input: Schema): Promise<Schema> {
    const own = await this.#queries.all({ sql: this.#groupSql(input), inputs: { input: noRows(input) } });
    const { schema } = await this.#queries.all({
      sql: this.#mergeSql([groups]),
      inputs: { [groups]: noRows(own.schema) },
    });
    await this.transaction.prepare(schema);
    return schema;
  }

  async process(batch: Batch): Promise<void> {
    const step = { queries: this.#queries, context: this.#context };
    await queryBatch(
      step,
      batch,
      ({ schema }) => this.#groupSql(schema),
      async (rows) => void this.#groups.push(rows),
    );
    if (bytesOf(this.#groups) < this.#mergeAtBytes) return;
    const { batches } = await this.#queries.all(this.#mergeQuery());
    this.#groups.push(...batches);
    if (bytesOf(batches) > groupBytes.max)
      throw new Error(
        `the groups of one round take more than ${groupBytes.max >> 20} MiB. Group by fewer columns, or by longer windows`,
      );
    this.#mergeAtBytes = bytesOf(batches) + groupBytes.merged;
  }

  async flush(emit: Emit): Promise<void> {
    const [first] = this.#groups;
    if (!first) return;
    this.#mergeAtBytes = groupBytes.merged;
    await this.transaction.prepare(first.schema);
    for await (const rows of this.#queries.rows(this.#mergeQuery(this.#config.table))) {
      await this.transaction.write(rows).catch((error: unknown) => {
        if (!(error instanceof MisfitError)) throw error;
        throw new PermanentError(
          `its totals don't fit the table ${this.#config.table}: ${error.message}. Cast the input, as in sum(x::DOUBLE), and name a new table`,
        );
      });
      await emit({ eventType: arrowBatchType, rows });
    }
  }

  /** Takes the groups that wait. Their types differ if those of the input do. */
  #mergeQuery(table?: string) {
    const byTypes = Map.groupBy(this.#groups.splice(0), ({ schema }) => String(schema.fields));
    const inputs = [...byTypes.values()].map(
      (same, i) => [`${groups} ${i}`, concatBatches(same as [RecordBatch])] as const,
    );
    return {
      sql: this.#mergeSql(
        inputs.map(([name]) => name),
        table,
      ),
      inputs: Object.fromEntries(inputs),
    };
  }

  #mergeSql(inputs: readonly string[], table?: string): string {
    const keys = this.#keys;
    const columns = `${keys}, ${this.#aggregates.map(({ name }) => quoteName(name)).join(', ')}`;
    const own = inputs.map((name) => `SELECT ${columns} FROM ${quoteName(name)}`).join(' UNION ALL ');
    const stored =
      table === undefined
        ? ''
        : ` UNION ALL SELECT ${columns} FROM ${quoteName(table)} SEMI JOIN (${own}) USING (${keys})`;
    const merged = this.#aggregates.map(({ name, merged }) => `${merged} AS ${quoteName(name)}`);
    return `SELECT ${keys}, ${merged.join(', ')} FROM (${own}${stored}) GROUP BY ${keys}`;
  }

  /** A key can't be null. A missing text becomes the empty one, and other rows without a key are rejected. */
  #groupSql({ fields }: Schema): string {
    const { time, every, by } = this.#config;
    const typeOf = (name: string) => fields.find((field) => field.name.toLowerCase() === name.toLowerCase())?.type;
    const required = (name: string) => `coalesce(input.${quoteName(name)}, error(${quoteText(`${name} is null`)}))`;
    const timeType = typeOf(time);
    if (timeType && !DataType.isInt(timeType) && !DataType.isTimestamp(timeType) && !DataType.isDate(timeType))
      throw new PermanentError(
        `config.time names a column of the type ${timeType}. Name a timestamp, or an integer of nanoseconds since 1970`,
      );
    const us = DataType.isInt(timeType)
      ? `(${required(time)}::BIGINT // 1000)`
      : `coalesce(epoch_us(${required(time)}), error(${quoteText(`${time} is infinite`)}))`;
    const everyUs = every * 1000;
    const window = `make_timestamp(${us} - (${us} % ${everyUs} + ${everyUs}) % ${everyUs})::TIMESTAMPTZ`;
    const keys = by.map(
      (name) =>
        `${DataType.isUtf8(typeOf(name)) ? `coalesce(input.${quoteName(name)}, '')` : required(name)} AS ${quoteName(name)}`,
    );
    const values = this.#aggregates.map(({ name, ofRows }) => `${ofRows} AS ${quoteName(name)}`);
    const places = [0, ...by].map((_, i) => i + 1);
    return `SELECT ${[`${window} AS ${windowColumn}`, ...keys, ...values].join(',\n')}\nFROM input GROUP BY ${places.join(', ')}`;
  }
}

const bytesOf = (batches: readonly RecordBatch[]): number =>
  batches.reduce((sum, { data }) => sum + data.byteLength, 0);
