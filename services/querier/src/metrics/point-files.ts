// The files and batches of the tables of metrics, as row groups for the metric engine.
import { openSeriesIndex, type PointGroup, type SeriesIndexFile } from '@signaldb/metric-engine';
import { ObjectStoreError } from '@signaldb/object-store';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { isSortedFile } from '@signaldb/tables';
import pMap from 'p-map';
import type { TableColumn } from '../columns/table-columns.ts';
import { isFileGone } from '../files/fetch-file.ts';
import { sideFileSource, type TableFile } from '../files/table-file.ts';
import { noteBytesRead } from '../query/query-stages.ts';
import type { StoredRows } from '../row-groups/row-groups.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import type { MetricContext } from './context.ts';

const opensAtOnce = 32;

/** The directory of a file's series index. Its sections are read when a query needs them, so it isn't fetched whole. */
async function seriesIndexOf(
  { store, rowGroups: { cache } }: MetricContext,
  table: string,
  { source }: TableFile,
  { key, groups }: StoredRows,
): Promise<SeriesIndexFile | undefined> {
  if (source.kind !== 'object' || !isSortedFile(source.uri)) return undefined;
  const cacheKey = `${key}\0series index`;
  const known = cache.get<{ readonly value: SeriesIndexFile | undefined }>(cacheKey);
  if (known) return known.value;
  const { uri } = sideFileSource(source, 'seriesIndex') as typeof source;
  const value = await openSeriesIndex(rangeReader(store, store.keyOf(uri)), table, groups);
  return cache.derived(cacheKey, () => ({ value, bytes: value?.bytes ?? 256 }));
}

/** A side file that is missing or too short reads as no bytes. The index is then built from the data file. */
const rangeReader = (store: MetricContext['store'], key: string) => async (start: number, end: number) => {
  try {
    const bytes = await store.get(key, { range: { offset: start, length: end - start } });
    noteBytesRead(bytes.length);
    return bytes;
  } catch (error) {
    if (isFileGone(error) || (error instanceof ObjectStoreError && error.code === 'INVALID_RANGE'))
      return new Uint8Array(0);
    throw error;
  }
};

interface ListedFile {
  readonly table: string;
  readonly columns: readonly TableColumn[];
  readonly file: TableFile;
}

/** The rows of one query. Files are opened when a selector needs them. */
export class PointFiles {
  readonly #context: MetricContext;
  readonly #tenant: string;
  readonly #stored: readonly ListedFile[];
  readonly #recent: readonly ListedFile[];
  readonly #open: OpenTables;
  readonly #signal: AbortSignal;
  #batches: Promise<{ readonly file: TableFile; readonly group: PointGroup }[]> | undefined;

  constructor(context: MetricContext, tenant: string, open: OpenTables, signal: AbortSignal) {
    const all = [...open.tables.values()].flatMap(({ name: table, columns, files }) =>
      files.map((file) => ({ table, columns, file })),
    );
    this.#context = context;
    this.#tenant = tenant;
    this.#stored = all.filter(({ file }) => file.source.kind !== 'batch');
    this.#recent = all.filter(({ file }) => file.source.kind === 'batch');
    this.#open = open;
    this.#signal = signal;
  }

  /** The groups that may have rows of these times. Rejects with NOT_FOUND if a file or batch is gone. */
  async groups(times: TimeRange): Promise<PointGroup[]> {
    // Writers keep a listed batch for a short time only, so the first selector fetches all of them.
    this.#batches ??= this.#fetchBatches();
    const wanted = this.#stored.filter(({ file }) => overlaps(file.times, times));
    const [batches, ofFiles] = await Promise.all([
      this.#batches,
      pMap(wanted, (listed) => this.#groupsOf(listed), { concurrency: opensAtOnce, signal: this.#signal }),
    ]);
    const recent = batches.filter(({ file }) => overlaps(file.times, times)).map(({ group }) => group);
    return [...ofFiles.flat(), ...recent].filter(({ rows }) => rows.rows > 0);
  }

  async #fetchBatches() {
    const files = this.#recent.map(({ file }) => file);
    const batches = await this.#open.files.readBatches(files, { signal: this.#signal });
    return this.#recent.map(({ table, file }) => ({
      file,
      group: { table, rows: this.#context.rowGroups.ofBatch(file, batches.get(file)!) },
    }));
  }

  async #groupsOf({ table, columns, file }: ListedFile): Promise<PointGroup[]> {
    const stored = await this.#context.rowGroups.ofFile(this.#tenant, file, columns);
    const index = await seriesIndexOf(this.#context, table, file, stored);
    return stored.groups.map((rows, i) => ({ table, rows, stored: index?.groups[i] }));
  }
}
