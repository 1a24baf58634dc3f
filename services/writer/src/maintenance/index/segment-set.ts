import type { IndexedFile, IndexRoot, Segment } from '@signaldb/side-files/trace-index';
import pMap from 'p-map';
import type { MaintenanceContext } from '../../writer-context.ts';
import { chooseMerge, dayOf } from './choose-segments.ts';
import type { SpanFile, SpanFiles } from './span-files.ts';
import { isUnreadable, type StoredIndex } from './stored-index.ts';

/** Segments with their files. */
export type Segments = ReadonlyMap<Segment, readonly IndexedFile[]>;

/** The hashes of a new segment are in memory, with up to 8 bytes for each row. */
const [batchRowsMax, batchFilesMax] = [4_000_000, 1024];
/** A larger file isn't indexed. Only other engines write such files. */
const fileRowsMax = 32_000_000;
const filesAtOnce = 16;

/** The segments of a table's trace index during an update. Queries see none of its changes before a new root is committed. */
export class SegmentSet {
  readonly segments: Map<Segment, readonly IndexedFile[]>;
  /** The segments that it has stored. */
  readonly written: Segment[] = [];
  readonly #context: MaintenanceContext;
  readonly #stored: StoredIndex;
  readonly #manifests: SpanFiles;
  readonly #live: ReadonlyMap<string, SpanFile>;

  /** Leaves out the segments whose files have all left the table. */
  constructor(context: MaintenanceContext, stored: StoredIndex, segments: Segments, manifests: SpanFiles) {
    this.#context = context;
    this.#stored = stored;
    this.#manifests = manifests;
    this.#live = new Map([...manifests.values()].flat().map((file) => [file.id, file]));
    this.segments = new Map([...segments].filter(([, files]) => files.some(this.#isLive)));
  }

  readonly #isLive = ({ id }: IndexedFile): boolean => this.#live.has(id);

  /** The files that no segment has, newest first. */
  unindexed(): SpanFile[] {
    const indexed = this.#indexedIds();
    const files = [...this.#live.values()].filter(({ id, rows }) => !indexed.has(id) && rows <= fileRowsMax);
    return files.sort((a, b) => b.minMs - a.minMs);
  }

  /** The segments with files that have left the table. */
  outdated(): Segment[] {
    return [...this.segments].filter(([, files]) => !files.every(this.#isLive)).map(([segment]) => segment);
  }

  /** The merges that are due at a time, at most one for each day. */
  merges(nowMs: number): Segment[][] {
    const live = [...this.segments].map(([segment, files]) => ({
      segment,
      liveEntries: files.filter(this.#isLive).reduce((sum, { entries }) => sum + entries, 0),
    }));
    const days = [...Map.groupBy(live, ({ segment }) => dayOf(segment)).values()];
    return days.map((ofDay) => chooseMerge(ofDay, nowMs)).filter(({ length }) => length > 0);
  }

  /** Adds a segment for the first files, which it removes from the list. */
  async addSome(pending: SpanFile[], onUnreadable: (file: SpanFile, error: unknown) => void): Promise<void> {
    let rows = 0;
    const end = pending.findIndex((file, i) => {
      rows += file.rows;
      return i > 0 && (rows > batchRowsMax || i === batchFilesMax || dayOf(file) !== dayOf(pending[0]!));
    });
    const files = pending.splice(0, end < 0 ? pending.length : end);
    const read = (file: SpanFile) =>
      this.#stored
        .inputOfFile(file)
        .catch((error) => (isUnreadable(error) ? void onUnreadable(file, error) : Promise.reject(error)));
    const inputs = (await pMap(files, read, { concurrency: filesAtOnce })).filter((input) => input !== undefined);
    if (inputs.length > 0) this.#add(await this.#stored.writeSegment(inputs, files, this.#context.hotFiles));
  }

  /**
   * Replaces segments by one without the files that have left the table. Returns false if one of them is damaged: they
   * are then dropped, so that their files are indexed again.
   */
  async merge(segments: readonly Segment[]): Promise<boolean> {
    const inputs = segments.map((segment) => {
      const files = this.segments.get(segment)!.map((file) => (this.#isLive(file) ? file : undefined));
      this.segments.delete(segment);
      return this.#stored.inputOfSegment(segment, files);
    });
    try {
      this.#add(await this.#stored.writeSegment(inputs, segments, this.#context.hotFiles));
      return true;
    } catch (err) {
      if (!isUnreadable(err)) throw err;
      this.#context.logger.warn({ err }, 'a segment of a trace index is damaged and will be rebuilt');
      return false;
    }
  }

  root(): IndexRoot {
    const indexed = this.#indexedIds();
    const covered = [...this.#manifests].filter(([, files]) => files.every(({ id }) => indexed.has(id)));
    const endOf = (files: readonly SpanFile[]) => files.reduce((end, { endMs }) => Math.max(end, endMs), 0);
    const manifests = Object.fromEntries(covered.map(([id, files]) => [id, endOf(files)]));
    return { segments: [...this.segments.keys()], manifests };
  }

  #indexedIds(): Set<string> {
    return new Set([...this.segments.values()].flat().map(({ id }) => id));
  }

  #add({ segment, files }: { readonly segment: Segment; readonly files: readonly IndexedFile[] }): void {
    this.segments.set(segment, files);
    this.written.push(segment);
  }
}
