// A scan of many lines decodes them page by page and keeps none. So it needs little new memory, and doesn't displace other
// columns from the cache. Lines that are scanned a second time are likely to be asked for again, so they are kept.
import { countBelow, type RowGroup, type TextPage } from '@signaldb/columns';
import type { TextValues } from '@signaldb/query-kit';
import { cached, type Lines, readLines } from '../labels/index.ts';
import type { LogGroup } from './log-group.ts';
import { firstRows, type Part, type Rows } from './rows.ts';
import type { Run } from './run.ts';

const scannedKey = 'lines were scanned';
/** A scan keeps the lines of this many stored bytes. With more, its last lines would displace its first ones. */
const keptBytesMax = 16 << 20;

/** Fetches the pages with the lines of some rows. Undefined if the lines aren't stored as such pages, or are cached. */
const readLinePages = async (group: RowGroup, first: number, rows: Rows, signal: AbortSignal | undefined) =>
  group.leaves.has('body_value') ? undefined : group.readPages?.('body', first, rows, signal);

/** Fetches the pages with the lines of a part. Undefined if its lines should be read as a column. */
export async function fetchLinePages(
  { rows, bytes }: LogGroup,
  { slice, first, rows: selected }: Part,
  run: Run,
): Promise<readonly TextPage[] | undefined> {
  run.scannedBytes += (bytes * slice.rows) / rows.rows;
  const mayKeep = run.scannedBytes <= keptBytesMax;
  if (mayKeep && slice.known(scannedKey)) return undefined;
  const pages = await readLinePages(rows, first, selected, run.signal);
  if (pages && mayKeep) slice.derived(scannedKey, () => ({ value: true, bytes: 200 }));
  return pages;
}

/** Some rows of a part, and a way to read their lines. */
export interface Portion {
  readonly rows: Rows;
  /** The lines are valid until those of the next portion of the query are read. */
  readonly decode: () => Lines;
}

/** Divides the rows of a part by its pages. */
export function portionsOf({ slice, first, rows }: Part, pages: readonly TextPage[], run: Run): Portion[] {
  const codes = new Uint32Array(slice.rows);
  return pages.map((page) => {
    const [from, to] = [Math.max(0, page.from - first), Math.min(slice.rows, page.to - first)];
    const decode = () => {
      const column = page.decode((size) => run.pageMemory(size));
      const own = column.isIdentity ? firstRows(column.length + 1).subarray(1) : column.codes;
      codes.set(own.subarray(first + from - page.from, first + to - page.from), from);
      return { codes, values: column.values as TextValues };
    };
    return { rows: rows.subarray(countBelow(rows, from), countBelow(rows, to)), decode };
  });
}

/** The length of each line. They stay in the cache long after the lines, which take fifty times as much. */
export function readLengths(rows: RowGroup, run: Run): Promise<Uint32Array> {
  const { signal } = run;
  return cached(rows, 'lengths of lines', async () => {
    const lengths = new Uint32Array(rows.rows);
    const add = (from: number, { codes, values: { starts, ends } }: Lines) => {
      for (let i = 0; i < codes.length; i++) lengths[from + i] = ends[codes[i]!]! - starts[codes[i]!]!;
    };
    const pages = await readLinePages(rows, 0, firstRows(rows.rows), signal);
    if (!pages) add(0, await readLines(rows, signal));
    for (const page of pages ?? []) {
      add(page.from, page.decode((size) => run.pageMemory(size)) as Lines);
      await run.pause();
    }
    return { value: lengths, bytes: lengths.byteLength };
  });
}
