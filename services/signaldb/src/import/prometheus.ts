// Imports from Prometheus, from other servers with its query API and remote read, and from VictoriaMetrics.

import { runsOf } from '@signaldb/runtime';
import { around, findOverlaps, handovers, isRecordedAt, type Overlap, recordedNames } from './recorded-series.ts';
import { type LabelMatcher, nameOf, type ReadSeries, readSeries, writeRequests } from './remote-read.ts';
import {
  type IsExternal,
  nameMatcher,
  readExternalLabels,
  selectorOf,
  selectorText,
  storedMatchers,
} from './series-selector.ts';
import { type Server, ServerError } from './server.ts';
import {
  type Batch,
  divide,
  inHalves,
  labelsText,
  type Missing,
  type Notice,
  readAhead,
  type Source,
  type Window,
} from './source.ts';
import { metricTables, seriesKey, storedTimes } from './stored-series.ts';
import { exportSeries, lacksRemoteRead } from './victoria-export.ts';

/** An hour of this many series is one read: 480,000 samples if they are scraped every 15 s. */
const seriesPerRead = 2000;
/** A read of less time would still decode a whole chunk of each series. */
const sliceMsMin = 30_000;
/** The earliest time that `--start` takes. */
const earliestMs = 1e11;

interface Read extends Window {
  readonly matchers: readonly LabelMatcher[];
}

/** What the source has for a read, or for a part of its time. */
interface Response {
  readonly part: Window;
  readonly progress: number;
  readonly series: readonly ReadSeries[];
}

type Overlaps = ReadonlyMap<string, Overlap>;

export function prometheusSource(source: Server, target: Server, match = '{__name__=~".+"}'): Source {
  const selector = selectorOf(match);
  let externalLabels: Promise<IsExternal> | undefined;
  const isExternal = () => (externalLabels ??= readExternalLabels(source));
  const selected = async () => storedMatchers(selector, await isExternal());
  let readFrom = readSeries;

  async function seriesOf(matchers: readonly LabelMatcher[], window: Window): Promise<ReadSeries[]> {
    const series = await readFrom(source, matchers, window).catch((error) => {
      if (readFrom === exportSeries || !lacksRemoteRead(error)) throw error;
      readFrom = exportSeries;
      return exportSeries(source, matchers, window);
    });
    return series.filter(({ labels }) => selector.every((matcher) => matcher.matches(labels.get(matcher.name) ?? '')));
  }

  /** Divides a window by metric name, because the source reads a series' hour more cheaply at once than in slices. */
  async function plan(window: Window): Promise<Read[]> {
    const matchers = await selected();
    const counts = await seriesByName(source, selectorText(matchers), window);
    const groups = [...runsOf(counts, ([, count]) => count, seriesPerRead)];
    const names = (operator: '=~' | '!~', some: typeof counts) =>
      some.length === 0
        ? []
        : [
            nameMatcher(
              operator,
              some.map(([name]) => name),
            ),
          ];
    // The last read also takes the metrics that weren't counted, because they had no sample at that moment.
    return (groups.length > 0 ? groups : [[]]).flatMap((group, i) => {
      const own = i < groups.length - 1 ? names('=~', group) : names('!~', groups.slice(0, -1).flat());
      const series = group.reduce((sum, [, count]) => sum + count, 0);
      const slices = Math.min(series / seriesPerRead, (window.endMs - window.startMs) / sliceMsMin);
      return divide(window, Math.ceil(slices) || 1).map((slice) => ({ ...slice, matchers: [...matchers, ...own] }));
    });
  }

  async function overlapsOf(names: readonly string[], read: Window): Promise<Overlaps> {
    if (names.length === 0) return new Map();
    const window = around(read);
    // SignalDB is read first, so that a sample which remote write delivers meanwhile doesn't pass for its rule's.
    const stored = await storedTimes(target, names, window);
    const parts: ReadSeries[][] = [];
    for await (const series of inHalves(window, (part) => readFrom(source, [nameMatcher('=~', names)], part)))
      parts.push(series);
    return findOverlaps(parts.flat(), stored, await isExternal());
  }

  async function* responsesTo(reads: readonly Read[]): AsyncGenerator<Response> {
    for (const [i, read] of reads.entries()) {
      const progress = (i + 1) / reads.length;
      yield* inHalves(read, async (part) => ({ part, progress, series: await seriesOf(read.matchers, part) }));
    }
  }

  async function* batchOf(
    { part, progress, series }: Response,
    recorded: ReadonlySet<string>,
  ): AsyncGenerator<Batch | Notice> {
    const names = [...new Set(series.map(nameOf))].filter((name) => recorded.has(name));
    const overlaps = await overlapsOf(names, part);
    const wanted = series.map((one) => {
      const key = seriesKey(one.labels);
      const overlap = overlaps.get(key);
      const all = one.times.map((_, i) => i);
      const indexes = overlap ? all.filter((i) => !isRecordedAt(overlap, one.times[i]!)) : all;
      return { series: one, key, indexes, overlap };
    });
    for (const { series: one, overlap } of wanted) if (overlap) yield { notice: overlapText(nameOf(one), overlap) };
    const rows = wanted.reduce((sum, { indexes }) => sum + indexes.length, 0);
    if (rows > 0) yield { rows, progress, findMissing: () => findMissing(target, wanted, part) };
  }

  /** The metric leaves out the samples that arrived out of order and aren't in a block yet. */
  async function oldestMs(): Promise<number | undefined> {
    const metrics = await source.request('/metrics').catch((error: ServerError) => {
      if (error.status === 404) return '';
      throw error;
    });
    const lowestMs = Number(/^prometheus_tsdb_lowest_timestamp (\S+)/m.exec(metrics.toString())?.[1]);
    // An empty database has the greatest integer here.
    if (!Number.isSafeInteger(lowestMs)) return undefined;
    const matchers = await selected();
    for await (const series of inHalves({ startMs: earliestMs, endMs: lowestMs }, (part) => seriesOf(matchers, part)))
      if (series.length > 0) return series.flatMap(({ times }) => times).reduce((a, b) => Math.min(a, b));
    return lowestMs;
  }

  return {
    noun: 'samples',
    tables: metricTables,
    timeColumn: 'time',
    write: { path: '/api/v1/write', contentType: 'application/x-protobuf' },
    oldestMs,
    async *read(window) {
      const [reads, recorded] = [await plan(window), await recordedNames(target)];
      for await (const response of readAhead(responsesTo(reads))) yield* batchOf(response, recorded);
    },
  };
}

function overlapText(name: string, { lacks }: Overlap): string {
  const skipped = `A rule of SignalDB writes ${name}, so the source's samples of the same time are left out.`;
  // PromQL ignores the label that names one server of a pair.
  const labels = lacks.filter((label) => !['__replica__', 'prometheus_replica'].includes(label));
  if (labels.length === 0) return skipped;
  return `${skipped} The rule's series lack ${labels.join(', ')}, so they don't continue the source's. Add that to the labels of the rule's group.`;
}

/** The number of series of each metric in the middle of a window, sorted by name. Empty if the source can't tell. */
async function seriesByName(
  source: Server,
  selector: string,
  { startMs, endMs }: Window,
): Promise<(readonly [string, number])[]> {
  type Vector = { data: { result: { metric: { __name__?: string }; value: [number, string] }[] } };
  const params = { query: `count by (__name__) (${selector})`, time: (startMs + endMs) / 2000 };
  try {
    const { data } = await source.json<Vector>('/api/v1/query', { params });
    const counts = data.result.map(({ metric, value }) => [metric.__name__ ?? '', Number(value[1])] as const);
    return counts.sort(([a], [b]) => (a < b ? -1 : 1));
  } catch (error) {
    if (error instanceof ServerError && [400, 404, 422].includes(error.status)) return [];
    throw error;
  }
}

/** The samples of a series that SignalDB should have. */
interface Wanted {
  readonly series: ReadSeries;
  readonly key: string;
  readonly indexes: readonly number[];
  readonly overlap: Overlap | undefined;
}

async function findMissing(target: Server, wanted: readonly Wanted[], window: Window): Promise<Missing> {
  const stored = await storedTimes(
    target,
    wanted.map(({ series }) => nameOf(series)),
    window,
  );
  const missing = wanted.flatMap(({ series, key, indexes, overlap }) => {
    // Offsets are small integers, which a set finds several times as fast as Unix times.
    const known = new Set(stored.get(key)?.map((timeMs) => timeMs - window.startMs));
    const lacking = indexes.filter((i) => !known.has(series.times[i]! - window.startMs));
    return lacking.length > 0 ? [{ series, indexes: lacking, overlap }] : [];
  });
  const markers = missing.flatMap(({ series, indexes, overlap }) =>
    overlap
      ? handovers(
          series,
          indexes.map((i) => series.times[i]!),
          overlap,
        )
      : [],
  );
  const originOf = (series: ReadSeries) =>
    nameOf(series) + (series.labels.has('job') ? labelsText([['job', series.labels.get('job')!]]) : '');
  return {
    rows: missing.reduce((sum, { indexes }) => sum + indexes.length, 0),
    origins: missing.map(({ series, indexes }) => [originOf(series), indexes.length]),
    requests: writeRequests([
      ...markers.map((series) => [series, [...series.times.keys()]] as const),
      ...missing.map(({ series, indexes }) => [series, indexes] as const),
    ]),
  };
}
