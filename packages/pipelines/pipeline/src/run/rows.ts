import { recordBatchOf } from '@signaldb/flight';
import { type JsonRows, jsonOfColumn } from '@signaldb/protocol';
import { fingerprint } from '@signaldb/schema';
import { Field, makeData, type RecordBatch, Schema, Utf8 } from 'apache-arrow';

/** Some rows of a batch, which share its memory. */
export function sliceRows(rows: RecordBatch, first: number, count: number): RecordBatch {
  const length = Math.min(count, rows.numRows - first);
  if (length === rows.numRows) return rows;
  return recordBatchOf(
    rows.schema,
    rows.data.children.map((column) => column.slice(first, length)),
    length,
  );
}

/** A batch with columns but without rows. */
export function noRows(schema: Schema): RecordBatch {
  const empty = ({ type }: Field): ReturnType<typeof makeData> => {
    const children = (type.children ?? []).map(empty);
    const valueOffsets = /^Large/.test(String(type)) ? new BigInt64Array(1) : new Int32Array(1);
    return makeData({ type, length: 0, nullCount: 0, valueOffsets, children, child: children[0] } as never);
  };
  return recordBatchOf(schema, schema.fields.map(empty), 0);
}

/** A batch of string columns, given by name. Undefined is null. */
export function stringRows(columns: readonly (readonly [string, readonly (string | undefined)[]])[]): RecordBatch {
  const length = columns[0]?.[1].length ?? 0;
  const type = new Utf8();
  const children = columns.map(([, values]) => {
    const joined = values.join('');
    const isAscii = Buffer.byteLength(joined) === joined.length;
    const data = isAscii ? Buffer.from(joined) : Buffer.from(values.map((value) => value?.toWellFormed()).join(''));
    const valueOffsets = new Int32Array(length + 1);
    const nullBitmap = new Uint8Array((length + 7) >> 3);
    let nullCount = 0;
    values.forEach((value, row) => {
      if (value === undefined) nullCount++;
      else nullBitmap[row >> 3]! |= 1 << (row & 7);
      valueOffsets[row + 1] = valueOffsets[row]! + (isAscii ? (value?.length ?? 0) : Buffer.byteLength(value ?? ''));
    });
    return makeData({ type, length, nullCount, nullBitmap, valueOffsets, data });
  });
  return recordBatchOf(new Schema(columns.map(([name]) => new Field(name, type, true))), children, length);
}

const fingerprints = new WeakMap<Schema, string>();

/** Whether two schemas have the same columns. It is fast for schemas that it has seen. */
export const isSameSchema = (a: Schema, b: Schema): boolean => a === b || fingerprintOf(a) === fingerprintOf(b);

function fingerprintOf(schema: Schema): string {
  const known = fingerprints.get(schema) ?? fingerprint(schema);
  fingerprints.set(schema, known);
  return known;
}

/** Each row as the text of a JSON object, in the forms of the HTTP API of SQL. */
export function jsonTexts({ schema, data, numRows }: RecordBatch, { hasNulls = true } = {}): string[] {
  const columns = schema.fields.map((field, i) => ({
    key: JSON.stringify(field.name),
    jsonOf: jsonOfColumn(data.children[i]!, field),
  }));
  return Array.from({ length: numRows }, (_, row) => {
    const members = columns.flatMap(({ key, jsonOf }) => {
      const json = jsonOf(row);
      return hasNulls || json !== 'null' ? `${key}:${json}` : [];
    });
    return `{${members.join()}}`;
  });
}

/** Rows for people to read. A number that JavaScript would round becomes a text. */
export const jsonRows = (rows: RecordBatch): JsonRows => jsonTexts(rows).map((text) => JSON.parse(text, unrounded));

function unrounded(_key: string, value: unknown, { source = '' }: { readonly source?: string } = {}): unknown {
  if (typeof value !== 'number' || String(value) === source) return value;
  return source.replace(/^[-0.]+|\.|0+$/g, '').length > 15 ? source : value;
}

/**
 * Does work on rows. If it fails because of some of them, it is repeated on halves until these rows are found, and they
 * are rejected. `work` must leave nothing behind when it fails.
 * @param reasonOf returns undefined for an error that isn't caused by rows
 */
export async function withoutBadRows(
  rows: RecordBatch,
  handlers: {
    readonly work: (rows: RecordBatch) => Promise<void>;
    readonly reasonOf: (error: unknown) => Promise<string | undefined>;
    readonly reject: (row: RecordBatch, reason: string) => Promise<void>;
  },
): Promise<void> {
  try {
    return await handlers.work(rows);
  } catch (error) {
    const reason = await handlers.reasonOf(error);
    if (reason === undefined) throw error;
    if (rows.numRows <= 1) return handlers.reject(rows, reason);
  }
  const half = rows.numRows >> 1;
  await withoutBadRows(sliceRows(rows, 0, half), handlers);
  await withoutBadRows(sliceRows(rows, half, rows.numRows), handlers);
}
