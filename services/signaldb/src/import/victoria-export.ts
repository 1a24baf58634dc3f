// VictoriaMetrics has no remote read. Its export has the format that SignalDB's `/api/v1/import` takes.
import { parseSampleLine, type SampleLine, WireWriter, writeSeries } from '@signaldb/otlp';
import { valuesOf } from './protobuf.ts';
import { type LabelMatcher, parseSeries, type ReadSeries } from './remote-read.ts';
import { selectorText } from './series-selector.ts';
import { type Server, ServerError } from './server.ts';
import type { Window } from './source.ts';
import { seriesKey } from './stored-series.ts';

/** Whether this is VictoriaMetrics' response to remote read. */
export const lacksRemoteRead = (error: unknown): boolean =>
  error instanceof ServerError && error.status === 400 && /unsupported path/i.test(error.reason);

/** Reads the series that have samples in a window. @throws ServerError, or Error if the export is cut short */
export async function exportSeries(
  source: Server,
  matchers: readonly LabelMatcher[],
  window: Window,
): Promise<ReadSeries[]> {
  const [start, end] = [Math.floor(window.startMs / 1000), Math.ceil(window.endMs / 1000)];
  const body = String(new URLSearchParams({ 'match[]': selectorText(matchers), start: `${start}`, end: `${end}` }));
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const text = String(await source.request('/api/v1/export', { headers, body }));
  const lines = text.split('\n').flatMap((line) => (line === '' ? [] : [lineOf(line)]));
  const out = new WireWriter();
  // A series can have several lines, and several samples with one time. The order of the lines varies.
  const bySeries = [...Map.groupBy(lines, ({ labels }) => seriesKey(Object.entries(labels)))];
  for (const [, same] of bySeries.sort(([a], [b]) => (a < b ? -1 : 1))) {
    const samples = new Map(same.flatMap(({ timestamps, values }) => timestamps.map((ms, i) => [ms, values[i]!])));
    writeSeries(out, { labels: same[0]!.labels, timestamps: [...samples.keys()], values: [...samples.values()] });
  }
  return valuesOf(Buffer.from(out.finish()), 1)
    .map((series) => parseSeries(series, window))
    .filter(({ times }) => times.length > 0);
}

/** After its first lines, VictoriaMetrics can report an error only in the body. */
function lineOf(line: string): SampleLine {
  try {
    return parseSampleLine(line);
  } catch {
    throw new Error(`VictoriaMetrics has ended its export with: ${line.slice(0, 500)}`);
  }
}
