// One step of `sortFiles`: sorts as many rows as fit into memory, and encodes them. It works column by column. Labels
// are read, sorted and written as stretches of equal values, so only times and values cost something for each row.
import { isFlat } from '../decode/pages.ts';
import { nullValue, Stretches } from '../decode/stretches.ts';
import { type Compression, type EncodedChunk, encodeChunk, nullChunk } from '../encode/column-chunk.ts';
import { buildDictionary, releaseDictionary } from '../encode/dictionary.ts';
import { assembleFile } from '../encode/encode.ts';
import { giveInts, takeInts } from '../encode/int-pool.ts';
import { bordersOf } from '../encode/page-parts.ts';
import { rowGroupCutter } from '../encode/row-groups.ts';
import { rankLeaf, rankValues, type SeriesOrder, SeriesSort, seriesLeaves } from '../encode/series-order.ts';
import { encodeStretches } from '../encode/stretch-chunk.ts';
import { type ColumnNode, type LeafColumn, leafColumns } from '../format/column-tree.ts';
import { ParquetError } from '../format/footer.ts';
import { PhysicalType } from '../format/format.ts';
import { orderKeys } from '../format/longs.ts';
import { LeafReader } from './leaf-reader.ts';
import { RowRanges } from './row-ranges.ts';
import { keptBytesPerRow, type Run, rowsOf, sizesOfRun } from './runs.ts';
import { type LeafStretches, type RowStretches, StretchReader } from './stretch-reader.ts';
import { withRoom } from './value-pool.ts';

/** A chunk with fewer bytes for each row, before compression, has long stretches. */
const repetitiveRowBytesMax = 0.5;

const sharedDictionaryShareMax = 0.25;
const probationValues = 8192;

const hasStretches = (leaf: LeafColumn): boolean => isFlat(leaf) && leaf.node.leaf!.physical !== PhysicalType.BOOLEAN;

const lacksTime = (name: string) => new ParquetError(`rows can't be sorted by ${name}: some have no such time`);

export class RowSorter {
  readonly #columns: readonly ColumnNode[];
  readonly #leaves: readonly LeafColumn[];
  readonly #labels: readonly LeafColumn[];
  readonly #timeLeaf: LeafColumn;
  readonly #rowReader = new LeafReader();
  readonly #stretchReader = new StretchReader();
  /** For each row of the latest run, the number of its series. */
  #series = new Int32Array(0);
  #times = new Float64Array(0);
  /** The labels of the latest run, as far as they fit. The others are read again. */
  #kept = { run: [] as Run, bytesLeft: 0, labels: new Map<LeafColumn, LeafStretches | undefined>() };

  constructor(columns: readonly ColumnNode[], order: SeriesOrder) {
    this.#columns = columns;
    this.#leaves = leafColumns(columns);
    this.#labels = seriesLeaves(this.#leaves, order);
    const time = this.#leaves.find(
      ({ path, node }) => path.join() === order.time && node.leaf!.physical === PhysicalType.INT64,
    );
    if (!time) throw lacksTime(order.time);
    this.#timeLeaf = time;
  }

  /** The numbers of a run's rows, in sorted order. */
  async sort(run: Run): Promise<Int32Array> {
    const isStart = new Uint8Array(rowsOf(run) + 1).fill(1, 0, 1).fill(1, -1);
    const varying: LeafColumn[] = [];
    for (const leaf of this.#labels) {
      const own = hasStretches(leaf) ? await this.#stretchesOf(leaf, run) : await this.#ranksOf(leaf, run);
      if (!own || own.ends.length === 1) continue;
      varying.push(leaf);
      mark(own.ends, isStart);
    }
    const starts = positionsOfOnes(isStart);
    const sort = new SeriesSort(starts.length - 1);
    const ranks = takeInts(starts.length - 1);
    for (const leaf of varying) {
      const own = (await this.#ranksOf(leaf, run))!;
      sort.addRanks(valuesAt(own, starts, ranks), own.count);
    }
    giveInts(ranks);
    this.#series = withRoom(this.#series, rowsOf(run));
    const rows = sort.finish(await this.#timesOf(run), starts, this.#series);
    giveInts(starts);
    return rows;
  }

  /** Encodes some rows of the run that was just sorted as a Parquet file. */
  async encode(run: Run, rows: Int32Array, compression: Compression): Promise<Uint8Array> {
    const rowGroups = rowGroupCutter(sizesOfRun(run))(rows);
    const bySeries = new RowRanges(rowGroups, rowsOf(run), this.#series);
    let byRow: RowRanges | undefined;
    const byLeaf = new Map<LeafColumn, EncodedChunk[] | undefined>();
    // The reader still has the times.
    for (const leaf of new Set([this.#timeLeaf, ...this.#leaves])) {
      if (!this.#isRepetitive(leaf, run)) {
        byLeaf.set(leaf, await this.#encodeRows(leaf, run, rowGroups, compression));
        continue;
      }
      const all = await this.#stretchesOf(leaf, run);
      if (!all) continue;
      const isOfSeries = all.ends.length === 1 || this.#labels.includes(leaf);
      if (!isOfSeries) byRow ??= new RowRanges(rowGroups, rowsOf(run));
      const ranges = isOfSeries ? bySeries : byRow!;
      byLeaf.set(
        leaf,
        ranges.gather(all, (own) => encodeStretches(leaf, all.column, own, compression)),
      );
    }
    const chunks = rowGroups.map(({ length }, g) =>
      this.#leaves.map((leaf) => byLeaf.get(leaf)?.[g] ?? nullChunk(leaf, length)),
    );
    return assembleFile(this.#columns, rowGroups, chunks).bytes;
  }

  #isRepetitive(leaf: LeafColumn, run: Run): boolean {
    if (!hasStretches(leaf) || leaf === this.#timeLeaf) return false;
    if (this.#labels.includes(leaf)) return true;
    let bytes = 0;
    for (const { group, from, to } of run)
      bytes += ((group.chunks.get(leaf.node.fieldId!)?.rawBytes ?? 0) * (to - from)) / group.rows;
    return bytes < rowsOf(run) * repetitiveRowBytesMax;
  }

  async #encodeRows(leaf: LeafColumn, run: Run, rowGroups: readonly Int32Array[], compression: Compression) {
    const values = await this.#rowReader.read(leaf, run);
    if (!values) return undefined;
    const { physical } = leaf.node.leaf!;
    const isWide = physical === PhysicalType.DOUBLE || physical === PhysicalType.INT64;
    const varied = compression.variedColumns?.get(leaf.path[0]!);
    const bordersIn = (rows: Int32Array): number[] | undefined => {
      if (varied?.hasPagesByKey) return bordersOf(rows, this.#series);
      // Neighbouring series often have the same times, which compress only within a page.
      if (!isWide || leaf === this.#timeLeaf || compression.seriesPageRowsMin === undefined) return undefined;
      const borders = bordersOf(rows, this.#series);
      return rows.length >= compression.seriesPageRowsMin * borders.length ? borders : undefined;
    };
    // A dictionary of many numbers is built for each row group, so that it stays in the processor's cache.
    if (isWide && values.column.length > values.positions.length * sharedDictionaryShareMax)
      return rowGroups.map((rows) => {
        const own = this.#rowReader.gatherNumbers(rows);
        const dictionary = buildDictionary(own.column, physical, false, probationValues);
        const chunk = encodeChunk(leaf, own, rows.length, dictionary, compression, bordersIn(rows));
        if (dictionary) releaseDictionary(dictionary);
        return chunk;
      });
    const dictionary = buildDictionary(values.column, physical, !varied, probationValues);
    const chunks = rowGroups.map((own) => {
      return encodeChunk(leaf, this.#rowReader.gather(own), own.length, dictionary, compression, bordersIn(own));
    });
    if (dictionary) releaseDictionary(dictionary);
    return chunks;
  }

  async #stretchesOf(leaf: LeafColumn, run: Run): Promise<LeafStretches | undefined> {
    if (this.#kept.run !== run) this.#kept = { run, bytesLeft: rowsOf(run) * keptBytesPerRow, labels: new Map() };
    const kept = this.#kept;
    if (kept.labels.has(leaf)) return kept.labels.get(leaf);
    const read = await this.#stretchReader.read(leaf, run);
    const bytes = read ? 8 * read.ends.length + 4 * read.column.length + read.column.values!.byteLength : 0;
    if (bytes <= kept.bytesLeft) {
      kept.bytesLeft -= bytes;
      kept.labels.set(leaf, read);
    }
    return read;
  }

  /** The stretches of a label with their ranks, which are below `count`. Undefined if it doesn't order any rows. */
  async #ranksOf(leaf: LeafColumn, run: Run): Promise<(RowStretches & { readonly count: number }) | undefined> {
    if (hasStretches(leaf)) {
      const own = await this.#stretchesOf(leaf, run);
      if (!own) return undefined;
      const { column, values, ends } = own;
      const ranks = rankValues(
        leaf,
        column,
        new Int32Array(column.length).map((_, i) => i),
      );
      const ranked = new Int32Array(values.length);
      for (let i = 0; i < values.length; i++) if (values[i] !== nullValue) ranked[i] = ranks[values[i]!]!;
      return { values: ranked, ends, count: column.length + 1 };
    }
    const values = await this.#rowReader.read(leaf, run);
    const dictionary = values && buildDictionary(values.column, leaf.node.leaf!.physical, true);
    if (!values || !dictionary) return undefined;
    const ranks = takeInts(rowsOf(run));
    const count = rankLeaf(leaf, values, dictionary, ranks);
    const own = new Stretches();
    own.addEach(ranks);
    giveInts(ranks);
    releaseDictionary(dictionary);
    return { values: own.values.subarray(0, own.count), ends: own.ends.subarray(0, own.count), count };
  }

  async #timesOf(run: Run): Promise<Float64Array> {
    const values = await this.#rowReader.read(this.#timeLeaf, run);
    if (!values || values.definition) throw lacksTime(this.#timeLeaf.path[0]!);
    const keys = orderKeys(values.column.values as Int32Array, values.column.length);
    if (this.#times.length < values.count) this.#times = new Float64Array(values.count + (values.count >> 3));
    return pickDoubles(keys, values.positions, this.#times);
  }
}

function pickDoubles(all: Float64Array, positions: Int32Array, out: Float64Array): Float64Array {
  for (let i = 0; i < positions.length; i++) out[i] = all[positions[i]!]!;
  return out;
}

function mark(positions: Int32Array, bits: Uint8Array): void {
  for (let i = 0; i < positions.length; i++) bits[positions[i]!] = 1;
}

function positionsOfOnes(bits: Uint8Array): Int32Array {
  const positions = takeInts(bits.length + 1);
  let count = 0;
  for (let i = 0; i < bits.length; i++) {
    positions[count] = i;
    count += bits[i]!;
  }
  return positions.subarray(0, count);
}

/** Writes the values of the first ascending `rows` to `out`. */
function valuesAt({ values, ends }: RowStretches, rows: Int32Array, out: Int32Array): Int32Array {
  for (let i = 0, stretch = 0; i < out.length; i++) {
    while (ends[stretch]! <= rows[i]!) stretch++;
    out[i] = values[stretch]!;
  }
  return out;
}
