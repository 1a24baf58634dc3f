// Stores of OTLP requests in memory, for tests.

import { openRowGroups, RemainingRows, rowGroupOfBatch } from '@signaldb/columns';
import { createSignalAppender, type SealedBatch } from '@signaldb/otlp-rows';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { instantQuery, type Labels } from '@signaldb/promql';
import { taskOf } from '@signaldb/query-kit';
import { Cache } from '@signaldb/runtime/cache';
import { type MetricStore, type PointGroup, pointGroupOf } from '../select/point-groups.ts';
import { buildSeriesIndex, readSeriesDirectory, type SeriesIndexFile } from '../series-index/index-file.ts';
import { seriesSourceOf } from '../series-source.ts';

/** The rows of OTLP requests, by table. */
export function batchesOf(requests: readonly object[]): SealedBatch[] {
  const appender = createSignalAppender({ signal: 'metrics' });
  for (const [i, request] of requests.entries()) {
    appender.append(Buffer.from(JSON.stringify(request)), 'json');
    appender.commit(i + 1);
  }
  return appender.seal();
}

/** The requests as one batch for each table. */
export const inBatches = (...requests: object[]): PointGroup[] =>
  batchesOf(requests).map(({ table, batch }) => pointGroupOf(table, rowGroupOfBatch(batch)));

export interface FileOptions {
  readonly order: readonly string[];
  readonly rowGroupRowsMax: number;
  /** Returns the side file as it is stored. Default: there is none. */
  readonly sideFile?: ((bytes: Uint8Array) => Uint8Array) | undefined;
  /** Rows that were deleted from each row group. */
  readonly deleted?: Uint32Array;
}

/** Where the groups of `inFiles` are in their stored indexes, by their summaries. */
const places = new WeakMap<object, { readonly file: SeriesIndexFile; readonly ordinal: number }>();
const placeOf = ({ stored }: PointGroup) => stored && places.get(stored.summary);

/** The requests as one Parquet file for each table. */
export async function inFiles(
  requests: readonly object[],
  { order, rowGroupRowsMax, sideFile, deleted }: FileOptions,
): Promise<PointGroup[]> {
  const encoder = createEncoder({ workers: 0 });
  const groups: PointGroup[] = [];
  for (const { table, batch } of batchesOf(requests)) {
    const present = order.filter((name) => batch.getChild(name));
    const [encoded] = await encoder.encode([batch], { order: present, rowGroupRowsMax });
    const file = bytesReader(encoded!.bytes);
    const whole = await openRowGroups(file, { cache: new Cache({ bytesMax: Infinity }), key: table });
    const opened = whole.map((rows) => (deleted ? new RemainingRows(rows, deleted, 'deleted') : rows));
    const bytes = sideFile?.(await buildSeriesIndex(file, table));
    const index =
      bytes &&
      (
        await readSeriesDirectory(async (start, end) => bytes.subarray(start, end), table, { rowGroups: opened })
      )?.open();
    for (const [ordinal, rows] of opened.entries()) {
      const group = pointGroupOf(table, rows, index?.group(ordinal));
      if (group.stored) places.set(group.stored.summary, { file: index!, ordinal });
      groups.push(group);
    }
  }
  return groups;
}

export const storeOf = (groups: readonly PointGroup[], options: Partial<MetricStore> = {}): MetricStore => ({
  async groups(_, choose) {
    const files = new Set(groups.flatMap((group) => placeOf(group)?.file ?? []));
    const chosen = new Map(await Promise.all([...files].map(async (file) => [file, await choose?.(file)] as const)));
    return groups.filter((group) => {
      const place = placeOf(group);
      return !place || (chosen.get(place.file)?.includes(place.ordinal) ?? true);
    });
  },
  samplesMax: 1_000_000,
  slice: taskOf(undefined),
  ...options,
});

/** Labels as `name{a=b,c=d}`. */
export function textOf(labels: Labels): string {
  const pairs = labels.flatMap((name, i) => (i % 2 === 0 && name !== '__name__' ? [`${name}=${labels[i + 1]}`] : []));
  return `${labels.includes('__name__') ? labels[labels.indexOf('__name__') + 1] : ''}{${pairs}}`;
}

/** The samples of an instant query, by the texts of their labels. */
export async function ask(store: MetricStore, query: string, timeMs: number): Promise<Record<string, unknown[]>> {
  const result = await instantQuery(query, timeMs, { source: seriesSourceOf(store) });
  const series = 'series' in result ? result.series : [];
  const entries = series.map(({ labels, values, histograms }) => [
    textOf(labels),
    [...values].map((value, i) => histograms?.[i] ?? value),
  ]);
  if (new Set(entries.map(([text]) => text)).size < entries.length) throw new Error(`${query} has a series twice`);
  return Object.fromEntries(entries);
}

/** The warnings of an instant query. */
export const warningsOf = async (store: MetricStore, query: string, timeMs: number): Promise<readonly string[]> =>
  (await instantQuery(query, timeMs, { source: seriesSourceOf(store) })).warnings;
