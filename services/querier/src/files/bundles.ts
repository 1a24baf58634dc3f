// Serves the first reads of files from their table's bundles, if a query opens many neighbouring files. Without a usable
// bundle, the files themselves are read. docs/formats/bundles.md has the rules.

import { setImmediate } from 'node:timers/promises';
import { nsPerMs } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { ReadRange } from '@signaldb/side-files';
import {
  type BundlePart,
  bundleObjectOf,
  bundleRootOf,
  dataKind,
  type Excerpt,
  excerptBytesMax,
  parseBundlePart,
  parseBundleRoot,
  partBytesMax,
  sortKeyOf,
} from '@signaldb/side-files/bundle';
import type { TableFile } from './table-file.ts';

/** Opens and caches a part of an object. Resolves to undefined if the object is missing or damaged. */
type OpenPart = <T>(
  uri: string,
  part: string,
  open: (read: ReadRange) => Promise<T>,
  bytesOf: (opened: T) => number,
) => Promise<T | undefined>;

/** What locates a file's excerpts. A file that lacks any of it is in no bundle. */
export type BundledFile = Pick<TableFile, 'source'> & Partial<Pick<TableFile, 'projection' | 'times' | 'bytes'>>;

interface Part extends BundlePart {
  /** The URI of its bundle, and the sort key of that one's first file. */
  readonly uri: string;
  readonly first: string;
}

/** A part is fetched when this many of its files are wanted. Fewer cost less on their own. */
const wantedFilesMin = 6;
/** A scan that has passed from one part to the next fetches this many more. */
const partsAhead = 2;
/** A longer range would be divided into several requests. It is enough for a million files. */
const rootBytesMax = 2 << 20;
/** The memory of a part in the root, or of an excerpt without its bytes. */
const itemBytes = 400;

const idOf = ({ uri, offset }: Part): string => `${uri} ${offset}`;

/** The bundles of all tables, for one thread. */
export class Bundles {
  readonly #open: OpenPart;
  readonly #fitsCache: boolean;
  /** For each part, the first files that queries have wanted lately. */
  readonly #wanted = new Cache<Set<string>>({ entriesMax: 256, ageMsMax: 60_000 });

  /** @param cacheBytes the size of the cache in which `open` keeps the parts */
  constructor(open: OpenPart, cacheBytes: number) {
    this.#fitsCache = cacheBytes >= (1 + partsAhead) * partBytesMax;
    this.#open = open;
  }

  /**
   * Returns a function that reads the same bytes as `read`.
   * @param kind `dataKind`, or the name of one of the file's side files
   */
  reader({ source, projection, times, bytes = 0 }: BundledFile, kind: string, read: ReadRange): ReadRange {
    const root = projection && bundleRootOf(projection.metadata.properties);
    if (!root || source.kind !== 'object' || source.stamp !== undefined || times?.min === undefined) return read;
    const key = sortKeyOf(source.uri, Number(times.min / nsPerMs));
    if (key > root.last || !this.#fitsCache) return read;
    const { location } = projection.metadata;
    return async (start, end) => {
      // Later reads of a side file would fetch a part again that its first read has needed.
      if (kind === dataKind ? start < bytes - excerptBytesMax : start > 0) return read(start, end);
      const parts = (await this.#partsOf(location, root.name))?.get(kind);
      const excerpt = parts && (await this.#excerptOf(parts, key, source.uri));
      if (!excerpt || start < excerpt.start) return read(start, end);
      if (!excerpt.isEnd && end > excerpt.start + excerpt.bytes.length) return read(start, end);
      // A copy, so that it doesn't keep the whole part in memory.
      return new Uint8Array(excerpt.bytes.subarray(start - excerpt.start, end - excerpt.start));
    };
  }

  /** The parts of each kind, in the order of their files. */
  #partsOf(table: string, root: string): Promise<ReadonlyMap<string, readonly Part[]> | undefined> {
    async function open(read: ReadRange): Promise<Map<string, Part[]>> {
      const all = parseBundleRoot(await read(0, rootBytesMax)).flatMap(({ name, first, parts }) =>
        parts.map((part) => ({ ...part, first, uri: bundleObjectOf(table, name) })),
      );
      return Map.groupBy(all, ({ kind }) => kind);
    }
    return this.#open(
      bundleObjectOf(table, root),
      'root',
      open,
      (kinds) => itemBytes * [...kinds.values()].flat().length,
    );
  }

  async #excerptOf(parts: readonly Part[], key: string, uri: string): Promise<Excerpt | undefined> {
    const index = indexOfPart(parts, key);
    const part = parts[index];
    if (!part || key < part.first) return undefined;
    const wanted = this.#wanted.memo(idOf(part), () => new Set<string>());
    if (wanted.size < wantedFilesMin) {
      if (wanted.add(uri).size === wantedFilesMin) this.#fetchAhead(parts, index);
      // Queries open many files at once.
      await setImmediate();
      if (wanted.size < wantedFilesMin) return undefined;
    }
    return (await this.#fetch(part))?.get(uri);
  }

  #fetchAhead(parts: readonly Part[], index: number): void {
    const isUsed = (part: Part | undefined) => part && this.#wanted.peek(idOf(part))?.size === wantedFilesMin;
    for (const step of [-1, 1]) {
      if (!isUsed(parts[index - step]) || !isUsed(parts[index - 2 * step])) continue;
      for (let i = 1; i <= partsAhead; i++) {
        const next = parts[index + i * step];
        // The scan gets a failure when it reaches the part.
        if (next) this.#fetch(next).catch(() => {});
      }
    }
  }

  #fetch({ uri, offset, length }: Part): Promise<ReadonlyMap<string, Excerpt> | undefined> {
    return this.#open(
      uri,
      String(offset),
      async (read) => parseBundlePart(await read(offset, offset + length)),
      (excerpts) => [...excerpts.values()].reduce((sum, { bytes }) => sum + itemBytes + bytes.length, 0),
    );
  }
}

/** The first part that doesn't end before a key. */
function indexOfPart(parts: readonly Part[], key: string): number {
  let [from, to] = [0, parts.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (parts[middle]!.last < key) from = middle + 1;
    else to = middle;
  }
  return from;
}
