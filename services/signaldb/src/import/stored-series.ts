// The samples of remote write and of imports that SignalDB has. They are read by SQL, because PromQL hides stale markers.
import { remoteWriteScopes } from '@signaldb/tables';
import type { Server } from './server.ts';
import type { Window } from './source.ts';
import { querySql, sqlString, sqlWithin } from './target.ts';

export const metricTables = ['metrics_gauge', 'metrics_sum', 'metrics_histogram', 'metrics_exponential_histogram'];

type Labels = Iterable<readonly [string, unknown]>;

/** A series in SQL. Its other columns are labels: packages/ingest/otlp-rows/docs/remote-write-format.md. */
interface Row {
  readonly [column: string]: unknown;
  readonly name: string;
  readonly times: readonly number[];
  readonly metric_overflow: readonly { readonly key: string; readonly value: string }[] | null;
}

/** Identifies a series. It is JSON, with the sorted pairs of name and value. */
export function seriesKey(labels: Labels): string {
  // SQL shows a label of the overflow column in its own column too.
  const values = new Map<string, string>();
  for (const [name, value] of labels) if (typeof value === 'string' && value !== '') values.set(name, value);
  return JSON.stringify([...values.keys()].sort().map((name) => [name, values.get(name)]));
}

function* labelsOf(row: Row): Labels {
  yield ['__name__', row.name];
  for (const column in row)
    if (row[column] !== null && column.startsWith('metric.')) yield [column.slice('metric.'.length), row[column]];
  for (const { key, value } of row.metric_overflow ?? []) yield [key, JSON.parse(value).stringValue];
}

/** The Unix times in milliseconds of the samples of some metrics, by `seriesKey`. */
export async function storedTimes(
  target: Server,
  names: Iterable<string>,
  window: Window,
): Promise<Map<string, number[]>> {
  const selects = metricTables.map(
    (table) => `SELECT COLUMNS('^(name$|metric_overflow$|metric[.])'), list(time // 1000000) AS times FROM ${table}
      WHERE ${sqlWithin('time', window)} AND scope_name = '${remoteWriteScopes.samples}' AND name IN (${[...new Set(names)].map(sqlString)}) GROUP BY ALL`,
  );
  const rows = await querySql<Row>(target, selects.join(' UNION ALL BY NAME '));
  const bySeries = Map.groupBy(rows, (row) => seriesKey(labelsOf(row)));
  return new Map([...bySeries].map(([key, same]) => [key, same.flatMap(({ times }) => times)]));
}
