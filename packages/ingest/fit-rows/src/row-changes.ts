// Batches for primary-key tables: which rows replace others, and which delete them.
import { recordBatchOf } from '@signaldb/flight';
import { versionColumns } from '@signaldb/tables';
import { Bool, type Data, DataType, Field, makeData, type RecordBatch, Schema, Vector } from 'apache-arrow';
import { MisfitError } from './misfit-error.ts';

/** The column that says what each row does. */
export const changeColumn = '_op';

/** The values that tools for change data capture write, such as Debezium and Flink. */
const deletes: ReadonlySet<string> = new Set(['d', '-d', '-u', 'delete']);
const upserts: ReadonlySet<string> = new Set(['c', 'r', 'u', 'i', '+i', '+u', 'insert', 'update', 'upsert']);

/** The rows of a batch, without the column `_op`. */
export interface RowChanges {
  readonly batch: RecordBatch;
  /** A byte for each row, which is 1 if the row deletes its key. Undefined if none does. */
  readonly deleted: Uint8Array | undefined;
}

/** Removes the column `_op` from a batch. @throws MisfitError that names the row and the value */
export function readChanges(batch: RecordBatch): RowChanges {
  const place = batch.schema.fields.findIndex(({ name }) => name === changeColumn);
  if (place < 0) return { batch, deleted: undefined };
  const isOther = (_: unknown, i: number) => i !== place;
  const rows = recordBatchOf(
    new Schema(batch.schema.fields.filter(isOther)),
    batch.data.children.filter(isOther),
    batch.numRows,
  );
  return { batch: rows, deleted: deletedRows(batch.data.children[place]!, batch.numRows) };
}

function deletedRows(data: Data, rows: number): Uint8Array | undefined {
  const { type } = data;
  const isText = DataType.isUtf8(type) || DataType.isLargeUtf8(type);
  const isCodedText = DataType.isDictionary(type) && DataType.isUtf8(type.dictionary);
  if (!isText && !isCodedText && !DataType.isNull(type))
    throw new MisfitError(`column "${changeColumn}" is ${type}: it has to be text`);
  const values = new Vector([data]);
  const deleted = new Uint8Array(rows);
  let count = 0;
  for (let row = 0; row < rows; row++) {
    const value = values.get(row) as string | null;
    if (value === null) continue;
    const change = value.toLowerCase();
    if (deletes.has(change)) count += deleted[row] = 1;
    else if (!upserts.has(change)) throw unknownChange(value, row);
  }
  return count > 0 ? deleted : undefined;
}

const unknownChange = (value: string, row: number): MisfitError =>
  new MisfitError(
    `column "${changeColumn}" has ${JSON.stringify(value.slice(0, 100))} in row ${row + 1}; write "u" to insert or replace the row, "d" to delete it`,
  );

const deletedField = new Field(versionColumns.deleted, new Bool(), false);

/** Adds the column by which writers and files recognize rows that delete their key. */
export function withDeleted(batch: RecordBatch, deleted: Uint8Array | undefined): RecordBatch {
  const bits = new Uint8Array((batch.numRows + 7) >> 3);
  deleted?.forEach((isDeleted, row) => {
    bits[row >> 3]! |= isDeleted << (row & 7);
  });
  const column = makeData({ type: new Bool(), length: batch.numRows, nullCount: 0, data: bits });
  return recordBatchOf(
    new Schema([...batch.schema.fields, deletedField]),
    [...batch.data.children, column],
    batch.numRows,
  );
}
