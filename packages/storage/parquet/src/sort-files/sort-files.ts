// Sorts the rows of files by series and time within a limit of memory: an external merge sort. Rows that aren't sorted
// yet are sorted in portions, each of which becomes a run. To merge runs, a step sorts the first rows of all of them
// together, and writes those that no unread row can precede.
import type { Compression } from '../encode/column-chunk.ts';
import type { SeriesOrder } from '../encode/series-order.ts';
import { type ColumnNode, leafColumns } from '../format/column-tree.ts';
import type { ByteReader } from '../format/footer.ts';
import { memoryOf, openRun, type Run, rowsOf, rowsWithin, splitRun } from './runs.ts';
import { RowSorter } from './sort-rows.ts';

/** Where files are kept. */
export interface SortStorage {
  open(name: string): Promise<ByteReader>;
  /** Stores a new file, and returns its name. */
  write(bytes: Uint8Array): Promise<string>;
  /** Called for files from `write` that aren't part of the result. */
  remove(name: string): Promise<void>;
}

export interface SortFilesOptions {
  /** The results of earlier sorts: the files of each, in order. */
  readonly sorted: readonly (readonly string[])[];
  readonly unsorted: readonly string[];
  /** The columns of the result, with field ids. Those that no file has are left out. */
  readonly columns: readonly ColumnNode[];
  readonly order: SeriesOrder;
  /** Memory for rows, in bytes. */
  readonly bytesMax: number;
}

/** With fewer rows of each run, a step would decode their pages and dictionaries too often. */
const stepRowsMin = 16_384;
/** How many runs are merged at a time, depending on the memory. */
const runsAtOnce = { min: 16, max: 64 };

const temporary: Compression = { zstdLevel: 1, randomColumns: [] };
/** Longer pages let zstd find the times that series share. */
const final: Compression = { zstdLevel: 3, randomColumns: [], pageRows: 16_384, seriesPageRowsMin: 2048 };

/** A run, and the temporary files that it is in. */
interface StoredRun {
  readonly run: Run;
  readonly written: readonly string[];
}

/**
 * Returns the names of new files that have each row of the given ones once, in order. That also holds if files in
 * `sorted` have another order; only the order of the result suffers then. Throws ParquetError, see `whyNotSortable`.
 */
export async function sortFiles(storage: SortStorage, options: SortFilesOptions): Promise<readonly string[]> {
  const { order, bytesMax } = options;
  const open = async (names: readonly string[]): Promise<Run> => {
    const runs: Run[] = [];
    for (const name of names) runs.push(await openRun(await storage.open(name), options.columns));
    return runs.flat();
  };
  const runs: StoredRun[] = [];
  for (const names of options.sorted) runs.push({ run: await open(names), written: [] });
  let unsorted = await open(options.unsorted);
  const all = [...runs.flatMap(({ run }) => run), ...unsorted];
  if (all.length === 0) return [];
  const sorter = new RowSorter(columnsIn(all, options.columns), order);
  const writeSorted = async (run: Run, compression: Compression) =>
    storage.write(await sorter.encode(run, await sorter.sort(run), compression));
  if (memoryOf(all) <= bytesMax) return [await writeSorted(all, final)];

  while (unsorted.length > 0) {
    const [portion, rest] = splitRun(unsorted, rowsWithin(unsorted, bytesMax));
    const written = [await writeSorted(portion, temporary)];
    runs.push({ run: await open(written), written });
    unsorted = rest;
  }
  const merge = async (some: readonly StoredRun[], compression: Compression): Promise<string[]> => {
    const written: string[] = [];
    const steps = mergeRuns(
      sorter,
      some.map(({ run }) => run),
      bytesMax,
    );
    for await (const { run, rows } of steps)
      written.push(await storage.write(await sorter.encode(run, rows, compression)));
    for (const name of some.flatMap((one) => one.written)) await storage.remove(name);
    return written;
  };
  const runsMax = Math.max(
    runsAtOnce.min,
    Math.min(runsAtOnce.max, Math.floor(rowsWithin(all, bytesMax) / stepRowsMin)),
  );
  // Neighbours are merged, so that equal rows keep their order.
  for (let end = runs.length; runs.length > runsMax; end = end > 1 ? end : runs.length) {
    const count = Math.min(end, runsMax, runs.length - runsMax + 1);
    end -= count;
    const written = await merge(runs.slice(end, end + count), temporary);
    runs.splice(end, count, { run: await open(written), written });
  }
  return merge(runs, final);
}

/** The columns that some rows have. */
export function columnsIn(run: Run, columns: readonly ColumnNode[]): ColumnNode[] {
  return columns.filter((column) => {
    const { fieldId } = leafColumns([column])[0]!.node;
    return run.some(({ group }) => group.chunks.has(fieldId!));
  });
}

/** Yields the rows of sorted runs in order, step by step: the rows that were read, and the numbers of those to write. */
async function* mergeRuns(
  sorter: RowSorter,
  all: readonly Run[],
  bytesMax: number,
): AsyncIterable<{ run: Run; rows: Int32Array }> {
  for (
    let runs = all.filter(({ length }) => length > 0);
    runs.length > 0;
    runs = runs.filter(({ length }) => length > 0)
  ) {
    // Runs usually have the same series, so the same share of each ends at about the same series. A small run gets more
    // than its share, or else it would often end the step early.
    const total = memoryOf(runs.flat());
    const shareOf = (run: Run) =>
      total <= bytesMax ? total : bytesMax * ((0.9 * memoryOf(run)) / total + 0.1 / runs.length);
    const heads = runs.map((run) => splitRun(run, rowsWithin(run, shareOf(run))));
    const run = heads.flatMap(([head]) => head);
    const blocks = heads.map(([head, rest]) => ({ rows: rowsOf(head), hasMore: rest.length > 0 }));
    const { rows, counts } = safeRows(await sorter.sort(run), blocks);
    yield { run, rows };
    runs = runs.map((one, i) => splitRun(one, counts[i]!)[1]);
  }
}

/**
 * The sorted rows up to the point at which a run has to be read further, and how many of them each run has. They are the
 * first rows of their runs even if a run isn't sorted, so no row is written twice or left out.
 */
function safeRows(
  sorted: Int32Array,
  blocks: readonly { readonly rows: number; readonly hasMore: boolean }[],
): { rows: Int32Array; counts: Int32Array } {
  const blockOf = new Uint8Array(sorted.length);
  const starts = new Int32Array(blocks.length + 1);
  for (const [i, { rows }] of blocks.entries()) {
    starts[i + 1] = starts[i]! + rows;
    blockOf.fill(i, starts[i], starts[i + 1]);
  }
  const counts = new Int32Array(blocks.length);
  for (let i = 0; i < sorted.length; i++) {
    const block = blockOf[sorted[i]!]!;
    if (++counts[block]! === blocks[block]!.rows && blocks[block]!.hasMore) break;
  }
  let count = 0;
  for (let i = 0; i < sorted.length; i++) {
    const row = sorted[i]!;
    if (row - starts[blockOf[row]!]! < counts[blockOf[row]!]!) sorted[count++] = row;
  }
  return { rows: sorted.subarray(0, count), counts };
}
