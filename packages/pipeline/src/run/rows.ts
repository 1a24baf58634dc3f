import { recordBatchOf } from '@signaldb/flight';
import type { JsonRows } from '@signaldb/protocol';
import { fingerprint } from '@signaldb/schema';
import { DataType, type Field, makeData, type RecordBatch, type Schema, util, Vector } from 'apache-arrow';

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

const fingerprints = new WeakMap<Schema, string>();

/** Whether two schemas have the same columns. It is fast for schemas that it has seen. */
export const isSameSchema = (a: Schema, b: Schema): boolean => a === b || fingerprintOf(a) === fingerprintOf(b);

function fingerprintOf(schema: Schema): string {
  const known = fingerprints.get(schema) ?? fingerprint(schema);
  fingerprints.set(schema, known);
  return known;
}

/** Rows for people to read. Integers that a number can't hold and decimals become texts, and bytes hexadecimal. */
export function jsonRows({ schema, data, numRows }: RecordBatch): JsonRows {
  const columns = data.children.map((column) => new Vector([column]));
  return Array.from({ length: numRows }, (_, row) =>
    Object.fromEntries(schema.fields.map(({ name, type }, i) => [name, jsonOf(columns[i]!, row, type)])),
  );
}

function jsonOf(column: Vector, row: number, type: DataType): unknown {
  if (!column.isValid(row)) return null;
  if (DataType.isTimestamp(type)) {
    const ms = (column.data[0]!.values[row] * 1000n) / 1000n ** BigInt(type.unit);
    return new Date(Number(ms)).toJSON();
  }
  if (DataType.isStruct(type))
    return Object.fromEntries(
      type.children.map((child, i) => [child.name, jsonOf(column.getChildAt(i)!, row, child.type)]),
    );
  if (DataType.isMap(type) || DataType.isList(type)) {
    const { valueOffsets, children } = column.data[0]!;
    const [from, to] = [valueOffsets[row], valueOffsets[row + 1]];
    const items = new Vector([children[0]!]);
    return Array.from({ length: to - from }, (_, i) => jsonOf(items, from + i, items.type));
  }
  const value = column.get(row);
  if (DataType.isDate(type)) return new Date(value).toJSON()?.slice(0, 10) ?? null;
  if (DataType.isDecimal(type)) return decimalText(util.bigNumToString(util.BN.new(value, true)), type.scale);
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return typeof value === 'object' || (typeof value === 'number' && !Number.isFinite(value)) ? String(value) : value;
}

function decimalText(unscaled: string, scale: number): string {
  if (scale <= 0) return unscaled;
  const digits = unscaled.replace('-', '').padStart(scale + 1, '0');
  return `${unscaled.startsWith('-') ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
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
