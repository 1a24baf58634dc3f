import type { RecordBatch, Vector } from 'apache-arrow';
import type { Columns, RowGroup } from '../column.ts';
import { joinRows } from '../record-batch.ts';

/** All rows of some columns as a batch. */
export function toRecordBatch(columns: Columns, length: number): RecordBatch {
  const rows = Uint32Array.from({ length }, (_, row) => row);
  for (const steps = joinRows([{ columns, rows, places: rows }]); ;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/** All rows of a row group as plain objects with the columns `names`. */
export async function plainRows(group: RowGroup, names: readonly string[]): Promise<unknown[][]> {
  const columns = await group.read([...group.leaves.keys()]);
  const batch = toRecordBatch(columns, group.rows);
  const vectors = names.map((name) => batch.getChild(name));
  return Array.from({ length: group.rows }, (_, row) => vectors.map((vector) => plain(vector?.get(row))));
}

/**
 * Removes distinctions that columns don't preserve: lists and structs without any value become null, and numbers become
 * text, because integers of all widths are equal.
 */
export function plain(value: unknown): unknown {
  if (typeof value === 'bigint' || typeof value === 'number') return String(value);
  if (value === null || value === undefined || typeof value !== 'object') return value ?? null;
  if (Array.isArray(value) || isVector(value)) {
    const elements = Array.from(value as Iterable<unknown>, plain);
    return elements.every((element) => element === null) ? null : elements;
  }
  const members = Object.entries('toJSON' in value ? (value as { toJSON(): object }).toJSON() : value)
    .map(([name, member]) => [name, plain(member)] as const)
    .filter(([, member]) => member !== null);
  return members.length === 0 ? null : Object.fromEntries(members);
}

const isVector = (value: object): value is Vector =>
  'numChildren' in value || (Symbol.iterator in value && 'get' in value);
