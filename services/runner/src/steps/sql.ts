import { tokensOf } from '@signaldb/duckdb/syntax';
import { noRows, PermanentError, type ProcessorType } from '@signaldb/pipeline';
import { DataType, type RecordBatch } from 'apache-arrow';
import { z } from 'zod';
import type { RunnerHost } from '../host.ts';
import { OpeningQueries, Queries } from '../tables/query.ts';
import { queriedBytesMax, queryBatch } from './batch-query.ts';

const config = z.strictObject({
  query: z.string().min(1),
  bounds: z.string().min(1).optional(),
});

export const sqlProcessor: ProcessorType<z.output<typeof config>, RunnerHost> = {
  role: 'processor',
  name: 'sql',
  description: 'a query on each batch, which is the table "input"; it may look rows up in other tables',
  config,
  batchBytesMax: queriedBytesMax,
  async open({ config: { query, bounds } }, context, host) {
    const queries = new Queries(host, context);
    const sqlOf = (rows: RecordBatch) => (bounds === undefined ? query : withBounds(query, rows, bounds));
    return {
      process: (batch, emit) =>
        queryBatch({ queries, context }, batch, sqlOf, (rows) => emit({ eventType: batch.eventType, rows })),
      async describe(schema) {
        const input = noRows(schema);
        return (await new OpeningQueries(host, context).all({ sql: sqlOf(input), inputs: { input } })).schema;
      },
    };
  },
};

/** Writes a column's least and greatest value for `$min` and `$max`. Only constants let a look-up skip files. */
export function withBounds(query: string, { schema, data, numRows }: RecordBatch, name: string): string {
  const column = data.children[schema.fields.findIndex((field) => field.name === name)];
  if (!column || !DataType.isInt(column.type))
    throw new PermanentError(
      `config.bounds has to name an integer column of the input, such as start_time, not "${name}"`,
    );
  let [min, max]: (bigint | number | undefined)[] = [];
  for (let row = 0; row < numRows; row++) {
    if (!column.getValid(row)) continue;
    const value = column.values[row]!;
    if (min === undefined || value < min) min = value;
    if (max === undefined || value > max) max = value;
  }
  const values: Record<string, unknown> = { $min: min ?? 0, $max: max ?? 0 };
  const parameters = [...tokensOf(query)].filter(({ text }) => Object.hasOwn(values, text));
  return parameters.reduceRight(
    (sql, { start, end, text }) => `${sql.slice(0, start)}(${values[text]}::BIGINT)${sql.slice(end)}`,
    query,
  );
}
