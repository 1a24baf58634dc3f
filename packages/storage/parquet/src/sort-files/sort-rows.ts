// One step of `sortFiles`: sorts as many rows as fit into memory, and encodes them. It works column by column.
import { type Compression, type EncodedChunk, encodeChunk, nullChunk } from '../encode/column-chunk.ts';
import { buildDictionary, type Dictionary, releaseDictionary } from '../encode/dictionary.ts';
import { assembleFile, cutRowGroups } from '../encode/encode.ts';
import { type SeriesOrder, SeriesSort, seriesLeaves } from '../encode/series-order.ts';
import type { LeafValues } from '../encode/shred.ts';
import { type ColumnNode, type LeafColumn, leafColumns } from '../format/column-tree.ts';
import { ParquetError } from '../format/footer.ts';
import { PhysicalType } from '../format/format.ts';
import { orderKeys } from '../format/longs.ts';
import { LeafReader } from './leaf-reader.ts';
import { type Run, rowsOf } from './runs.ts';

export class RowSorter {
  readonly #columns: readonly ColumnNode[];
  readonly #leaves: readonly LeafColumn[];
  readonly #order: SeriesOrder;
  readonly #reader = new LeafReader();

  constructor(columns: readonly ColumnNode[], order: SeriesOrder) {
    this.#columns = columns;
    this.#leaves = leafColumns(columns);
    this.#order = order;
  }

  /** The numbers of a run's rows, in sorted order. */
  async sort(run: Run): Promise<Int32Array> {
    const sort = new SeriesSort(rowsOf(run));
    for (const leaf of seriesLeaves(this.#leaves, this.#order))
      await this.#withLeaf(leaf, run, (values, dictionary) => values && sort.add(leaf, values, dictionary));
    return sort.finish(await this.#timesOf(run));
  }

  /** Encodes some rows of a run as a Parquet file. */
  async encode(run: Run, rows: Int32Array, compression: Compression): Promise<Uint8Array> {
    const rowGroups = cutRowGroups(rows, {});
    const chunks = rowGroups.map((): EncodedChunk[] => []);
    for (const leaf of this.#leaves) {
      await this.#withLeaf(leaf, run, (values, dictionary) => {
        for (const [g, own] of rowGroups.entries()) {
          const gathered = values && this.#reader.gather(own);
          chunks[g]!.push(
            gathered ? encodeChunk(leaf, gathered, own.length, dictionary, compression) : nullChunk(leaf, own.length),
          );
        }
      });
    }
    return assembleFile(this.#columns, rowGroups, chunks).bytes;
  }

  async #withLeaf(leaf: LeafColumn, run: Run, use: (values?: LeafValues, dictionary?: Dictionary) => void) {
    const values = await this.#reader.read(leaf, run);
    const dictionary = values && buildDictionary(values.column, leaf.node.leaf!.physical, true);
    use(values, dictionary);
    if (dictionary) releaseDictionary(dictionary);
  }

  async #timesOf(run: Run): Promise<Float64Array> {
    const { time } = this.#order;
    const leaf = this.#leaves.find(
      ({ path, node }) => path.join() === time && node.leaf!.physical === PhysicalType.INT64,
    );
    const values = leaf && (await this.#reader.read(leaf, run));
    if (!values || values.definition) throw new ParquetError(`rows can't be sorted by ${time}: some have no such time`);
    const keys = orderKeys(values.column.values as Int32Array, values.column.length);
    const times = new Float64Array(values.count);
    for (let row = 0; row < times.length; row++) times[row] = keys[values.positions[row]!]!;
    return times;
  }
}
