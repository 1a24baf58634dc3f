import { Readable } from 'node:stream';
import { textAt } from '@signaldb/flight';
import type { SandboxResult } from '@signaldb/sql-sandbox';
import { DataType, type RecordBatch, type Vector } from 'apache-arrow';

/** The rows of batches. Each row is a function that returns the value of a column. Only for small results. */
export function* rowsOf(batches: readonly RecordBatch[]): Generator<(column: string) => unknown> {
  for (const batch of batches) {
    const columns = new Map(batch.schema.fields.map((field, i) => [field.name, batch.getChildAt(i)]));
    for (let row = 0; row < batch.numRows; row++) yield (column) => valueAt(columns.get(column), row);
  }
}

function valueAt(column: Vector | null | undefined, row: number): unknown {
  if (!column) return null;
  return DataType.isUtf8(column.type) ? textAt(column, row) : column.get(row);
}

/** The same for the result of a query in a tenant's process. */
export const rowsOfResult = async ({ batches }: SandboxResult) => [...rowsOf(await Readable.from(batches).toArray())];
