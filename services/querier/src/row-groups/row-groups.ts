// The files of any table as row groups, for engines that scan columns. All of them share one cache of columns.

import {
  type Constant,
  type OpenOptions,
  openRowGroups,
  openSingleRowGroups,
  RemainingRows,
  type RowGroup,
  rowGroupOfBatch,
  withConstants,
} from '@signaldb/columns';
import type { ByteReader, SchemaElement } from '@signaldb/parquet';
import type { FooterPlaces } from '@signaldb/parquet/scan';
import { PartialResults, type Source } from '@signaldb/query-kit/partial-results';
import { orAborted } from '@signaldb/runtime/async';
import type { Cache } from '@signaldb/runtime/cache';
import type { RecordBatch } from 'apache-arrow';
import pMap from 'p-map';
import { projectFile } from '../columns/project-file.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { Caches } from '../files/caches.ts';
import { namingDamage, ownUriOf } from '../files/damaged-files.ts';
import type { FileOrigins } from '../files/fetch-file.ts';
import {
  type FetchBatches,
  isRemoteBatch,
  type ReadBatchesOptions,
  readBatches,
  selectorKey,
} from '../files/read-batches.ts';
import { fileId, storedSource, type TableFile, unrestricted } from '../files/table-file.ts';
import { fileReader, gapOf } from './file-reader.ts';
import { withoutHiddenRows } from './hidden-rows.ts';

export interface RowGroupsOptions {
  /** The numbers of a file's deleted rows, in ascending order. */
  readonly deletedRows: (tenant: string, file: TableFile) => Promise<Uint32Array>;
  readonly origins: FileOrigins;
  /** Default: `readBatches`. */
  readonly fetchBatches?: FetchBatches | undefined;
  readonly caches: Pick<Caches, 'columns' | 'results' | 'footers' | 'batches'>;
}

/** The row groups of a file, without deleted and hidden rows. */
export interface StoredRows {
  /** Identifies the file together with its delete files. */
  readonly key: string;
  readonly groups: readonly (RowGroup | RemainingRows)[];
  /** The memory of the marks of deleted rows, and of the file if all of it was fetched. */
  readonly bytes: number;
  /** Whether a column has been renamed or dropped since the file was written. */
  readonly isAltered?: boolean;
}

const groupsAtOnce = 16;
/** The objects of a batch's schema and columns. */
const batchBytesMin = 16 << 10;

/** The memory that the footer of a row group takes at most. */
const footerBytesOf = ({ leaves }: Pick<RowGroup, 'leaves'>): number => 1024 + 160 * leaves.size;

const bytesOfFooter = ({ groups, bytes }: StoredRows): number =>
  groups.reduce((sum, group) => sum + footerBytesOf(group), bytes);

/** Decoded columns are cached by name, and a name may mean another column after the table was changed. */
const idOf = (file: TableFile): string => fileId(file.source) + (file.projection?.revision ?? '');

/** A file with its deletions and its policy, or a batch, as the cache of partial results knows it. */
export const sourceOf = (file: TableFile): Source => ({
  key:
    [idOf(file), ...(file.deletes ?? []).map(({ uri }) => uri).sort()].join(' without ') +
    (file.policy ? ` without rows hidden by ${file.policy.key}` : ''),
  times: file.times,
});

/** Opens files and recent batches as row groups, and keeps their footers and decoded columns. */
export class RowGroups {
  readonly #options: RowGroupsOptions;
  readonly cache: Cache;
  readonly results: PartialResults;

  constructor(options: RowGroupsOptions) {
    this.#options = options;
    this.cache = options.caches.columns;
    this.results = new PartialResults(options.caches.results);
  }

  /** Opens a hot or cold file. Returns the same object for as long as the file is cached. */
  ofFile(tenant: string, file: TableFile, columns: readonly TableColumn[]): Promise<StoredRows> {
    const { key } = sourceOf(file);
    const read = async (): Promise<StoredRows> => {
      if (file.policy) {
        const all = await this.ofFile(tenant, unrestricted(file), columns);
        const groups = await pMap(all.groups, (group) => withoutHiddenRows(group, file.policy), {
          concurrency: groupsAtOnce,
        });
        return { ...all, key, groups, bytes: all.bytes + Math.ceil(file.rows / 8) };
      }
      const { opened, constants, isAltered, bytesInMemory } = await this.#open(file, columns, openRowGroups);
      const all = opened.map((group) => withConstants(group, constants));
      const deleted = file.deletes ? await this.#options.deletedRows(tenant, file) : new Uint32Array(0);
      return {
        key,
        groups: withoutRows(all, deleted, key),
        bytes: (file.deletes ? Math.ceil(file.rows / 8) : 0) + bytesInMemory,
        isAltered,
      };
    };
    return this.#options.caches.footers.load(key, read, bytesOfFooter);
  }

  /** Opens one row group of a committed file without deleted rows. It reads only that group's part of the footer. */
  async singleOfFile(file: TableFile, columns: readonly TableColumn[], places: FooterPlaces, ordinal: number) {
    const { opened, constants } = await this.#options.caches.footers.load(
      `${idOf(file)} by row group`,
      () => this.#open(file, columns, (reader, options) => openSingleRowGroups(reader, places, options)),
      () => 4096 + 8 * places.groups.length,
    );
    return withConstants(await namingDamage(file.source, opened(ordinal)), constants);
  }

  /** Opens a file with the names that its columns have in the table now. */
  async #open<T>(
    file: TableFile,
    columns: readonly TableColumn[],
    open: (reader: ByteReader, options: OpenOptions) => Promise<T>,
  ) {
    const source = storedSource(file);
    const reader = await namingDamage(source, fileReader(this.#options.origins, file, source));
    let constants: ReadonlyMap<string, Constant> = new Map();
    let isAltered = false;
    const rename = (stored: readonly SchemaElement[]) => {
      const projected = projectFile(stored, columns, file.projection);
      ({ constants, isAltered } = projected);
      return projected.schema;
    };
    const options = { cache: this.cache, key: idOf(file), uri: ownUriOf(source), gapBytesMax: gapOf(source), rename };
    const opened = await namingDamage(source, open(reader, options));
    return { opened, constants, isAltered, bytesInMemory: reader.bytesInMemory ?? 0 };
  }

  /** See {@link readBatches}. Queries share the copies. The missing ones are fetched in one call. */
  async fetchBatches(
    files: readonly TableFile[],
    { signal, ...rows }: ReadBatchesOptions,
  ): Promise<ReadonlyMap<TableFile, RecordBatch>> {
    signal?.throwIfAborted();
    const { origins, caches, fetchBatches } = this.#options;
    if (!fetchBatches && !files.some(isRemoteBatch)) return readBatches(origins.clients, files, { ...rows, signal });
    const rowsKey = JSON.stringify([rows.columns, rows.traceId]) + selectorKey(rows.selector);
    const missing: TableFile[] = [];
    const fetchMissing = () => fetchBatches?.(missing, rows) ?? readBatches(origins.clients, missing, rows);
    let fetched: ReturnType<FetchBatches> | undefined;
    const entries = files.map(async (file) => {
      async function copy(): Promise<RecordBatch> {
        missing.push(file);
        fetched ??= Promise.resolve().then(fetchMissing);
        return (await fetched).get(file)!;
      }
      const key = fileId(file.source) + rowsKey;
      return [file, await caches.batches.load(key, copy, ({ data }) => batchBytesMin + data.byteLength)] as const;
    });
    return new Map(await orAborted(Promise.all(entries), signal));
  }

  /** Opens a recent batch. Queries that want other columns of the same rows use the same place in the cache. */
  ofBatch(file: TableFile, batch: RecordBatch, { selector }: ReadBatchesOptions = {}): RowGroup {
    const key = fileId(file.source) + (batch.numRows < file.rows ? selectorKey(selector) : '');
    return rowGroupOfBatch(batch, { cache: this.cache, key });
  }
}

/** @param deleted the numbers of the deleted rows, in ascending order */
function withoutRows(groups: readonly RowGroup[], deleted: Uint32Array, key: string): StoredRows['groups'] {
  if (deleted.length === 0) return groups;
  let first = 0;
  return groups.map((group) => {
    const end = first + group.rows;
    const own = deleted.filter((row) => row >= first && row < end).map((row) => row - first);
    first = end;
    return own.length === 0 ? group : new RemainingRows(group, own, key);
  });
}
