// A rollup keeps no state but its table. Each round aggregates its own rows, adds the table's rows of the same groups,
// and replaces these. So a row counts in the window of its own time, however late it comes.

import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb/syntax';
import { MisfitError } from '@signaldb/fit-rows';
import { concatBatches } from '@signaldb/flight';
import { loadTable } from '@signaldb/iceberg';
import {
  type Aggregation,
  arrowBatchType,
  type Batch,
  type Emit,
  noRows,
  PermanentError,
  type Processor,
  type ProcessorType,
  type StepContext,
  type StepSpec,
  stepsBelow,
} from '@signaldb/pipeline';
import { DataType, type RecordBatch, type Schema, TimeUnit } from 'apache-arrow';
import { z } from 'zod';
import type { RunnerHost } from '../host.ts';
import { OpeningQueries, Queries } from '../tables/query.ts';
import { keyOf, TableOutput } from '../tables/table-output.ts';
import { type Aggregate, aggregateAdvice, aggregatesOf, areMergeable, mayRead } from './aggregates.ts';
import { queriedBytesMax, queryBatch } from './batch-query.ts';
import { allowDuplicates, retention, userTable } from './output-config.ts';
import { every, followsCalendar, timeZone, windowSql } from './windows.ts';

const windowColumn = 'window_start';
/**
 * The columns of a primary key can't be null or change their type. So unless all columns of `by` are strings, this
 * column takes their place in the key.
 */
const groupColumn = 'group_key';

const config = z
  .strictObject({
    table: userTable,
    time: z.string().min(1),
    every,
    time_zone: timeZone,
    by: z.array(z.string().min(1)).default([]),
    aggregates: z
      .record(
        z.string(),
        z.string().refine((text) => aggregatesOf('', text), aggregateAdvice),
      )
      .refine((all) => Object.keys(all).length > 0, 'add one, such as "requests: count(*)"'),
    retention,
    allow_duplicates: allowDuplicates,
  })
  .superRefine(({ by, aggregates }, context) => {
    const own = Object.entries(aggregates).flatMap(([name, text]) => aggregatesOf(name, text) ?? []);
    const names = [windowColumn, ...by, ...own.map(({ name }) => name)].map((name) => name.toLowerCase());
    const seen = new Set<string>();
    const twice = names.find((name) => seen.has(name) || !seen.add(name));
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
  batchBytesMax: queriedBytesMax,
  delivery: () => 'exactly once',
  outputEventTypes: () => [arrowBatchType],
  async open(step, context, host) {
    const next = stepsBelow(context.pipeline, step.id).find(({ type }) => type === 'rollup');
    if (next)
      throw new PermanentError(
        `it sends totals again and again, which "${next.id}" would add up. Give both rollups the same input`,
      );
    const { aggregates } = step.config;
    const mergeable = await areMergeable(new OpeningQueries(host, context), Object.values(aggregates));
    const wrong = Object.keys(aggregates).find((_, i) => !mergeable[i]);
    if (wrong !== undefined) throw new PermanentError(`config.aggregates.${wrong}: ${aggregateAdvice}`);
    const metadata = await loadTable(host.catalog, context.tenant, step.config.table);
    if (metadata && followsCalendar(step.config)) await checkStoredWindows(new Queries(host, context), step.config);
    return new Rollup(step, context, host, metadata && keyOf(metadata));
  },
};

/** Totals of windows with other starts would overlap those that the table has. */
async function checkStoredWindows(queries: Queries, config: Config): Promise<void> {
  const start = windowSql(config, `epoch_us(${windowColumn})`);
  if (await queries.isEmpty(`SELECT 1 FROM ${quoteIdentifier(config.table)} WHERE ${windowColumn} <> ${start}`)) return;
  throw new PermanentError(
    `the windows in the table ${config.table} begin at other times: since version 0.8, weeks begin on Monday and years on 1 January. Name a new table, run the file, and fill the table with "signaldb pipelines backfill"`,
  );
}

/** The groups of a round are merged when they reach the first size, and must stay below the second. */
const groupBytes = { merged: 4 << 20, max: 48 << 20 };
/** The groups of a round, in SQL. No table can have this name. */
const groups = 'new groups';

class Rollup implements Processor {
  readonly transaction: TableOutput;
  readonly aggregation: Aggregation = {
    sqlOf: async (input) => this.#groupSql(input),
    fits: (input, result) =>
      this.#config.by.every((name) => String(typeIn(input, name)) === String(typeIn(result, name))),
    add: (rows) => this.#add(rows),
  };
  readonly #config: Config;
  readonly #context: StepContext;
  readonly #queries: Queries;
  readonly #opening: Queries;
  readonly #aggregates: readonly Aggregate[];
  /** An existing table decides this. Otherwise, the types of the first rows do. */
  #hasGroupKey: boolean | undefined;
  #groups: RecordBatch[] = [];
  #mergeAtBytes = groupBytes.merged;

  constructor(
    { id, config }: StepSpec<Config>,
    context: StepContext,
    host: RunnerHost,
    tableKey: string[] | undefined,
  ) {
    this.#config = config;
    this.#context = context;
    this.#queries = new Queries(host, context);
    this.#opening = new OpeningQueries(host, context);
    this.#aggregates = Object.entries(config.aggregates).flatMap(([name, text]) => aggregatesOf(name, text)!);
    const isNameTaken = [...config.by, ...Object.keys(config.aggregates)].includes(groupColumn);
    this.#hasGroupKey = isNameTaken ? false : tableKey?.includes(groupColumn);
    const output = { ...config, key: () => this.#key(), time: windowColumn, isDerived: true };
    this.transaction = new TableOutput(output, id, context, host);
  }

  #key(): string[] {
    return [windowColumn, ...(this.#hasGroupKey ? [groupColumn] : this.#config.by)];
  }

  async describe(input: Schema): Promise<Schema> {
    const own = await this.#opening.all({ sql: this.#groupSql(input), inputs: { input: noRows(input) } });
    const { schema } = await this.#opening.all({
      sql: this.#mergeSql([groups]),
      inputs: { [groups]: noRows(own.schema) },
    });
    await this.transaction.prepare(schema);
    return schema;
  }

  async process(batch: Batch): Promise<void> {
    const { time, by, aggregates } = this.#config;
    const texts = [...[time, ...by].map(quoteIdentifier), ...Object.values(aggregates)];
    const step = { queries: this.#queries, context: this.#context, isRead: (name: string) => mayRead(texts, name) };
    await queryBatch(step, batch, ({ schema }) => this.#groupSql(schema), this.aggregation.add);
  }

  async #add(rows: RecordBatch): Promise<void> {
    this.#groups.push(rows);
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
    const stored = this.transaction.isReplacing ? undefined : this.#config.table;
    for await (const rows of this.#queries.rows(this.#mergeQuery(stored))) {
      await this.transaction.write(rows).catch((error: unknown) => {
        if (!(error instanceof MisfitError)) throw error;
        throw new PermanentError(
          `its totals don't fit the table ${this.#config.table}: ${error.message}. Name a new table`,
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
    const key = this.#key();
    const keys = key.map(quoteIdentifier).join(', ');
    const columns = [
      ...[windowColumn, ...this.#config.by].map((name) => ({
        name,
        merged: key.includes(name) ? quoteIdentifier(name) : `any_value(${quoteIdentifier(name)})`,
      })),
      ...this.#aggregates,
      ...(this.#hasGroupKey ? [{ name: groupColumn, merged: groupColumn }] : []),
    ];
    const select = (from: string) =>
      `SELECT ${columns.map(({ name }) => quoteIdentifier(name)).join(', ')} FROM ${quoteIdentifier(from)}`;
    const own = inputs.map(select).join(' UNION ALL ');
    const stored = table === undefined ? '' : ` UNION ALL ${select(table)} SEMI JOIN (${own}) USING (${keys})`;
    const merged = columns.map(({ name, merged }) => `${merged} AS ${quoteIdentifier(name)}`);
    return `SELECT ${merged.join(', ')} FROM (${own}${stored}) GROUP BY ${keys}`;
  }

  /** A missing string becomes the empty one. Rows without a time, or with a null in the primary key, are rejected. */
  #groupSql(input: Schema): string {
    const { time, time_zone: zone, by } = this.#config;
    const typeOf = (name: string) => typeIn(input, name);
    const required = (name: string, advice = '') =>
      `coalesce(input.${quoteIdentifier(name)}, error(${quoteLiteral(`${name} is null${advice}`)}))`;
    this.#hasGroupKey ??= by.some((name) => !DataType.isUtf8(typeOf(name)));
    const timeType = typeOf(time);
    if (timeType && !DataType.isInt(timeType) && !DataType.isTimestamp(timeType) && !DataType.isDate(timeType))
      throw new PermanentError(
        `config.time names a column of the type ${timeType}. Name a timestamp, or an integer of nanoseconds since 1970`,
      );
    // `epoch_us` doesn't take nanoseconds with a time zone.
    const cast = DataType.isTimestamp(timeType) && timeType.unit === TimeUnit.NANOSECOND ? '::TIMESTAMP_NS' : '';
    const us = DataType.isInt(timeType)
      ? `(${required(time)}::BIGINT // 1000)`
      : `coalesce(epoch_us(${required(time)}${cast}), error(${quoteLiteral(`${time} is infinite`)}))`;
    if (zone !== undefined && DataType.isDate(timeType))
      throw new PermanentError(
        'config.time names a date, which is the same in every time zone. Remove config.time_zone',
      );
    const window = windowSql(this.#config, us);
    const keys = by.map((name) => {
      const column = `input.${quoteIdentifier(name)}`;
      if (DataType.isUtf8(typeOf(name))) return `coalesce(${column}, '') AS ${quoteIdentifier(name)}`;
      const advice = ', which the key of this table doesn’t allow. A new table has a group for such rows';
      return `${this.#hasGroupKey ? column : required(name, advice)} AS ${quoteIdentifier(name)}`;
    });
    const values = this.#aggregates.map(({ name, ofRows }) => `${ofRows} AS ${quoteIdentifier(name)}`);
    const places = [0, ...by].map((_, i) => i + 1);
    const grouped = `SELECT ${[`${window} AS ${windowColumn}`, ...keys, ...values].join(',\n')}\nFROM input GROUP BY ${places.join(', ')}`;
    if (!this.#hasGroupKey) return grouped;
    const parts = by.map((name) => keyPartSql(quoteIdentifier(name), typeOf(name)));
    return `SELECT *, to_json([${parts.join(', ')}])::VARCHAR AS ${groupColumn} FROM (${grouped})`;
  }
}

const typeIn = ({ fields }: Schema, name: string): DataType | undefined =>
  fields.find((field) => field.name.toLowerCase() === name.toLowerCase())?.type;

/** A value as a string that is the same in all types of numbers, so that 200 and 200.0 are one group. */
function keyPartSql(column: string, type: DataType | undefined): string {
  if (!DataType.isFloat(type) && !DataType.isDecimal(type)) return `${column}::VARCHAR`;
  // Adding 0 turns -0 into 0.
  return String.raw`regexp_replace((${column} + 0)::VARCHAR, '\.0+$|(\.\d*[1-9])0+$', '\1')`;
}

const bytesOf = (batches: readonly RecordBatch[]): number =>
  batches.reduce((sum, { data }) => sum + data.byteLength, 0);
