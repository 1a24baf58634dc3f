// Reads one leaf of some rows as levels and values, and rearranges them. The levels are copied, not interpreted, so null
// lists, empty lists and null elements stay what they are.
import { decodeHybrid } from '../decode/hybrid.ts';
import { PageReader } from '../decode/page-reader.ts';
import type { DataPage } from '../decode/pages.ts';
import { ScratchInts } from '../decode/scratch.ts';
import { nullChunk } from '../encode/column-chunk.ts';
import type { LeafValues } from '../encode/shred.ts';
import type { LeafColumn } from '../format/column-tree.ts';
import { ParquetError } from '../format/footer.ts';
import { Encoding } from '../format/format.ts';
import { type Piece, type Run, rowsOf, type StoredChunk } from './runs.ts';
import { type Entries, positionOf, ValuePool, withRoom } from './value-pool.ts';

const indices = new ScratchInts();

/** Holds one leaf at a time, and reuses its memory for the next one. */
export class LeafReader {
  readonly #pool = new ValuePool();
  readonly #copies = new ValuePool();
  #leaf!: LeafColumn;
  #last: { readonly run: Run; readonly values: LeafValues } | undefined;
  #definition = new Uint8Array(0);
  #repetition = new Uint8Array(0);
  /** The positions in the pool of the values that aren't null. */
  #positions = new Int32Array(0);
  #gathered = new Int32Array(0);
  #levels = 0;
  #values = 0;
  /** For each row and the end, its first level and its first value. Computed on demand. */
  #starts: { readonly levels: Int32Array; readonly values: Int32Array } | undefined;

  /**
   * Reads a leaf of a run. The result is valid until the next call. It is undefined if the column is null in all rows.
   * Throws ParquetError.
   */
  async read(leaf: LeafColumn, run: Run): Promise<LeafValues | undefined> {
    if (this.#last?.run === run && this.#leaf === leaf) return this.#last.values;
    const chunks = run.map(({ group }) => group.chunks.get(leaf.node.fieldId!));
    for (const [i, chunk] of chunks.entries()) if (chunk) chunk.isNull ??= await hasOnlyNulls(leaf, run[i]!, chunk);
    if (chunks.every((chunk) => !chunk || chunk.isNull)) return undefined;
    this.#leaf = leaf;
    this.#last = undefined;
    this.#levels = this.#values = 0;
    this.#starts = undefined;
    this.#pool.reset(leaf.node.leaf!.physical);
    this.#reserve(rowsOf(run));
    for (const [i, piece] of run.entries()) {
      const chunk = chunks[i];
      if (!chunk || chunk.isNull) this.#addNulls(piece.to - piece.from);
      else this.#addPiece(piece, chunk, await piece.group.file.read(chunk.start, chunk.end));
    }
    const count = this.#levels;
    const values = {
      column: this.#pool.column,
      count,
      ...(this.#values < count && { definition: this.#definition.subarray(0, count) }),
      ...(leaf.maxRepetition > 0 && { repetition: this.#repetition.subarray(0, count) }),
      positions: this.#positions.subarray(0, this.#values),
    };
    this.#last = { run, values };
    return values;
  }

  /** The levels and values of some of the rows that were read, in the given order. Valid until the next call. */
  gather(rows: Int32Array): LeafValues {
    const column = this.#pool.column;
    const all = this.#positions;
    const isInList = this.#leaf.maxRepetition > 0;
    if (!isInList && this.#values === this.#levels) {
      this.#gathered = withRoom(this.#gathered, rows.length);
      return { column, count: rows.length, positions: pick(all, rows, this.#gathered.subarray(0, rows.length)) };
    }
    this.#starts ??= this.#findStarts();
    if (!isInList) return this.#gatherNullable(rows, this.#starts.values);
    const { levels, values } = this.#starts;
    let count = 0;
    for (let i = 0; i < rows.length; i++) count += levels[rows[i]! + 1]! - levels[rows[i]!]!;
    const definition = new Uint8Array(count);
    const repetition = new Uint8Array(count);
    const positions = new Int32Array(count);
    let present = 0;
    for (let i = 0, to = 0; i < rows.length; i++) {
      const row = rows[i]!;
      for (let level = levels[row]!; level < levels[row + 1]!; level++, to++) {
        definition[to] = this.#definition[level]!;
        repetition[to] = this.#repetition[level]!;
      }
      for (let value = values[row]!; value < values[row + 1]!; value++) positions[present++] = all[value]!;
    }
    return {
      column,
      count,
      ...(present < count && { definition }),
      repetition,
      positions: positions.subarray(0, present),
    };
  }

  /** Like `gather`, for numbers. The column has only their values, in their order. */
  gatherNumbers(rows: Int32Array): LeafValues {
    const values = this.gather(rows);
    const column = this.#pool.copyOf(values.positions, this.#copies);
    countFrom(0, values.positions);
    return { ...values, column };
  }

  #gatherNullable(rows: Int32Array, values: Int32Array): LeafValues {
    const { maxDefinition } = this.#leaf;
    const levels = this.#definition;
    const all = this.#positions;
    const definition = new Uint8Array(rows.length);
    this.#gathered = withRoom(this.#gathered, rows.length);
    const positions = this.#gathered;
    let present = 0;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      definition[i] = levels[row]!;
      if (levels[row] === maxDefinition) positions[present++] = all[values[row]!]!;
    }
    return {
      column: this.#pool.column,
      count: rows.length,
      ...(present < rows.length && { definition }),
      positions: positions.subarray(0, present),
    };
  }

  #findStarts(): { levels: Int32Array; values: Int32Array } {
    const { maxDefinition, maxRepetition } = this.#leaf;
    const levels = new Int32Array(this.#levels + 1);
    const values = new Int32Array(this.#levels + 1);
    let row = 0;
    for (let level = 0, value = 0; level < this.#levels; level++) {
      if (maxRepetition === 0 || this.#repetition[level] === 0) {
        levels[row] = level;
        values[row++] = value;
      }
      if (this.#definition[level] === maxDefinition) value++;
    }
    levels[row] = this.#levels;
    values[row] = this.#values;
    return { levels, values };
  }

  #reserve(levels: number): void {
    this.#definition = withRoom(this.#definition, this.#levels + levels);
    this.#repetition = withRoom(this.#repetition, this.#levels + levels);
    this.#positions = withRoom(this.#positions, this.#values + levels);
  }

  #addNulls(rows: number): void {
    this.#reserve(rows);
    this.#definition.fill(0, this.#levels, this.#levels + rows);
    this.#repetition.fill(0, this.#levels, this.#levels + rows);
    this.#levels += rows;
  }

  #addPiece({ group, from, to }: Piece, chunk: StoredChunk, bytes: Uint8Array): void {
    const leaf = this.#leaf;
    const pages = new PageReader(leaf, {
      codec: chunk.codec,
      bytes: [bytes],
      rows: group.rows,
      locations: chunk.pages,
    });
    const entries = this.#pool.entriesOf(pages);
    // Without an offset index, a list may continue in the next page.
    const mayContinue = leaf.maxRepetition > 0 && chunk.pages === undefined;
    const firstPage = pages.pageOf(from);
    let row = pages.firstRow(firstPage);
    for (let i = firstPage; i < pages.count && (row < to || mayContinue); i++) {
      const page = pages.open(i, 'scratch');
      const { first, last, rows } = levelsOfRows(page, from - row, to - row);
      this.#addPage(page, first, last, entries);
      row += rows;
    }
    if (row < to || row > group.rows) throw new ParquetError(`the column ${leaf.path[0]} has a wrong number of rows`);
  }

  /** Adds the levels from `first` to `last` of a page, with their values. */
  #addPage(page: DataPage, first: number, last: number, entries: Entries): void {
    const { definition, repetition, bytes } = page;
    const { maxDefinition } = this.#leaf;
    this.#reserve(last - first);
    if (definition) this.#definition.set(definition.subarray(first, last), this.#levels);
    else this.#definition.fill(maxDefinition, this.#levels, this.#levels + last - first);
    if (repetition) this.#repetition.set(repetition.subarray(first, last), this.#levels);
    this.#levels += last - first;
    const firstValue = countValues(definition, maxDefinition, 0, first);
    const endValue = firstValue + countValues(definition, maxDefinition, first, last);
    if (firstValue === endValue) return;
    const positions = this.#positions;
    const to = this.#values;
    this.#values += endValue - firstValue;
    if (page.encoding === Encoding.PLAIN) {
      countFrom(this.#pool.addRange(bytes, firstValue, endValue), positions.subarray(to, this.#values));
      return;
    }
    if (page.encoding !== Encoding.RLE_DICTIONARY) throw new ParquetError('a page has an unknown encoding');
    const out = positions.subarray(to, this.#values);
    if (entries.positions.length === 1) {
      out.fill(positionOf(entries, 0));
      return;
    }
    const end = bytes.bytes.length;
    const own = indices.take(endValue);
    decodeHybrid(bytes, end, bytes.bytes[bytes.skip(1, end)]!, own);
    lookUp(entries, own.subarray(firstValue), out);
  }
}

function countFrom(first: number, out: Int32Array): void {
  for (let i = 0; i < out.length; i++) out[i] = first + i;
}

function pick(all: Int32Array, rows: Int32Array, out: Int32Array): Int32Array {
  for (let i = 0; i < rows.length; i++) out[i] = all[rows[i]!]!;
  return out;
}

/** Writes the positions of entries in the pool. Most entries equal the one before. */
function lookUp(entries: Entries, own: Int32Array, out: Int32Array): void {
  for (let i = 0, entry = -1, position = 0; i < own.length; i++) {
    if (own[i] !== entry) {
      entry = own[i]!;
      position = positionOf(entries, entry);
    }
    out[i] = position;
  }
}

/** The levels of the rows from `from` to `to`, which count from the first row that begins in the page. */
function levelsOfRows({ repetition, count }: DataPage, from: number, to: number) {
  const within = (level: number) => Math.max(0, Math.min(count, level));
  if (!repetition) return { first: within(from), last: within(to), rows: count };
  let first = from < 0 ? 0 : count;
  let last = to < 0 ? 0 : count;
  let rows = 0;
  for (let level = 0; level < count; level++) {
    if (repetition[level] !== 0) continue;
    if (rows === from) first = level;
    if (rows === to) last = level;
    rows++;
  }
  return { first, last, rows };
}

function countValues(definition: Int32Array | undefined, maxDefinition: number, from: number, to: number): number {
  let count = to - from;
  if (definition) for (let level = from; level < to; level++) count += (definition[level]! - maxDefinition) >> 31;
  return count;
}

async function hasOnlyNulls(leaf: LeafColumn, { group }: Piece, chunk: StoredChunk): Promise<boolean> {
  const bytes = await group.file.read(chunk.start, chunk.end);
  if (Buffer.concat(nullChunk(leaf, group.rows).parts).equals(bytes)) return true;
  const pages = new PageReader(leaf, { codec: chunk.codec, bytes: [bytes], rows: group.rows });
  if (pages.dictionary) return false;
  for (let page = 0; page < pages.count; page++) {
    const { definition } = pages.open(page, 'scratch');
    if (!definition || !areZero(definition)) return false;
  }
  return true;
}

function areZero(levels: Int32Array): boolean {
  const { buffer, byteOffset, byteLength } = levels;
  const bytes = Buffer.from(buffer, byteOffset, byteLength);
  // All bytes are equal if each equals the next one.
  return levels[0] === 0 && bytes.compare(bytes, 1, byteLength, 0, byteLength - 1) === 0;
}
