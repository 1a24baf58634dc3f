import type { RowRange } from '@signaldb/columns';
import { ParquetError } from '@signaldb/parquet';
import type { Cache } from '@signaldb/runtime/cache';
import type { ReadRange } from '@signaldb/side-files';
import {
  openRangedFilter,
  type RangedTraceFilter,
  type TraceFilter,
  traceFilterKind,
} from '@signaldb/side-files/trace-index';
import type { SideFiles } from '../files/side-files.ts';
import { fileId, type TableFile } from '../files/table-file.ts';
import { isFetchedWhole } from '../row-groups/file-reader.ts';

/** A row group that may have a trace. Filters of version 1 don't have its rows. */
export interface FilterMatch {
  readonly rowGroups: readonly number[];
  readonly rows?: RowRange;
}

export interface TraceFiltersOptions {
  readonly sideFiles: SideFiles;
  /** Caches parts of filters, and fingerprints. */
  readonly cache: Cache;
  /** The filters of committed files with more rows are read by range. */
  readonly wholeRowsMax: number;
}

const blockBytes = 32 << 10;

/** Reads the trace-id filters of files. Results are undefined if a file has no filter that can be used. */
export class TraceFilters {
  readonly #options: TraceFiltersOptions;

  constructor(options: TraceFiltersOptions) {
    this.#options = options;
  }

  /** The matches of each fingerprint. */
  matches(file: TableFile, fingerprints: readonly number[]): Promise<FilterMatch[][] | undefined> {
    return this.#use(file, (filter) => Promise.all(fingerprints.map((one) => filter.withFingerprint(one))));
  }

  /** The sorted fingerprints of each row group, up to the last one that has any. */
  async fingerprints(file: TableFile): Promise<readonly Uint32Array[] | undefined> {
    // A scan has this file's ids anyway, so the filter would double its requests.
    if (isFetchedWhole(file)) return undefined;
    const key = `${fileId(file.source)} fingerprints`;
    const found = await this.#options.cache.load(
      key,
      () => this.#use(file, async (filter) => filter.fingerprints()),
      (groups = []) => groups.reduce((sum, { byteLength }) => sum + byteLength + 256, 512),
    );
    if (!found) this.#options.cache.delete(key); // `SideFiles` decides when to look again.
    return found;
  }

  async #use<T>(
    file: TableFile,
    read: (filter: TraceFilter | RangedTraceFilter) => Promise<T>,
  ): Promise<T | undefined> {
    const { sideFiles, wholeRowsMax } = this.#options;
    if (!file.hasTraceFilter) return undefined;
    if (file.source.kind !== 'object' || file.rows <= wholeRowsMax) {
      const whole = await sideFiles.get(file, traceFilterKind);
      return whole && read(whole);
    }
    const key = fileId(file.source);
    const opened = await sideFiles.getInParts(
      file,
      { name: traceFilterKind.name, key },
      async (readRange, onDamaged) => ({
        filter: await openRangedFilter(this.#inBlocks(key, readRange)),
        onDamaged,
        bytes: 1024,
      }),
    );
    return (
      opened &&
      read(opened.filter).catch((error) =>
        error instanceof ParquetError ? void opened.onDamaged(error) : Promise.reject(error),
      )
    );
  }

  /** Reads short ranges by way of the aligned blocks around them, which serve the look-ups of other traces too. */
  #inBlocks(key: string, read: ReadRange): ReadRange {
    const readBlock = async (start: number) => {
      const blockKey = `${key} filter at ${start}`;
      const block = await this.#options.cache.load(
        blockKey,
        // Copied, because it may be a view of a longer read.
        async () => new Uint8Array(await read(start, start + blockBytes)),
        ({ length }) => length + 512,
      );
      if (block.length === 0) this.#options.cache.delete(blockKey); // The store may have failed.
      return block;
    };
    return async (start, end) => {
      if (end - start > blockBytes) return read(start, end);
      const first = start - (start % blockBytes);
      const second = first + blockBytes;
      if (end <= second) return (await readBlock(first)).subarray(start - first, end - first);
      const [head, tail] = await Promise.all([readBlock(first), readBlock(second)]);
      return Buffer.concat([head.subarray(start - first), tail.subarray(0, end - second)]);
    };
  }
}
