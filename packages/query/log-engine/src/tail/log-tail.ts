// Finds the lines that have arrived between two listings of a table, whatever their times are.
//
// Rows never change, but they move: from batches to hot files, to committed files, to compacted files. So the new lines
// are those of the files that have appeared, minus those of the files that have gone. Batches and hot files can't be
// read once they have gone, so the fingerprints of their matching lines are kept. Committed files stay readable for a
// while, and are read only if the number of rows in their hour has changed as well. `erase` may be told to delete
// replaced files at once. Then the lines within the times of such a file count as its own.

import { gatherColumn, type RowGroup } from '@signaldb/columns';
import type { LogEntry, LogQuery } from '@signaldb/logql';
import { QueryError } from '@signaldb/query-kit/errors';
import type { BoundedRange } from '@signaldb/query-kit/time';
import { scanLogs, searchLogs } from '../search/search-logs.ts';
import { type LogGroup, logGroup } from '../select/log-group.ts';
import { readTimes, rowsWithin } from '../select/times.ts';
import { PrintPool, printsOfRows } from './line-prints.ts';

/** A file or batch of a listing. */
export interface TailFile {
  /** Never used for other rows. */
  readonly id: string;
  readonly rows: number;
  /** Only for a committed file: its partition. Compaction joins files of one partition. */
  readonly partition?: string | undefined;
  /** Bounds of its rows' times. An end that isn't known is undefined. */
  readonly times: { readonly min?: bigint | undefined; readonly max?: bigint | undefined };
}

/** Opens files of the current listing, or committed files of the previous one. */
export type OpenTailFiles<File> = (files: readonly File[]) => Promise<ReadonlyMap<File, readonly LogGroup[]>>;

export interface TailOptions {
  /** For fingerprints, and for the lines that are read at one time. */
  readonly memoryBytesMax: number;
  /** Whether an error in reading a replaced file means that the file was erased. Other errors fail the listing. */
  readonly isErased?: (error: unknown) => boolean;
}

/** Rows that are new. */
export interface NewRows {
  readonly group: LogGroup;
  readonly rows: Uint32Array;
}

const allTimes = { startNs: -(2n ** 63n), endNs: 2n ** 63n - 1n };
/** Rows that weren't acknowledged yet may leave a listing, if their writer fails, and come back. */
const listingsToReturn = 600;
const entriesAtOnce = 1000;
/** The memory of a matching row: its number, its fingerprint, and the copies of that in a pool. */
const matchBytes = 24;

export class LogTail<File extends TailFile> {
  readonly #query: LogQuery;
  readonly #options: TailOptions;
  /** The files of the previous listing. Those that aren't committed have their fingerprints. */
  #known: Map<string, { readonly file: File; readonly prints?: Float64Array | undefined }> | undefined;
  /** Lines that have left the listings. */
  #gone: Float64Array = new Float64Array(0);
  #listingsSinceGone = 0;

  constructor(query: LogQuery, options: TailOptions) {
    this.#query = query;
    this.#options = options;
  }

  /** Returns the matching rows that the previous listing lacked; none for the first one. If it fails, nothing has changed. */
  async advance(listing: readonly File[], signal: AbortSignal, open: OpenTailFiles<File>): Promise<NewRows[]> {
    const known = this.#known;
    const ids = new Set(listing.map(({ id }) => id));
    const gone = [...(known?.values() ?? [])].filter(({ file }) => !ids.has(file.id));
    const added = listing.filter(({ id, partition }) => (known ? !known.has(id) : partition === undefined));
    const growth = rowGrowth(
      added,
      gone.map(({ file }) => file),
    );
    const hasChanged = ({ partition }: File) => partition === undefined || growth.get(partition) !== 0;
    const wanted = added.filter(hasChanged);
    const partitions = new Set(wanted.map(({ partition }) => partition));
    const replaced = gone
      .map(({ file }) => file)
      .filter(({ partition }) => partition !== undefined && partitions.has(partition));

    const kept = [this.#gone, ...gone.flatMap(({ prints }) => prints ?? [])];
    const matches = await this.#match(await open(wanted), signal);
    const { prints: former, erased } = await this.#readReplaced(replaced, signal, open);
    const pool = new PrintPool([...kept, ...former]);
    // Committed files come first: of two equal lines, the older one has been sent.
    const found = wanted
      .toSorted((a, b) => Number(a.partition === undefined) - Number(b.partition === undefined))
      .flatMap((file) =>
        matches.get(file)!.map(({ group, rows, prints }) => ({
          group,
          rows: rows.filter((_, i) => !pool.take(prints[i]!)),
          isCommitted: file.partition !== undefined,
        })),
      );
    for (const each of found.filter(({ isCommitted }) => isCommitted))
      for (const times of erased) each.rows = await rowsOutside(each, times, signal);

    const { rest } = pool;
    this.#listingsSinceGone = rest.length > this.#gone.length ? 0 : this.#listingsSinceGone + 1;
    this.#gone = this.#listingsSinceGone < listingsToReturn ? rest : new Float64Array(0);
    const printsOf = (file: File) => new PrintPool(matches.get(file)!.map(({ prints }) => prints)).rest;
    this.#known = new Map(
      listing.map((file) => [
        file.id,
        known?.get(file.id) ?? { file, prints: file.partition === undefined ? printsOf(file) : undefined },
      ]),
    );
    return known ? found.filter(({ rows }) => rows.length > 0).sort(byTime) : [];
  }

  /** Reads new rows in portions that fit in the memory, each in the order of time. */
  async *entriesOf({ group, rows }: NewRows, signal: AbortSignal): AsyncIterable<LogEntry[]> {
    for (let from = 0, limit = entriesAtOnce; from < rows.length; ) {
      const some = rows.subarray(from, from + limit);
      const groups = [logGroup(`${group.key} from ${from}`, onlyRows(group.rows, some))];
      const options = { ...this.#options, ...allTimes, groups, signal, limit, direction: 'forward' } as const;
      const entries = await searchLogs(this.#query, options).catch((error: unknown) => {
        if (!(error instanceof QueryError && error.code === 'LIMIT') || some.length === 1) throw error;
      });
      if (entries) {
        from += some.length;
        yield entries;
      } else limit = Math.ceil(some.length / 4);
    }
  }

  /** The fingerprints of committed files that have left the listings, and the times of those that were erased. */
  async #readReplaced(files: readonly File[], signal: AbortSignal, open: OpenTailFiles<File>) {
    const prints: Float64Array[] = [];
    const erased: BoundedRange[] = [];
    let usedBytes = 0;
    for (const file of files) {
      try {
        for (const match of (await this.#match(await open([file]), signal, usedBytes)).get(file)!) {
          prints.push(match.prints);
          usedBytes += matchBytes * match.prints.length;
        }
      } catch (error) {
        const { min, max } = file.times;
        if (min === undefined || max === undefined || !this.#options.isErased?.(error)) throw error;
        erased.push({ min, max });
      }
    }
    return { prints, erased };
  }

  async #match(opened: ReadonlyMap<File, readonly LogGroup[]>, signal: AbortSignal, usedBytes = 0) {
    const { memoryBytesMax } = this.#options;
    const matches = new Map<File, (NewRows & { readonly prints: Float64Array })[]>();
    let bytes = usedBytes;
    for (const [file, groups] of opened) {
      matches.set(file, []);
      for await (const { group, rows } of scanLogs(this.#query, { ...this.#options, ...allTimes, groups, signal })) {
        bytes += matchBytes * rows.length;
        if (bytes > memoryBytesMax)
          throw new QueryError(
            'LIMIT',
            `the tail matches too many lines for ${memoryBytesMax} bytes of memory; use a narrower query`,
          );
        matches.get(file)!.push({ group, rows, prints: await printsOfRows(group.rows, rows, signal) });
      }
    }
    return matches;
  }
}

/** By how many rows the committed files of each partition have grown. If by none, compaction has only joined them. */
function rowGrowth(added: readonly TailFile[], gone: readonly TailFile[]): Map<string | undefined, number> {
  const growth = new Map<string | undefined, number>();
  for (const { partition, rows } of added) growth.set(partition, (growth.get(partition) ?? 0) + rows);
  for (const { partition, rows } of gone) growth.set(partition, (growth.get(partition) ?? 0) - rows);
  return growth;
}

async function rowsOutside({ group, rows }: NewRows, range: BoundedRange, signal: AbortSignal) {
  const within = rowsWithin(await readTimes(group.rows, signal), rows, range);
  let next = 0;
  return rows.filter((row) => {
    if (row !== within[next]) return true;
    next++;
    return false;
  });
}

const byTime = (a: NewRows, b: NewRows): number => Number(a.group.times.min - b.group.times.min);

/** Some rows of a group as a group of their own. Nothing of it enters the cache. */
function onlyRows(all: RowGroup, rows: Uint32Array): RowGroup {
  const derived = new Map<string, { readonly value: unknown }>();
  const readRows: RowGroup['readRows'] = async (paths, from, to, signal) => {
    const columns = [...(await all.read(paths, signal))];
    return new Map(columns.map(([path, column]) => [path, gatherColumn([{ column, rows: rows.subarray(from, to) }])!]));
  };
  return {
    rows: rows.length,
    leaves: all.leaves,
    range: (path) => all.range(path),
    read: (paths, signal) => readRows(paths, 0, rows.length, signal),
    readRows,
    known: <T>(key: string) => derived.get(key) as { readonly value: T } | undefined,
    derived<T>(key: string, make: () => { readonly value: T }): T {
      if (!derived.has(key)) derived.set(key, make());
      return derived.get(key)!.value as T;
    },
  };
}
