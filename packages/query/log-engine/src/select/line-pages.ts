// A scan of many lines decodes them page by page and keeps none. So it needs little new memory, and doesn't displace other
// columns from the cache.
import { countBelow, type RowGroup, type TextPage } from '@signaldb/columns';
import type { TextValues } from '@signaldb/query-kit';
import { cached, type Lines, readLines } from '../labels/index.ts';
import { firstRows, type Part, type Rows } from './rows.ts';
import type { Run } from './run.ts';

/** Fetches the pages with the lines of some rows. Undefined if the lines aren't stored as such pages, or are cached. */
export const readLinePages = async (group: RowGroup, first: number, rows: Rows, signal: AbortSignal | undefined) =>
  group.leaves.has('body_value') ? undefined : group.readPages?.('body', first, rows, signal);

/** Some rows of a part, and a way to read their lines. */
export interface Portion {
  readonly rows: Rows;
  /** The lines are valid until those of the next portion of the query are read. */
  readonly decode: () => Lines;
  readonly decompressAhead: TextPage['decompressAhead'];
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
      return { codes, values: column.values as TextValues, isInOrder: column.isIdentity };
    };
    const { decompressAhead } = page;
    return { rows: rows.subarray(countBelow(rows, from), countBelow(rows, to)), decode, decompressAhead };
  });
}

/** Has the next pages of a scan decompressed on another core. */
export class PagesAhead {
  readonly #portions: readonly Pick<Portion, 'decompressAhead'>[];
  /** The jobs of the current portion and of those after it. */
  readonly #jobs: ReturnType<Portion['decompressAhead']>[] = [];
  #current = -1;

  constructor(portions: readonly Pick<Portion, 'decompressAhead'>[]) {
    this.#portions = portions;
  }

  /** Goes to the next portion, which ends the lines of the last one. @param isAhead whether later ones will be needed */
  next(isAhead: boolean): Promise<void> | undefined {
    const jobs = this.#jobs;
    jobs.shift()?.[Symbol.dispose]();
    this.#current++;
    jobs[0] ??= undefined;
    while (isAhead) {
      const job = this.#portions[this.#current + jobs.length]?.decompressAhead();
      if (!job) break;
      jobs.push(job);
    }
    return jobs[0]?.ready();
  }

  [Symbol.dispose](): void {
    for (const job of this.#jobs.splice(0)) job?.[Symbol.dispose]();
  }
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
      add(page.from, page.decode((size) => run.pageMemory(size, 'lengths')) as Lines);
      await run.pause();
    }
    return { value: lengths, bytes: lengths.byteLength };
  });
}
