import { recordBatchOf } from '@signaldb/flight';
import { type RecordBatch, type Schema, vectorFromArray } from 'apache-arrow';

/** The values of a row, in the order of the schema's fields. `undefined` is null. */
export type Row = readonly unknown[];

export function batchOf(schema: Schema, rows: readonly Row[]): RecordBatch {
  const column = (i: number) => rows.map((row) => row[i] ?? null);
  const data = schema.fields.map((field, i) => vectorFromArray(column(i), field.type).data[0]!);
  return recordBatchOf(schema, data, rows.length);
}
