import { RemainingRows, type RowRange, rowGroupOfBatch } from '@signaldb/columns';
import type { MemoryConsumer } from '@signaldb/runtime';
import { type TraceFilter, type TraceMatch, traceFilterKind } from '@signaldb/side-files/trace-index';
import { PlacesOfTenants, type SpanFile, type SpanGroup, spanGroup, type TracePlaces } from '@signaldb/trace-engine';
import type { RecordBatch } from 'apache-arrow';
import { fileId, type TableFile } from '../files/table-file.ts';
import { noteRowsRead } from '../query/query-stages.ts';
import { type StoredRows, sourceOf } from '../row-groups/row-groups.ts';
import {
  allGroups,
  bytesOfRows,
  type GroupOpener,
  type ScanContext,
  type TenantTables,
} from '../row-groups/scan-tables.ts';
import { summaryOf } from './span-summary.ts';

export interface SpanGroupsOptions extends Omit<ScanContext, 'reader'> {
  /** Memory for notes on which traces are in which files, for all tenants, in bytes. */
  readonly placesBytesMax: number;
}

/** Opening this many files takes some hundred milliseconds, once. */
const manyFiles = 300;

export interface OpenSpansOptions {
  /** The top-level columns that the query reads. All if absent. */
  readonly columns?: readonly string[] | undefined;
  /** Only files and batches that may have spans of this trace. 32 hexadecimal digits in lower case. */
  readonly traceId?: string | undefined;
  /** Whether committed files are returned unopened, for queries that summaries or cached results may serve. */
  readonly opensOnDemand?: boolean | undefined;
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
   * Opens files and batches of `traces`: all of these, or those that may have spans of one trace. For one trace, only its
   * spans are fetched from the writers' memory. Otherwise, the named top-level columns are fetched from there, or all columns
   * if there are no names.
   */
  async open(
    tables: TenantTables,
    files: readonly TableFile[],
    { columns, traceId, opensOnDemand = false }: OpenSpansOptions,
  ): Promise<{ readonly groups: SpanGroup[]; readonly files: SpanFile[] }> {
    const { tenant } = tables;
    if (files.length > manyFiles) this.#tenantsWithManyFiles.add(tenant);
    const summary = (file: TableFile) => summaryOf(this.#options, tenant, file, tables.tables.get('traces')!.columns);
    const opener: GroupOpener<SpanGroup> = {
      batchRows: traceId === undefined ? { columns } : { traceId },
      ofBatch: (file, batch) => this.#ofBatch(file, batch, traceId),
      ofFile: (file, openRows) => this.#ofFile(file, openRows, traceId, () => summary(file)),
    };
    const open = async (some: readonly TableFile[]) => allGroups(await tables.open(opener, some));
    const { later = [], now = [] } = Object.groupBy(files, ({ source }) =>
      opensOnDemand && source.kind === 'object' ? 'later' : 'now',
    );
    const spanFile = (file: TableFile): SpanFile => {
      let groups: Promise<SpanGroup[]> | undefined;
      return {
        ...sourceOf(file),
        rows: file.rows,
        bytes: file.bytes,
        summary: () => summary(file),
        groups: () => (groups ??= open([file])),
      };
    };
    return { groups: await open(now), files: later.map(spanFile) };
  }

  #ofBatch(file: TableFile, batch: RecordBatch, traceId: string | undefined): SpanGroup[] {
    const id = fileId(file.source);
    // The few rows of one trace aren't worth a place in the cache.
    if (traceId !== undefined)
      return batch.numRows > 0 ? [spanGroup(`${id} ${traceId}`, rowGroupOfBatch(batch), file)] : [];
    const onRead = () => noteRowsRead({ key: id });
    onRead();
    return [
      spanGroup(id, this.#options.rowGroups.ofBatch(file, batch), { times: file.times, bytes: file.bytes, onRead }),
    ];
  }

  async #ofFile(
    file: TableFile,
    open: () => Promise<StoredRows>,
    traceId: string | undefined,
    summary: SpanGroup['summary'],
  ): Promise<SpanGroup[]> {
    const found = traceId === undefined ? undefined : (await this.#filterOf(file))?.lookup(traceId);
    if (found?.length === 0) return [];
    const rows = await open();
    const spans = this.#spans.get(rows) ?? rows.groups.map((_, i) => ({ ...this.#spanGroup(file, rows, i), summary }));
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
      ordinal: i,
      times: file.times,
      bytes: bytesOfRows(file, rows.rows),
      fingerprints: async () => (await this.#fingerprintsOf(file))?.(i),
      traceRows: matching && rows instanceof RemainingRows ? rows.rangeOf(matching) : matching,
      onRead: () => noteRowsRead({ file: key, key: `${key} ${i}` }),
      // Side files count deleted rows too.
      ...(!(rows instanceof RemainingRows) && {
        rowsOfTraces: async (fingerprints: readonly number[]) =>
          rowsOfTraces(await this.#filterOf(file), i, fingerprints),
      }),
    });
  }

  /** The fingerprints by row group. Queries ask for all row groups at once, which then share one pass over the filter. */
  #fingerprintsOf(file: TableFile): Promise<FingerprintsIn | undefined> {
    const id = fileId(file.source);
    const running =
      this.#fingerprints.get(id) ??
      this.#filterOf(file)
        .then((filter) => filter?.fingerprints())
        .finally(() => this.#fingerprints.delete(id));
    this.#fingerprints.set(id, running);
    return running;
  }

  async #filterOf(file: TableFile): Promise<TraceFilter | undefined> {
    return file.hasTraceFilter ? this.#options.sideFiles.get(file, traceFilterKind) : undefined;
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
