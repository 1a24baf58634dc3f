import { recordBatchOf } from '@signaldb/flight';
import { type RecordBatch, type Schema, vectorFromArray } from 'apache-arrow';

/** Creates a batch from one list of values per column. */
export function batchOf(schema: Schema, columns: readonly (readonly unknown[])[], rows: number): RecordBatch {
  const data = schema.fields.map((field, i) => vectorFromArray(columns[i] as unknown[], field.type).data[0]!);
  return recordBatchOf(schema, data, rows);
}
