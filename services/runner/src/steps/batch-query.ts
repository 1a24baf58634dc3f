import { type Batch, noRows, type StepContext, withoutBadRows } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import { isQueryFault, type Queries } from '../tables/query.ts';

/** A result waits until its query has succeeded, up to this size. */
const heldBytesMax = 16 << 20;

/** Runs a query with a batch as the table `input`. Rows on which it fails go to the dead letters. */
export async function queryBatch(
  { queries, context }: { readonly queries: Queries; readonly context: StepContext },
  { eventType, rows: all }: Batch,
  sqlOf: (rows: RecordBatch) => string,
  emit: (rows: RecordBatch) => Promise<void>,
): Promise<void> {
  let isPartlyEmitted = false;
  let isValid: Promise<unknown> | undefined;
  await withoutBadRows(all, {
    async work(input) {
      const held: RecordBatch[] = [];
      let bytes = 0;
      for await (const rows of queries.rows({ sql: sqlOf(input), inputs: { input } })) {
        held.push(rows);
        bytes += rows.data.byteLength;
        isPartlyEmitted = bytes > heldBytesMax;
        if (isPartlyEmitted) for (const result of held.splice(0)) await emit(result);
      }
      for (const result of held) await emit(result);
      isPartlyEmitted = false;
    },
    async reasonOf(error) {
      if (!isQueryFault(error)) return undefined;
      if (isPartlyEmitted)
        throw new Error(`${error.details}. The result was too large to look for the row: lower arrow.batch_size`);
      // If it fails without rows too, the query is wrong, and not a row.
      const input = noRows(all.schema);
      isValid ??= queries.all({ sql: sqlOf(input), inputs: { input } });
      await isValid;
      return error.details;
    },
    reject: (rows, reason) => context.reject({ eventType, rows }, reason),
  });
}
