import { recordBatchOf } from '@signaldb/flight';
import { type Batch, noRows, type StepContext, withoutBadRows } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import { isQueryFault, type Queries } from '../tables/query.ts';

interface QueryStep {
  readonly queries: Queries;
  readonly context: StepContext;
  /** Whether the query may read a column. The others aren't sent to the querier. Default: all are. */
  readonly isRead?: (column: string) => boolean;
}

/** Each batch costs the planning of a query, which may also scan another table. */
export const queriedBytesMax = 12 << 20;

/** Runs a query with a batch as the table `input`. Rows on which it fails go to the dead letters. */
export async function queryBatch(
  { queries, context, isRead = () => true }: QueryStep,
  { eventType, rows: all }: Batch,
  sqlOf: (rows: RecordBatch) => string,
  emit: (rows: RecordBatch) => Promise<void>,
): Promise<void> {
  let isValid: Promise<unknown> | undefined;
  const read = all.schema.fields.flatMap(({ name }, i) => (isRead(name) ? [i] : []));
  const selected = ({ schema, data, numRows }: RecordBatch) =>
    recordBatchOf(
      schema.selectAt(read),
      read.map((i) => data.children[i]!),
      numRows,
    );
  await withoutBadRows(all, {
    async work(part) {
      const input = read.length > 0 && read.length < part.numCols ? selected(part) : part;
      for await (const rows of queries.rowsIfComplete({ sql: sqlOf(input), inputs: { input } })) await emit(rows);
    },
    async reasonOf(error) {
      if (!isQueryFault(error)) return undefined;
      // If it fails without rows too, the query is wrong, and not a row.
      const input = noRows(all.schema);
      isValid ??= queries.all({ sql: sqlOf(input), inputs: { input } });
      await isValid;
      return error.details;
    },
    reject: (rows, reason) => context.reject({ eventType, rows }, reason),
  });
}
