import { hash } from 'node:crypto';
import type { RowGroup } from '@signaldb/columns';
import { count, type Mask, noRows, rowsIn } from '@signaldb/query-kit';
import type { Spans } from '../spans/spans.ts';

/** Queries that are longer than this are always evaluated. */
const keyLengthMax = 4096;
/** The memory of a selection in the cache besides its rows and the query: objects, and the key of the row group. */
const entryBytes = 512;

/** A short text that is equal for parts of queries with the same meaning. Undefined for very long ones. */
export function keyOfQuery(part: object | undefined): string | undefined {
  const key = JSON.stringify(part ?? {}, (name, value) => {
    if (name === 'at') return undefined; // the position in the text
    if (typeof value === 'bigint') return `${value}n`;
    return typeof value === 'number' ? `${Object.is(value, -0) ? '-' : ''}${value}` : value;
  });
  return key.length > keyLengthMax ? undefined : hash('sha256', key, 'base64');
}

const nameOf = (key: string): string => `selected by ${key}`;

/** Whether it is known, without reading the row group, that a query selects no span in it. */
export function selectsNothing(rows: RowGroup, key: string | undefined): boolean {
  const kept = key === undefined ? undefined : rows.known<Uint8Array | Uint32Array>(nameOf(key));
  return kept?.value instanceof Uint32Array && kept.value.length === 0;
}

/**
 * Spans of a row group that a query selects. They are kept in the column cache, because dashboards ask the same again
 * and again, and row groups never change. The mask belongs to the caller.
 */
export function keptSelection(spans: Spans, key: string | undefined, select: () => Mask): Mask {
  if (key === undefined) return select();
  let selected: Mask | undefined;
  const kept = spans.derived(nameOf(key), () => {
    const mask = select();
    selected = mask;
    // Few rows are kept by their numbers, which take 4 bytes each.
    const value = count(mask) * 4 < mask.length ? rowsIn(mask) : mask;
    return { value, bytes: value.byteLength + 2 * key.length + entryBytes };
  });
  if (kept instanceof Uint8Array) return kept.slice();
  if (selected) return selected;
  const mask = noRows(spans.rows);
  for (let i = 0; i < kept.length; i++) mask[kept[i]!] = 1;
  return mask;
}
