// Reads one flat leaf of some rows as stretches of equal values, and rearranges them. Nothing is done for each row.
import { PageReader } from '../decode/page-reader.ts';
import { nullValue, Stretches } from '../decode/stretches.ts';
import { buildDictionary, releaseDictionary } from '../encode/dictionary.ts';
import type { PackedColumn } from '../encode/pack.ts';
import type { LeafColumn } from '../format/column-tree.ts';
import type { Piece, Run, StoredChunk } from './runs.ts';
import { positionOf, ValuePool } from './value-pool.ts';

/** Stretch `i` ends before the row `ends[i]`, and has the value `values[i]`. */
export interface RowStretches {
  readonly values: Int32Array;
  readonly ends: Int32Array;
}

/** A leaf of some rows. The values of its stretches are positions in `column`, which has each value once. */
export interface LeafStretches extends RowStretches {
  readonly column: PackedColumn;
}

export class StretchReader {
  readonly #pool = new ValuePool();
  readonly #stretches = new Stretches();

  /** Reads a flat leaf that isn't boolean. Returns undefined if it is null in all rows. Throws ParquetError. */
  async read(leaf: LeafColumn, run: Run): Promise<LeafStretches | undefined> {
    const { physical } = leaf.node.leaf!;
    const stretches = this.#stretches.clear();
    this.#pool.reset(physical);
    for (const piece of run) {
      const chunk = piece.group.chunks.get(leaf.node.fieldId!);
      if (!chunk || chunk.isNull) stretches.add(nullValue, piece.to - piece.from);
      else this.#addPiece(leaf, piece, chunk, await piece.group.file.read(chunk.start, chunk.end));
    }
    if (this.#pool.column.length === 0) return undefined;
    const dictionary = buildDictionary(this.#pool.column, physical, true)!;
    const { ids } = dictionary;
    const { values, ends, count } = stretches;
    // In place. Neighbours that had equal values from different pages become one stretch.
    stretches.clear();
    for (let i = 0; i < count; i++)
      stretches.add(values[i] === nullValue ? nullValue : ids[values[i]!]!, ends[i]! - stretches.rows);
    const column = this.#pool.copyOf(dictionary.rows.subarray(0, dictionary.count));
    releaseDictionary(dictionary);
    return { column, values: values.slice(0, stretches.count), ends: ends.slice(0, stretches.count) };
  }

  #addPiece(leaf: LeafColumn, { group, from, to }: Piece, chunk: StoredChunk, bytes: Uint8Array): void {
    const pages = new PageReader(leaf, { codec: chunk.codec, bytes: [bytes], rows: group.rows });
    const entries = this.#pool.entriesOf(pages);
    for (let page = pages.pageOf(from); pages.firstRow(page) < to; page++) {
      const first = pages.firstRow(page);
      const { stretches, plain } = pages.openStretches(page);
      const add = plain ? this.#pool.open(plain.bytes, plain.count) : (entry: number) => positionOf(entries, entry);
      this.#addRows(stretches, Math.max(from, first) - first, Math.min(to, pages.firstRow(page + 1)) - first, add);
    }
  }

  #addRows({ values, ends }: Stretches, from: number, to: number, add: (value: number) => number): void {
    let i = 0;
    while (ends[i]! <= from) i++;
    for (let row = from; row < to; row = ends[i++]!)
      this.#stretches.add(values[i] === nullValue ? nullValue : add(values[i]!), Math.min(to, ends[i]!) - row);
  }
}
