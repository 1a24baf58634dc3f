// When the rows of a table's files and manifests end, as retention sees it.

import {
  type DataFile,
  type PlannedFile,
  type PlannedManifest,
  type TableMetadata,
  totalBytes,
} from '@signaldb/iceberg';
import { ifPresent, type ObjectStore } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import type { TimeColumn } from '@signaldb/tables';
import pMap from 'p-map';
import { endOfRows } from '../../files/row-times.ts';

/** Rows are from the future if their time is later than now by more than the difference that clocks may have. */
export const futureMs = 86_400_000;

/** When data files were stored, as Unix time in milliseconds, by their URIs. */
export type StoredTimes = Map<string, number>;

/** The size of a manifest's files, and bounds of the times at which their rows end. */
interface ManifestExtent {
  readonly bytes: number;
  readonly firstEndMs: number;
  readonly lastEndMs: number;
}

/** Manifests never change, so retention reads one again only if it may have something to remove. */
const extents = new Cache<ManifestExtent>({ name: 'manifest extents', entriesMax: 20_000 });

/** A file with the time of its newest rows, and the sequence number of the commit that added it. */
export interface DatedFile {
  readonly file: DataFile;
  readonly endMs: number;
  readonly sequence: number;
}

/**
 * The time of a file's newest rows. If it can't be right, because it is in the future or before OpenTelemetry existed,
 * the time at which the file was stored is used. So senders with a wrong clock neither fill the store permanently nor
 * lose the rows that they have just sent.
 */
export class FileTimes {
  readonly #store: ObjectStore;
  readonly #metadata: TableMetadata;
  readonly #column: TimeColumn | undefined;
  readonly #nowMs: number;
  readonly #stored: StoredTimes;
  readonly #used = new Set<string>();

  constructor(
    store: ObjectStore,
    metadata: TableMetadata,
    column: TimeColumn | undefined,
    nowMs: number,
    stored: StoredTimes,
  ) {
    this.#store = store;
    this.#metadata = metadata;
    this.#column = column;
    this.#nowMs = nowMs;
    this.#stored = stored;
  }

  /** Removes entries of files that weren't needed this time. */
  forgetOthers(): void {
    for (const path of this.#stored.keys()) if (!this.#used.has(path)) this.#stored.delete(path);
  }

  of(planned: readonly PlannedFile[]): Promise<DatedFile[]> {
    const dated = async ({ file, fileSequenceNumber: sequence }: PlannedFile) => ({
      file,
      endMs: await this.#endOf(file),
      sequence,
    });
    return pMap(planned, dated, { concurrency: statsAtOnce });
  }

  /** Adds the extents to manifests that were planned without conditions on their files. */
  ofManifests(manifests: readonly PlannedManifest[]): Promise<(PlannedManifest & ManifestExtent)[]> {
    const extended = async (planned: PlannedManifest) => {
      const key = `${this.#column?.id} ${planned.manifest['manifest-path']}`;
      const extent = extents.get(key) ?? (await this.#extentOf(planned));
      extents.set(key, extent);
      return { ...planned, ...extent };
    };
    return pMap(manifests, extended, { concurrency: manifestsAtOnce });
  }

  async #extentOf({ plan }: PlannedManifest): Promise<ManifestExtent> {
    const dated = await this.of((await plan()).files);
    let firstEndMs = Infinity;
    let lastEndMs = -Infinity;
    for (const { file, endMs } of dated) {
      // Rows from the future count with their own time once it is near.
      const ownMs = (this.#column && endOfRows(file, this.#metadata, this.#column)) ?? 0;
      const laterMs = ownMs > unknownUntilMs ? ownMs : endMs;
      firstEndMs = Math.min(firstEndMs, endMs, laterMs);
      lastEndMs = Math.max(lastEndMs, endMs, laterMs);
    }
    return { bytes: totalBytes(dated.map(({ file }) => file)), firstEndMs, lastEndMs };
  }

  async #endOf(file: DataFile): Promise<number> {
    // Without a time column, the oldest commits are considered to have the oldest rows.
    if (!this.#column) return 0;
    const endMs = endOfRows(file, this.#metadata, this.#column);
    if (endMs !== undefined && endMs > unknownUntilMs && endMs <= this.#nowMs + futureMs) return endMs;
    return this.#storedAt(file['file-path']);
  }

  async #storedAt(path: string): Promise<number> {
    this.#used.add(path);
    const known = this.#stored.get(path);
    if (known !== undefined) return known;
    const found = await ifPresent(this.#store.stat(this.#store.keyOf(path)));
    // The table is damaged. This is no reason to keep the rows of its other files permanently.
    if (!found) return this.#nowMs;
    this.#stored.set(path, found.modified.getTime());
    return found.modified.getTime();
  }
}

const statsAtOnce = 16;
const manifestsAtOnce = 4;

/** The signals' tables store rows without a usable time in the first hour of 1970. */
const unknownUntilMs = 3_600_000;
