// Imports from Prometheus, and from other servers with its query API and remote read.
import { parseSelector } from '@signaldb/promql';
import { remoteWriteScopes } from '@signaldb/tables';
import { type LabelMatcher, type ReadSeries, readSeries, writeRequests } from './remote-read.ts';
import { type Server, ServerError } from './server.ts';
import { type Batch, divide, type Missing, runsOf, type Source, type Window } from './source.ts';
import { querySql, sqlString, sqlWithin } from './target.ts';

const tables = ['metrics_gauge', 'metrics_sum', 'metrics_histogram', 'metrics_exponential_histogram'];
/** An hour of this many series is one read: 480,000 samples if they are scraped every 15 s. */
const seriesPerRead = 2000;
/** A read of less time would still decode a whole chunk of each series. */
const sliceMsMin = 30_000;

interface Read extends Window {
  readonly matchers: readonly LabelMatcher[];
}

export function prometheusSource(source: Server, target: Server, match = '{__name__=~".+"}'): Source {
  const selected = selectorOf(match);

  /** Divides a window by metric name, because the source reads a series' hour more cheaply at once than in slices. */
  async function plan(window: Window): Promise<Read[]> {
    const counts = await seriesByName(source, match, window);
    const groups = [...runsOf(counts, ([, count]) => count, seriesPerRead)];
    const names = (operator: '=~' | '!~', some: typeof counts) =>
      some.length === 0
        ? []
        : [{ name: '__name__', operator, value: some.map(([name]) => escapeRegex(name)).join('|') }];
    // The last read also takes the metrics that weren't counted, because they had no sample at that moment.
    return (groups.length > 0 ? groups : [[]]).flatMap((group, i) => {
      const own = i < groups.length - 1 ? names('=~', group) : names('!~', groups.slice(0, -1).flat());
      const series = group.reduce((sum, [, count]) => sum + count, 0);
      const slices = Math.min(series / seriesPerRead, (window.endMs - window.startMs) / sliceMsMin);
      return divide(window, Math.ceil(slices) || 1).map((slice) => ({ ...slice, matchers: [...selected, ...own] }));
    });
  }

  async function* batchesOf(read: Read, progress: number): AsyncGenerator<Batch> {
    let series: ReadSeries[];
    try {
      series = await readSeries(source, read.matchers, read);
    } catch (error) {
      if (!(error instanceof ServerError && error.isTooLarge) || read.endMs - read.startMs < 1000) throw error;
      for (const half of divide(read, 2)) yield* batchesOf({ ...read, ...half }, progress);
      return;
    }
    const rows = series.reduce((sum, { times }) => sum + times.length, 0);
    if (rows > 0) yield { rows, progress, findMissing: () => findMissing(target, series, read) };
  }

  return {
    noun: 'samples',
    tables,
    timeColumn: 'time',
    write: { path: '/api/v1/write', contentType: 'application/x-protobuf' },
    async oldestMs() {
      const metrics = await source.request('/metrics').catch((error: ServerError) => {
        if (error.status === 404) return '';
        throw error;
      });
      const ms = Number(/^prometheus_tsdb_lowest_timestamp (\S+)/m.exec(metrics.toString())?.[1]);
      // An empty database has the greatest integer here.
      return Number.isSafeInteger(ms) ? ms : undefined;
    },
    async *read(window) {
      const reads = await plan(window);
      for (const [i, read] of reads.entries()) yield* batchesOf(read, (i + 1) / reads.length);
    },
  };
}

function selectorOf(match: string): readonly LabelMatcher[] {
  try {
    return parseSelector(match);
  } catch (error) {
    throw new Error(`--match is not a series selector such as {job="shop"}: ${(error as Error).message}`);
  }
}

const escapeRegex = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** The number of series of each metric in the middle of a window, sorted by name. Empty if the source can't tell. */
async function seriesByName(
  source: Server,
  match: string,
  { startMs, endMs }: Window,
): Promise<(readonly [string, number])[]> {
  type Vector = { data: { result: { metric: { __name__?: string }; value: [number, string] }[] } };
  const params = { query: `count by (__name__) (${match}\n)`, time: (startMs + endMs) / 2000 };
  try {
    const { data } = await source.json<Vector>('/api/v1/query', { params });
    const counts = data.result.map(({ metric, value }) => [metric.__name__ ?? '', Number(value[1])] as const);
    return counts.sort(([a], [b]) => (a < b ? -1 : 1));
  } catch (error) {
    if (error instanceof ServerError && [400, 404, 422].includes(error.status)) return [];
    throw error;
  }
}

const keyOf = (labels: Iterable<readonly [string, unknown]>): string =>
  JSON.stringify(
    [...labels].filter(([, value]) => typeof value === 'string' && value !== '').sort(([a], [b]) => (a < b ? -1 : 1)),
  );

/** A series in SQL. Its other columns are labels: docs/formats/remote-write.md. */
interface StoredSeries {
  readonly name: string;
  readonly times: readonly number[];
  readonly metric_overflow: readonly { readonly key: string; readonly value: string }[] | null;
}

/** Compares by SQL, because PromQL hides stale markers. */
async function findMissing(target: Server, series: readonly ReadSeries[], window: Window): Promise<Missing> {
  const names = [...new Set(series.map(({ labels }) => sqlString(labels.get('__name__') ?? '')))];
  const selects = tables.map(
    (table) => `SELECT COLUMNS('^(name$|metric_overflow$|metric[.])'), list(time // 1000000) AS times FROM ${table}
      WHERE ${sqlWithin('time', window)} AND scope_name = '${remoteWriteScopes.samples}' AND name IN (${names}) GROUP BY ALL`,
  );
  const rows = await querySql<StoredSeries>(target, selects.join(' UNION ALL BY NAME '));
  const stored = Map.groupBy(rows, ({ name, times: _, metric_overflow: overflow, ...columns }) =>
    keyOf([
      ['__name__', name],
      ...Object.entries(columns).map(([column, value]) => [column.slice('metric.'.length), value] as const),
      ...(overflow ?? []).map(({ key, value }) => [key, JSON.parse(value).stringValue] as const),
    ]),
  );
  const missing = series.map((one) => {
    const known = new Set(stored.get(keyOf(one.labels))?.flatMap(({ times }) => times));
    return [one, [...one.times.keys()].filter((i) => !known.has(one.times[i]!))] as const;
  });
  return { rows: missing.reduce((sum, [, indexes]) => sum + indexes.length, 0), requests: writeRequests(missing) };
}
