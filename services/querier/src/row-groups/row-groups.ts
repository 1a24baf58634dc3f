import { closeSync, openSync, readSync } from 'node:fs';
import { basename } from 'node:path';
import { ColumnCache, openRowGroups, type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import { GrpcError, Status } from '@signaldb/grpc';
import { bytesReader } from '@signaldb/parquet';
import {
  PlacesOfTenants,
  RemainingRows,
  type RowRange,
  type SpanGroup,
  spanGroup,
  type TracePlaces,
} from '@signaldb/trace-engine';
import type { TraceFilter, TraceMatch } from '@signaldb/trace-index';
import type { RecordBatch } from 'apache-arrow';
import type { DuckPool } from '../duck-pool.ts';
import { type FileOrigins, localPathOf, readWhole } from '../files/fetch-file.ts';
import type { FileAccess } from '../files/file-access.ts';
import { Lru } from '../files/lru.ts';
import { fileId, type StoredSource, storedSource, type TableFile } from '../files/table-file.ts';
import { noteBytesRead, noteRowsRead } from '../query-stages.ts';
import { columnNames } from '../columns/column-names.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import { deletedSpans } from './deleted-rows.ts';

export interface SpanGroupsOptions {
  readonly access: FileAccess;
  readonly origins: FileOrigins;
  /** Finds the rows that other engines have deleted. */
  readonly duck: Pick<DuckPool, 'rows'>;
  /** Memory for decoded columns, in bytes. */
  readonly cacheBytesMax: number;
  /** Memory for notes on which traces are in which files, for all tenants, in bytes. */
  readonly placesBytesMax: number;
  /** Memory for footers, in bytes. */
  readonly footerBytesMax: number;
}

/** Opening this many files takes some hundred milliseconds, once. */
const manyFiles = 300;

export interface OpenSpansOptions {
  readonly tenant: string;
  readonly columns?: readonly string[] | undefined;
  /** 32 hexadecimal digits in lower case. */
  readonly traceId?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The memory that the footer of a row group takes at most. */
const footerBytesOf = ({ leaves }: Pick<RowGroup, 'leaves'>): number => 1024 + 160 * leaves.size;
/** If fewer bytes than this lie between two parts of an object, one request fetches both. */
const gapBytesMax = 256 << 10;

/** The row groups of a file, without deleted rows. */
interface StoredRows {
  readonly groups: readonly (RowGroup | RemainingRows)[];
  /** The same row groups, for queries of all traces. */
  readonly spans: readonly SpanGroup[];
  /** The memory of the deleted rows' numbers, and of the file if all of it was fetched. */
  readonly bytes: number;
}

type FingerprintsIn = ReturnType<TraceFilter['fingerprints']>;
type ByteReader = ReturnType<typeof bytesReader>;

/** Gives the rows of `traces` as row groups for the trace engine. */
export class SpanGroups {
  readonly cache: ColumnCache;
  readonly #options: SpanGroupsOptions;
  readonly #files: Lru<StoredRows>;
  readonly #places: PlacesOfTenants;
  /** What is being calculated, by file. */
  readonly #fingerprints = new Map<string, Promise<FingerprintsIn | undefined>>();
  readonly #tenantsWithManyFiles = new Set<string>();

  constructor(options: SpanGroupsOptions) {
    this.#options = options;
    this.cache = new ColumnCache({ bytesMax: options.cacheBytesMax });
    this.#places = new PlacesOfTenants({ bytesMax: options.placesBytesMax });
    this.#files = new Lru<StoredRows>(options.footerBytesMax, ({ groups, bytes }) =>
      groups.reduce((sum, group) => sum + footerBytesOf(group), bytes),
    );
  }

  /** Whether a tenant has so many files that a query shouldn't open all of them. */
  hasManyFiles(tenant: string): boolean {
    return this.#tenantsWithManyFiles.has(tenant);
  }

  /** What is known about the files in which a tenant's traces are. */
  places(tenant: string): TracePlaces {
    return this.#places.of(tenant);
  }

  /**
   * Opens the files and batches of `traces`: all of them, or those that may have spans of one trace. For one trace, only its
   * spans are fetched from the writers' memory. Otherwise, the named top-level columns are fetched from there, or all columns
   * if there are no names. Rejects with NOT_FOUND if one of the batches is gone.
   */
  async open(
    { tables, files }: OpenTables,
    { tenant, columns, traceId, signal }: OpenSpansOptions,
  ): Promise<SpanGroup[]> {
    const { files: all, columns: tableColumns } = tables.get('traces')!;
    if (all.length > manyFiles) this.#tenantsWithManyFiles.add(tenant);
    const [recent, stored] = [true, false].map((isRecent) =>
      all.filter(({ source }) => (source.kind === 'batch') === isRecent),
    ) as [TableFile[], TableFile[]];
    const opened = Promise.all(stored.map((file) => this.#groupsOf(tenant, file, tableColumns, traceId)));
    if (traceId !== undefined) {
      const [ofTrace, ofFiles] = await Promise.all([files.readBatches(recent, { traceId, signal }), opened]);
      const found = [...ofTrace].filter(([, { numRows }]) => numRows > 0);
      // So few rows aren't worth a place in the cache.
      const groups = found.map(([file, batch]) =>
        spanGroup(`${fileId(file.source)} ${traceId}`, rowGroupOfBatch(batch), file),
      );
      return [...groups, ...ofFiles.flat()];
    }
    const [batches, ofFiles] = await Promise.all([files.readBatches(recent, { columns, signal }), opened]);
    return [...[...batches].map(([file, batch]) => this.#ofBatch(file, batch)), ...ofFiles.flat()];
  }

  /** Queries that want other columns of the batch use the same place in the cache. */
  #ofBatch(file: TableFile, batch: RecordBatch): SpanGroup {
    const id = fileId(file.source);
    const onRead = () => noteRowsRead({ key: id });
    onRead();
    return spanGroup(id, rowGroupOfBatch(batch, { cache: this.cache, key: id }), {
      times: file.times,
      bytes: file.bytes,
      onRead,
    });
  }

  async #groupsOf(
    tenant: string,
    file: TableFile,
    tableColumns: readonly TableColumn[],
    traceId: string | undefined,
  ): Promise<SpanGroup[]> {
    const source = storedSource(file);
    const found = traceId === undefined ? undefined : (await this.#filterOf(file))?.lookup(traceId);
    if (found?.length === 0) return [];
    const deletes = (file.deletes ?? []).map(({ uri }) => uri).sort();
    const key = [fileId(source), ...deletes].join(' without ');
    const { groups, spans } = await this.#files.get(key, async () => {
      const reader = await this.#reader(file, source);
      const all = await openRowGroups(reader, {
        ...{ cache: this.cache, key: fileId(source), gapBytesMax: gapOf(source) },
        nameOf: columnNames(tableColumns),
      });
      const rows = withoutRows(all, await deletedSpans(this.#options, tenant, file), key);
      return {
        ...rows,
        spans: rows.groups.map((_, i) => this.#spanGroup(file, key, rows.groups, i)),
        bytes: rows.bytes + (reader.bytesInMemory ?? 0),
      };
    });
    const opened = spans.flatMap((group, i) => {
      const matches = found?.filter(({ rowGroups }) => rowGroups.includes(i));
      if (matches?.length === 0 || group.rows.rows === 0) return [];
      return matches ? this.#spanGroup(file, key, groups, i, rowsOfMatches(matches)) : group;
    });
    for (const { onRead } of opened) onRead?.();
    return opened;
  }

  /** @param matching the rows of one trace, numbered as in the file */
  #spanGroup(file: TableFile, key: string, groups: StoredRows['groups'], i: number, matching?: RowRange): SpanGroup {
    const rows = groups[i]!;
    return spanGroup(`${key} ${i}`, rows, {
      times: file.times,
      bytes: Math.round((file.bytes * rows.rows) / Math.max(1, file.rows)),
      fingerprints: async () => (await this.#fingerprintsOf(file))?.(i),
      traceRows: matching && rows instanceof RemainingRows ? rows.rangeOf(matching) : matching,
      onRead: () => noteRowsRead({ file: key, key: `${key} ${i}` }),
    });
  }

  /** The fingerprints by row group. Queries ask for all row groups at once, which then share one pass over the filter. */
  #fingerprintsOf(file: TableFile): Promise<FingerprintsIn | undefined> {
    const id = fileId(storedSource(file));
    const running =
      this.#fingerprints.get(id) ??
      this.#filterOf(file)
        .then((filter) => filter?.fingerprints())
        .finally(() => this.#fingerprints.delete(id));
    this.#fingerprints.set(id, running);
    return running;
  }

  async #filterOf(file: TableFile): Promise<TraceFilter | undefined> {
    return file.hasTraceFilter ? this.#options.access.traceFilter(storedSource(file)) : undefined;
  }

  async #reader(file: TableFile, source: StoredSource): Promise<ByteReader & { readonly bytesInMemory?: number }> {
    const { origins } = this.#options;
    if (source.kind === 'hot') {
      const local = localReader(source.path, file.bytes);
      // The path that a writer on another machine names doesn't exist here.
      if (await canRead(local)) return local;
      const whole = await readWhole(origins, source);
      const { size, read } = bytesReader(whole);
      // Copied, so that columns in the cache don't keep the whole file in memory.
      return { size, read: async (start, end) => new Uint8Array(await read(start, end)), bytesInMemory: size };
    }
    const { store } = origins;
    return {
      size: file.bytes,
      read(start, end) {
        noteBytesRead(end - start);
        return store.get(store.keyOf(source.uri), { range: { offset: start, length: end - start } });
      },
    };
  }
}

/** @param deleted the numbers of the deleted rows, in ascending order */
function withoutRows(groups: readonly RowGroup[], deleted: Uint32Array, key: string): Omit<StoredRows, 'spans'> {
  if (deleted.length === 0) return { groups, bytes: 0 };
  let first = 0;
  const left = groups.map((group) => {
    const end = first + group.rows;
    const own = deleted.filter((row) => row >= first && row < end).map((row) => row - first);
    first = end;
    return own.length === 0 ? group : new RemainingRows(group, own, key);
  });
  return { groups: left, bytes: deleted.byteLength };
}

/**
 * The range from the first to the last match. Undefined if a match doesn't say its rows. Several traces may have the
 * same fingerprint.
 */
function rowsOfMatches(matches: readonly TraceMatch[]): RowRange | undefined {
  const ranges = matches.flatMap(({ rows }) => rows ?? []);
  if (ranges.length < matches.length) return undefined;
  return { from: Math.min(...ranges.map(({ from }) => from)), to: Math.max(...ranges.map(({ to }) => to)) };
}

const gapOf = (source: StoredSource): number => (localPathOf(source) === undefined ? gapBytesMax : 64 << 10);

async function canRead({ read }: ByteReader): Promise<boolean> {
  try {
    await read(0, 1);
    return true;
  } catch (error) {
    if (error instanceof GrpcError && error.code === Status.NOT_FOUND) return false;
    throw error;
  }
}

/**
 * Reads ranges of a writer's file on this machine. It was written a moment ago, so its bytes are still in memory, and the
 * event loop waits only for microseconds. Reading them in a thread would take several turns of the event loop, each of
 * which can take tens of milliseconds during ingest.
 */
function localReader(path: string, size: number): ByteReader {
  return {
    size,
    async read(start, end) {
      const file = openFile(path);
      try {
        const bytes = Buffer.allocUnsafe(end - start);
        const bytesRead = readSync(file, bytes, 0, bytes.length, start);
        noteBytesRead(bytesRead);
        return bytes.subarray(0, bytesRead);
      } finally {
        closeSync(file);
      }
    },
  };
}

function openFile(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new GrpcError(Status.NOT_FOUND, `the file ${basename(path)} was deleted`, undefined, { cause: error });
  }
}
