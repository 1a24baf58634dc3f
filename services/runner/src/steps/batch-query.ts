import { type Batch, noRows, type StepContext, withoutBadRows } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import { isQueryFault, type Queries } from '../tables/query.ts';

/** Runs a query with a batch as the table `input`. Rows on which it fails go to the dead letters. */
export async function queryBatch(
  { queries, context }: { readonly queries: Queries; readonly context: StepContext },
  { eventType, rows: all }: Batch,
  sqlOf: (rows: RecordBatch) => string,
  emit: (rows: RecordBatch) => Promise<void>,
): Promise<void> {
  let isValid: Promise<unknown> | undefined;
  await withoutBadRows(all, {
    async work(input) {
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
