// Divides a column chunk into data pages. All columns are divided at the same rows, so that some rows can be read
// without the others.
import type { LeafValues } from './shred.ts';

/** The number of rows in a data page. */
const pageRowsDefault = 4096;
/** The approximate limit of a data page before compression. */
const pageBytesMax = 1 << 20;
/**
 * Smaller chunks (before compression) aren't divided. Reading them as a whole costs little more, and most columns of
 * spans are that small. Dividing all of them would take 5 % of the CPU time of ingest.
 */
const dividedBytesMin = 16 << 10;

/** A range of levels, and the corresponding range of values that aren't null. */
export interface PagePart {
  readonly from: number;
  readonly to: number;
  readonly firstValue: number;
  readonly endValue: number;
  readonly firstRow: number;
}

/** Columns that are null in the same rows share their definition levels and therefore their parts. */
const knownParts = new WeakMap<Uint8Array, { readonly rowsMax: number; readonly parts: readonly PagePart[] }>();

/** The data pages for values that take about `bytes` before compression. */
export function pageParts(
  values: LeafValues,
  rows: number,
  bytes: number,
  maxDefinition: number,
  pageRows = pageRowsDefault,
): readonly PagePart[] {
  let rowsMax = pageRows;
  while (rowsMax > 1 && (bytes / rows) * rowsMax > pageBytesMax) rowsMax /= 2;
  const { count, positions, definition } = values;
  if (rows <= rowsMax || bytes < dividedBytesMin)
    return [{ from: 0, to: count, firstValue: 0, endValue: positions.length, firstRow: 0 }];
  const known = definition && knownParts.get(definition);
  if (known?.rowsMax === rowsMax) return known.parts;
  const parts = divide(values, rows, rowsMax, maxDefinition);
  if (definition) knownParts.set(definition, { rowsMax, parts });
  return parts;
}

function divide(
  { count, definition, repetition }: LeafValues,
  rows: number,
  rowsMax: number,
  maxDefinition: number,
): PagePart[] {
  const parts: PagePart[] = [];
  let from = 0;
  let value = 0;
  for (let row = 0; row < rows; row += rowsMax) {
    const to = repetition ? endOfRows(repetition, from, rowsMax) : Math.min(count, from + rowsMax);
    let present = to - from;
    if (definition) for (let i = from; i < to; i++) present += (definition[i]! - maxDefinition) >> 31; // -1 for a null
    parts.push({ from, to, firstValue: value, endValue: value + present, firstRow: row });
    value += present;
    from = to;
  }
  return parts;
}

/** The end of the `rows` rows that begin at `from`. */
function endOfRows(repetition: Uint8Array, from: number, rows: number): number {
  let at = from;
  for (let row = 0; at < repetition.length; at++) if (repetition[at] === 0 && row++ === rows) return at;
  return at;
}
