// Decodes data pages without expanding their run lengths. In a file that is sorted by series, a label changes once for
// each series, so the work doesn't depend on the number of rows.
import { ParquetError } from '../format/footer.ts';
import { Encoding, type PageHeader } from '../format/format.ts';
import { maskOf, unpack } from './hybrid.ts';
import type { PageBytes } from './page-bytes.ts';
import { countOf, type EncodedLevels, type LeafLevels, type PlacedPage, splitPage } from './pages.ts';
import { ScratchInts } from './scratch.ts';

/** The value of a stretch of nulls. */
export const nullValue = -1;

/** A stretch is consecutive rows with the same value. Stretch `i` has `values[i]`, and ends before the row `ends[i]`. */
export class Stretches {
  values = new Int32Array(256);
  ends = new Int32Array(256);
  count = 0;
  rows = 0;

  clear(): this {
    this.count = this.rows = 0;
    return this;
  }

  add(value: number, rows: number): void {
    if (this.count === 0 || this.values[this.count - 1] !== value) {
      if (this.count === this.values.length) this.#grow();
      this.values[this.count++] = value;
    }
    this.rows += rows;
    this.ends[this.count - 1] = this.rows;
  }

  /** Adds a row for each value. */
  addEach(values: ArrayLike<number>): void {
    for (let from = 0, to = 1; from < values.length; from = to++) {
      const value = values[from]!;
      while (to < values.length && values[to] === value) to++;
      this.add(value, to - from);
    }
  }

  #grow(): void {
    const { values, ends } = this;
    this.values = new Int32Array(2 * values.length);
    this.ends = new Int32Array(2 * ends.length);
    this.values.set(values);
    this.ends.set(ends);
  }
}

const unpacked = new ScratchInts();

/** Like `decodeHybrid`. */
function decodeHybridStretches(page: PageBytes, end: number, width: number, count: number, out: Stretches): void {
  if (width > 31) throw new ParquetError(`levels or dictionary indices of ${width} bits are not supported`);
  if (width === 0) out.add(0, count);
  while (out.rows < count) {
    const header = page.varint(end);
    const length = Math.floor(header / 2);
    if (header % 2 === 1) {
      const values = unpacked.take(Math.min(length * 8, count - out.rows));
      const start = page.skip(Math.ceil((values.length * width) / 8), end);
      unpack(page, start, width, values, 0, values.length, 0);
      out.addEach(values);
    } else {
      const value = page.view.getInt32(page.skip((width + 7) >> 3, end), true) & maskOf(width);
      if (length > 0) out.add(value, Math.min(length, count - out.rows));
    }
  }
}

/** Whether a data page of a flat leaf has a form that `decodeStretches` reads, with indices into the dictionary. */
export const hasCodedStretches = ({ data_page_header: own }: PageHeader): boolean =>
  own?.encoding === Encoding.RLE_DICTIONARY && own.definition_level_encoding === Encoding.RLE;

/** Valid until the next page is opened. */
export interface PageStretches {
  /** Their values are indices into the dictionary, or with `plain` the numbers of the page's own values. */
  readonly stretches: Stretches;
  /** The values of a page in the encoding PLAIN. */
  readonly plain?: { readonly bytes: PageBytes; readonly count: number };
}

const [levels, indices, combined] = [new Stretches(), new Stretches(), new Stretches()];

/** Decodes a data page of version 1 of a flat leaf. Throws ParquetError. */
export function decodeStretches(page: PlacedPage, codec: number, leaf: LeafLevels): PageStretches {
  const encoding = page.header.data_page_header?.encoding;
  if (encoding !== Encoding.PLAIN && encoding !== Encoding.RLE_DICTIONARY)
    throw new ParquetError('a page has an unknown encoding');
  const { definition, values: bytes, valuesStart } = splitPage(page, codec, leaf, 'scratch');
  const end = bytes.bytes.length;
  const count = decodeLevels(definition, countOf(page.header));
  bytes.at = valuesStart;
  indices.clear();
  if (encoding === Encoding.PLAIN) for (let value = 0; value < count; value++) indices.add(value, 1);
  else if (count > 0) decodeHybridStretches(bytes, end, bytes.bytes[bytes.skip(1, end)]!, count, indices);
  const stretches = count === levels.rows ? indices : withNulls();
  return encoding === Encoding.PLAIN ? { stretches, plain: { bytes, count } } : { stretches };
}

/** Fills `levels`. Returns the number of values. */
function decodeLevels(definition: EncodedLevels | undefined, rows: number): number {
  levels.clear();
  if (definition) {
    definition.bytes.at = definition.start;
    decodeHybridStretches(definition.bytes, definition.end, 1, rows, levels);
  } else levels.add(1, rows);
  let count = 0;
  for (let i = 0, from = 0; i < levels.count; from = levels.ends[i++]!)
    count += levels.values[i]! * (levels.ends[i]! - from);
  return count;
}

function withNulls(): Stretches {
  combined.clear();
  for (let level = 0, index = 0, used = 0; level < levels.count; level++) {
    const end = levels.ends[level]!;
    if (levels.values[level] === 0) combined.add(nullValue, end - combined.rows);
    while (combined.rows < end) {
      const rows = Math.min(end - combined.rows, indices.ends[index]! - used);
      combined.add(indices.values[index]!, rows);
      used += rows;
      if (used === indices.ends[index]) index++;
    }
  }
  return combined;
}
