// Uses a table's trace index to leave out manifests and files. Whatever the index doesn't cover is kept, and so is all
// that a missing or damaged segment would have covered. packages/storage/side-files/docs/trace-index.md has the reasons.

import { allTime, hull, nsPerMs, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import {
  fileIdsOf,
  findInSegment,
  type IndexedFile,
  type IndexRoot,
  indexIdOf,
  indexObjectOf,
  readIndexedFiles,
  rootNameOf,
  type Segment,
} from '@signaldb/side-files/trace-index';
import pMap from 'p-map';
import type { SideFiles } from '../files/side-files.ts';
import { isCommitted, type TableFile } from '../files/table-file.ts';
import { readIndexRoot } from '../index/index-root.ts';
import type { LazyFiles, TableManifest } from '../tables/lazy-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

/** For each segment that was read, the files that may have any of the traces. Undefined if it can't be used. */
type Hits = ReadonlyMap<Segment, readonly IndexedFile[] | undefined>;

const readsAtOnce = 64;
/** The memory of a file in a list. */
const itemBytes = 160;
/** Reading a file's filter costs as much as this many look-ups in a segment. */
const lookUpsPerFile = 32;

const nsOf = (ms: number): bigint => BigInt(ms) * nsPerMs;
const timesOf = ({ minMs, maxMs }: Segment): TimeRange => ({ min: nsOf(minMs), max: nsOf(maxMs) });

/** The trace index of a table, for one query. A table without one behaves as if its index were empty. */
export class TraceIndex {
  readonly #reader: Pick<SideFiles, 'getOfIndex'>;
  readonly #table: TableSnapshot;
  readonly #rootName: string | undefined;

  constructor(reader: Pick<SideFiles, 'getOfIndex'>, table: TableSnapshot) {
    this.#reader = reader;
    this.#table = table;
    this.#rootName = table.metadata && rootNameOf(table.metadata.properties);
  }

  get exists(): boolean {
    return this.#rootName !== undefined;
  }

  /** Leaves out the manifests whose spans had all ended before a time. */
  async notEndedAt<T extends LazyFiles>(table: T, time: bigint | undefined): Promise<T> {
    if (time === undefined || !this.exists) return table;
    const root = await this.#root();
    const hasEnded = ({ path }: TableManifest) =>
      (root.manifests[indexIdOf(path)] ?? Number.POSITIVE_INFINITY) < time / nsPerMs;
    return { ...table, manifests: table.manifests.filter((manifest) => !hasEnded(manifest)) };
  }

  /** Returns the manifests and files that may contain one of these trace ids. The result is complete within `times`. */
  async narrowTo(ids: readonly string[], times: TimeRange): Promise<LazyFiles> {
    const root = await this.#root();
    const hits = await this.#lookUp(root, ids, times);
    const timesOfHit = ({ timeMs }: IndexedFile) =>
      Number.isNaN(timeMs) ? allTime : { min: nsOf(timeMs), max: nsOf(timeMs) };
    const listed = [...hits].flatMap(([segment, files]) => files?.map(timesOfHit) ?? timesOf(segment));
    const isNeeded = (manifest: TableManifest) =>
      !(indexIdOf(manifest.path) in root.manifests) || listed.some((range) => overlaps(manifest.times, range));
    const manifests = this.#table.manifests
      .filter(isNeeded)
      .map((manifest) => ({ ...manifest, files: async () => this.#keep(await manifest.files(), hits) }));
    return { files: await this.#keep(this.#table.files, hits), manifests };
  }

  /** Returns the files that may contain one of these trace ids. */
  async withTraces(files: readonly TableFile[], ids: readonly string[]): Promise<readonly TableFile[]> {
    const times = files.filter(isCommitted).map((file) => file.times);
    if (ids.length > lookUpsPerFile * times.length) return files;
    return this.#keep(files, await this.#lookUp(await this.#root(), ids, times.reduce(hull)));
  }

  async #lookUp({ segments }: IndexRoot, ids: readonly string[], times: TimeRange): Promise<Hits> {
    const hitsIn = async (segment: Segment): Promise<readonly IndexedFile[] | undefined> => {
      if (ids.length > lookUpsPerFile * segment.files) return undefined;
      const find = (id: string) =>
        this.#read(
          segment.name,
          id,
          (read) => findInSegment(read, segment, id),
          () => 0,
        );
      const found = await pMap(ids, find, { concurrency: readsAtOnce });
      if (found.includes(undefined)) return undefined;
      const numbers = found.flatMap((some) => [...some!]);
      const files = numbers.length > 0 ? (await this.#filesOf(segment))?.files : [];
      return files && numbers.map((number) => files[number]!);
    };
    const wanted = segments.filter((segment) => overlaps(timesOf(segment), times));
    return new Map(await pMap(wanted, async (one) => [one, await hitsIn(one)] as const, { concurrency: readsAtOnce }));
  }

  /** Keeps the hits, and the files that none of the segments has. */
  async #keep(files: readonly TableFile[], hits: Hits): Promise<readonly TableFile[]> {
    const committed = files.filter(isCommitted);
    const near = [...hits.keys()].filter((segment) => {
      const times = timesOf(segment);
      return hits.get(segment) && committed.some((file) => overlaps(file.times, times));
    });
    if (near.length === 0) return files;
    const indexed = await Promise.all(near.map((segment) => this.#filesOf(segment)));
    const found = new Set(near.flatMap((segment) => hits.get(segment)!.map(({ id }) => id)));
    const idOf = fileIdsOf(await this.#root(), this.#table.metadata!.location);
    return files.filter(({ source }) => {
      if (source.kind !== 'object') return true;
      const id = idOf(source.uri, source.stamp);
      return found.has(id) || !indexed.some((segment) => segment?.ids.has(id));
    });
  }

  #filesOf(segment: Segment) {
    return this.#read(
      segment.name,
      'files',
      async (read) => {
        const files = await readIndexedFiles(read, segment);
        return { files, ids: new Set(files.map(({ id }) => id)) };
      },
      () => itemBytes * segment.files,
    );
  }

  #root(): Promise<IndexRoot> {
    return readIndexRoot(this.#reader, this.#table);
  }

  readonly #read: SideFiles['getOfIndex'] = (name, ...rest) =>
    this.#reader.getOfIndex(indexObjectOf(this.#table.metadata!.location, name), ...rest);
}
