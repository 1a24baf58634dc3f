// The objects of a table's day index: reads, builds, merges and deletes them.

import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { TableMetadata } from '@signaldb/iceberg';
import { isNotFound, ObjectStoreError } from '@signaldb/object-store';
import { bytesReader, ParquetError } from '@signaldb/parquet';
import type { ReadRange } from '@signaldb/side-files';
import {
  entriesOfSegment,
  entrySource,
  hashesOfFile,
  type IndexedFile,
  type IndexRoot,
  indexObjectOf,
  parseRoot,
  readIndexedFiles,
  rootNameOf,
  type Segment,
  type SegmentInput,
  sizeOfSegment,
  writeSegment,
} from '@signaldb/side-files/trace-index';
import { ScratchFiles } from '../../files/scratch-files.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { fieldIdOf, type SpanFile } from './span-files.ts';

/** A data file of up to this size is fetched with one request. */
const wholeBytesMax = 512 << 10;

/** Whether an error says that an object is missing or damaged, and not that the store is failing. */
export const isUnreadable = (error: unknown): boolean =>
  error instanceof ParquetError ||
  isNotFound(error) ||
  (error instanceof ObjectStoreError && error.code === 'INVALID_RANGE');

/** Resolves to undefined if an object is missing or damaged. */
const unlessUnreadable = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error) => (isUnreadable(error) ? undefined : Promise.reject(error)));

/** All methods throw ObjectStoreError. */
export class StoredIndex {
  readonly #context: Pick<MaintenanceContext, 'store' | 'stopping' | 'now'>;
  readonly #metadata: TableMetadata;

  constructor(context: Pick<MaintenanceContext, 'store' | 'stopping' | 'now'>, metadata: TableMetadata) {
    this.#context = context;
    this.#metadata = metadata;
  }

  keyOf(name: string): string {
    return indexObjectOf(this.#context.store.keyOf(this.#metadata.location), name);
  }

  /** The keys of all objects, also of those that are no longer used. */
  async storedKeys(): Promise<Set<string>> {
    const { store, stopping: signal } = this.#context;
    const keys = new Set<string>();
    for await (const { key } of store.list(this.keyOf(''), { signal })) keys.add(key);
    return keys;
  }

  /** The keys of the root and its segments. */
  async usedKeys(): Promise<string[]> {
    const name = rootNameOf(this.#metadata.properties);
    return name === undefined ? [] : this.keysOf(name, await this.readRoot(name));
  }

  /** The keys of any root and its segments. */
  keysOf(name: string | undefined, { segments = [], rollUps = [] }: Partial<IndexRoot> = {}): string[] {
    return name === undefined ? [] : [{ name }, ...segments, ...rollUps].map((one) => this.keyOf(one.name));
  }

  /** Undefined if it is missing or damaged. */
  readRoot(name: string): Promise<IndexRoot | undefined> {
    const { store, stopping: signal } = this.#context;
    return unlessUnreadable(store.get(this.keyOf(name), { signal }).then(parseRoot));
  }

  /** Stores a root or a segment, and returns its name. */
  async put(content: Uint8Array | { readonly path: string }): Promise<string> {
    const name = randomUUID();
    await this.#context.store.put(this.keyOf(name), content, { signal: this.#context.stopping });
    return name;
  }

  /** Deletes segments that no root has named. */
  async discard(segments: readonly { readonly name: string }[]): Promise<void> {
    const keys = segments.map(({ name }) => this.keyOf(name));
    if (keys.length > 0) await this.#context.store.delete(keys, { signal: this.#context.stopping });
  }

  /** Undefined if the segment is missing or damaged. */
  filesOf(segment: Segment): Promise<IndexedFile[] | undefined> {
    return unlessUnreadable(readIndexedFiles(this.#readerOf(this.keyOf(segment.name)), segment));
  }

  /** The entries of some files of a segment. They are read while a new segment is written. */
  inputOfSegment(segment: Segment, files: SegmentInput['files']): SegmentInput {
    return { files, sources: [entriesOfSegment(this.#readerOf(this.keyOf(segment.name)), segment)] };
  }

  /** Reads the trace ids of a data file. Also throws ParquetError. */
  async inputOfFile({ id, uri, bytes, minMs, isOwn, isPlain }: SpanFile): Promise<SegmentInput> {
    const read = this.#readerOf(this.#context.store.keyOf(uri));
    const file = bytes <= wholeBytesMax ? bytesReader(await read(0, bytes)) : { size: bytes, read };
    const idField = fieldIdOf(this.#metadata, 'trace_id');
    const hashes = await hashesOfFile(file, (fieldId) => (fieldId === undefined ? isPlain : fieldId === idField));
    const entries = hashes.reduce((sum, { length }) => sum + length, 0);
    // Another engine may have put a file into the partition of any hour.
    const timeMs = isOwn ? minMs : Number.NaN;
    return { files: [{ id, timeMs, entries }], sources: hashes.map((sorted) => entrySource(sorted)) };
  }

  /**
   * Stores a segment by way of the writer's disk. Also throws ParquetError.
   * @param parts the files or segments of the inputs
   */
  async writeSegment(
    inputs: readonly SegmentInput[],
    parts: readonly Pick<Segment, 'minMs' | 'maxMs'>[],
    hotFiles: MaintenanceContext['hotFiles'],
  ): Promise<{ readonly segment: Segment; readonly files: readonly IndexedFile[] }> {
    const { store, stopping, now } = this.#context;
    await using scratch = new ScratchFiles({ store, stopping, hotFiles });
    const path = scratch.newPath();
    await writeFile(path, writeSegment(inputs), { signal: stopping });
    const name = await this.put({ path });
    const files = inputs.flatMap((input) => input.files).filter((file) => file !== undefined);
    const minMs = Math.min(...parts.map((part) => part.minMs));
    const maxMs = Math.max(...parts.map((part) => part.maxMs));
    return { segment: { name, minMs, maxMs, builtMs: now(), ...sizeOfSegment(files) }, files };
  }

  #readerOf(key: string): ReadRange {
    const { store, stopping: signal } = this.#context;
    return (start, end) => store.get(key, { range: { offset: start, length: end - start }, signal });
  }
}
