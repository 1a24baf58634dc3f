import { RemainingRows, type RowRange, rowGroupOfBatch } from '@signaldb/columns';
import type { MemoryConsumer } from '@signaldb/runtime';
import type { TraceFilter, TraceMatch } from '@signaldb/side-files/trace-index';
import {
  type Examples,
  openSummary,
  PlacesOfTenants,
  type SpanGroup,
  spanGroup,
  summarizedRowsMin,
  summaryKind,
  type TracePlaces,
  valueCountsKind,
} from '@signaldb/trace-engine';
import type { RecordBatch } from 'apache-arrow';
import type { TableColumn } from '../columns/table-columns.ts';
import type { FileAccess } from '../files/file-access.ts';
import type { SideFileKind } from '../files/side-files.ts';
import { fileId, storedSource, type TableFile } from '../files/table-file.ts';
import { noteRowsRead } from '../query/query-stages.ts';
import type { RowGroups, StoredRows } from '../row-groups/row-groups.ts';
import type { OpenTables } from '../tables/table-reader.ts';

export interface SpanGroupsOptions {
  readonly rowGroups: RowGroups;
  readonly access: FileAccess;
  /** Memory for notes on which traces are in which files, for all tenants, in bytes. */
  readonly placesBytesMax: number;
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

type FingerprintsIn = ReturnType<TraceFilter['fingerprints']>;

/** Gives the rows of `traces` as row groups for the trace engine. */
export class SpanGroups {
  readonly #options: SpanGroupsOptions;
  /** The row groups of each open file, for queries of all traces. */
  readonly #spans = new WeakMap<StoredRows, readonly SpanGroup[]>();
  readonly #places: PlacesOfTenants;
  /** What is being calculated, by file. */
  readonly #fingerprints = new Map<string, Promise<FingerprintsIn | undefined>>();
  /** By the bytes of the side file, so that they end with its time in the cache. */
  readonly #summaries = new WeakMap<Uint8Array, Promise<ReadonlyMap<number, Examples>>>();
  readonly #tenantsWithManyFiles = new Set<string>();

  constructor(options: SpanGroupsOptions) {
    this.#options = options;
    this.#places = new PlacesOfTenants({ bytesMax: options.placesBytesMax });
  }

  /** The memory of the notes on where traces are. */
  get placesMemory(): MemoryConsumer {
    return { bytes: () => this.#places.bytes, shrink: () => this.#places.clear() };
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
    const recent = all.filter(({ source }) => source.kind === 'batch');
    const stored = all.filter(({ source }) => source.kind !== 'batch');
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

  #ofBatch(file: TableFile, batch: RecordBatch): SpanGroup {
    const id = fileId(file.source);
    const onRead = () => noteRowsRead({ key: id });
    onRead();
    return spanGroup(id, this.#options.rowGroups.ofBatch(file, batch), {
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
    const found = traceId === undefined ? undefined : (await this.#filterOf(file))?.lookup(traceId);
    if (found?.length === 0) return [];
    const rows = await this.#options.rowGroups.ofFile(tenant, file, tableColumns);
    const spans = this.#spans.get(rows) ?? rows.groups.map((_, i) => this.#spanGroup(file, rows, i));
    this.#spans.set(rows, spans);
    const opened = spans.flatMap((group, i) => {
      const matches = found?.filter(({ rowGroups }) => rowGroups.includes(i));
      if (matches?.length === 0 || group.rows.rows === 0) return [];
      return matches ? this.#spanGroup(file, rows, i, rowsOfMatches(matches)) : group;
    });
    for (const { onRead } of opened) onRead?.();
    return opened;
  }

  /** @param matching the rows of one trace, numbered as in the file */
  #spanGroup(file: TableFile, { key, groups }: StoredRows, i: number, matching?: RowRange): SpanGroup {
    const rows = groups[i]!;
    return spanGroup(`${key} ${i}`, rows, {
      times: file.times,
      bytes: Math.round((file.bytes * rows.rows) / Math.max(1, file.rows)),
      fingerprints: async () => (await this.#fingerprintsOf(file))?.(i),
      traceRows: matching && rows instanceof RemainingRows ? rows.rangeOf(matching) : matching,
      onRead: () => noteRowsRead({ file: key, key: `${key} ${i}` }),
      // Side files count deleted rows too.
      ...(!(rows instanceof RemainingRows) && {
        examples: async () => (await this.#summaryOf(file))?.get(i),
        valueCounts: async () => (await this.#sideFileOf(file, valueCountsKind))?.get(i),
        rowsOfTraces: async (fingerprints: readonly number[]) =>
          rowsOfTraces(await this.#filterOf(file), i, fingerprints),
      }),
    });
  }

  async #sideFileOf<T>({ source, rows }: TableFile, kind: SideFileKind<T>): Promise<T | undefined> {
    return source.kind === 'object' && rows >= summarizedRowsMin
      ? this.#options.access.sideFile(source, kind)
      : undefined;
  }

  async #summaryOf(file: TableFile): Promise<ReadonlyMap<number, Examples> | undefined> {
    const bytes = await this.#sideFileOf(file, summaryKind);
    if (bytes === undefined) return undefined;
    const key = `${fileId(file.source)} summary`;
    const summary = this.#summaries.get(bytes) ?? openSummary(bytes, { cache: this.#options.rowGroups.cache, key });
    this.#summaries.set(bytes, summary);
    return summary;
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

/** The rows that traces have in a row group. Undefined if the file has no trace filter, or one without rows (version 1). */
function rowsOfTraces(
  filter: TraceFilter | undefined,
  rowGroup: number,
  fingerprints: readonly number[],
): RowRange[] | undefined {
  const matches = filter && fingerprints.flatMap((fingerprint) => filter.withFingerprint(fingerprint));
  const ranges = matches?.filter(({ rowGroups }) => rowGroups.includes(rowGroup)).map(({ rows }) => rows);
  return ranges?.every((range) => range !== undefined) ? ranges : undefined;
}
