// Reads spans and log lines through the public APIs. A page sends the requests over HTTP, and a tool within the router.
import { msOfNs } from '../model/format.ts';
import { idsOf, jsonFields, messageKey, withoutColors } from '../model/log-text.ts';
import { hasHints } from '../model/queries.ts';
import type { Labels, Series } from '../model/series.ts';
import { hourSeconds, secondsOf } from '../model/time-range.ts';
import { type Attributes, valueText } from '../model/traces/span-tree.ts';

/** One tenant's data in a time range. */
export interface Source {
  readonly fromMs: number;
  readonly toMs: number;
  /** Resolves with the JSON of a GET request, or rejects with the server's message. */
  get<T>(path: string, params: Readonly<Record<string, string | number | undefined>>): Promise<T>;
}

export interface FoundTrace {
  readonly traceID: string;
  readonly rootServiceName: string;
  readonly rootTraceName: string;
  readonly startTimeUnixNano: string;
  readonly durationMs?: number;
  readonly serviceStats?: Readonly<Record<string, { readonly spanCount: number; readonly errorCount?: number }>>;
  readonly spanSets?: readonly { readonly spans?: readonly FoundSpan[] }[];
}

interface FoundSpan {
  readonly spanID: string;
  readonly name?: string;
  readonly startTimeUnixNano: string;
  readonly durationNanos?: string;
  readonly attributes?: Attributes;
}

interface SeriesJson {
  readonly labels?: Attributes;
  readonly value?: number;
  readonly samples?: readonly { readonly timestampMs: string; readonly value?: number | string }[];
}

const concurrentMax = 4;

/** Loads something for each item, a few at a time. */
export async function inBatches<T, R>(items: readonly T[], load: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let i = 0; i < items.length; i += concurrentMax)
    results.push(...(await Promise.all(items.slice(i, i + concurrentMax).map(load))));
  return results;
}

export const labelsOf = (attributes: Attributes = []): Labels =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, valueText(value)]));

export async function findTraces(source: Source, q: string, limit: number, spss = 1): Promise<FoundTrace[]> {
  const params = { q, limit, spss, ...secondsOf(source) };
  return (await source.get<{ traces?: FoundTrace[] }>('api/search', params)).traces ?? [];
}

/** The parameter `exemplars` can't turn them off: 0 means the default. */
const withoutExemplars = (q: string): string => (hasHints(q) ? q : `${q}\nwith(exemplars=false)`);

/** A source whose TraceQL metrics queries get as many series as the server allows for their number of steps. */
export const withManySeries = ({ fromMs, toMs, get }: Source): Source => ({
  ...{ fromMs, toMs },
  get: (path, params) => get(path, { ...params, maxSeries: 1_000_000 }),
});

/** A source for a sample of seconds. The server would otherwise search two hours of files for the spans' parents. */
export const withNearParents = (source: Source): Source => ({
  ...source,
  get: (path, params) =>
    source.get(
      path,
      path.startsWith('api/metrics/') ? { ...params, q: String(params.q).replace(/\)$/, ', reach=5m)') } : params,
    ),
});

/** A source that reads what the rules of an owner read. */
export const asOwner = (source: Source, owner: string | undefined): Source =>
  owner ? { ...source, get: (path, params) => source.get(path, { ...params, as_team: owner }) } : source;

/** Runs a TraceQL metrics query. `message` says why series are missing, if some are. */
export async function spanSteps(source: Source, q: string, stepSeconds: number) {
  const params = { q: withoutExemplars(q), step: `${stepSeconds}s`, ...secondsOf(source) };
  const found = await source.get<{ series?: SeriesJson[]; message?: string }>('api/metrics/query_range', params);
  const series = (found.series ?? []).map(({ labels, samples = [] }): Series => {
    const points = new Map<number, number>();
    for (const { timestampMs, value = 0 } of samples) points.set(Number(timestampMs) / 1000, Number(value));
    return { labels: labelsOf(labels), points };
  });
  return { series, message: found.message };
}

/** The same for counts that are added up. The server's first step ends before the range, so a long one is left out. */
export async function spanCounts(source: Source, q: string, stepSeconds: number): ReturnType<typeof spanSteps> {
  const found = await spanSteps(withManySeries(source), q, stepSeconds);
  if (stepSeconds < hourSeconds) return found;
  const within = (points: Series['points']) => new Map([...points].filter(([time]) => time * 1000 > source.fromMs));
  return { ...found, series: found.series.map(({ labels, points }) => ({ labels, points: within(points) })) };
}

/** Runs a TraceQL metrics query as one step, so that each series has one value. `typed` has the labels with their types. */
export async function spanTotals(source: Source, q: string) {
  const params = { q: withoutExemplars(q), ...secondsOf(source) };
  const found = await source.get<{ series?: SeriesJson[]; message?: string }>('api/metrics/query', params);
  const totals = (found.series ?? []).map(({ labels = [], value = 0 }) => ({
    labels: labelsOf(labels),
    typed: labels,
    value: Number(value),
  }));
  return { totals, message: found.message };
}

/** A range of series, as Prometheus and Loki send it. */
export type Matrix = readonly { readonly metric: Labels; readonly values?: readonly [number, string][] }[];

export const seriesOfMatrix = (matrix: Matrix): Series[] =>
  matrix.map(({ metric, values = [] }) => ({
    labels: metric,
    points: new Map(values.map(([time, value]) => [time, Number(value)])),
  }));

export type Streams = readonly { readonly stream: Labels; readonly values: readonly [string, string][] }[];

/** The lines of all streams, newest first. `message` is the whole line, unless that is JSON with a message. */
export const messagesOf = (streams: Streams) =>
  streams
    .flatMap(({ stream: labels, values }) =>
      values.map(([time, stored]) => {
        const line = withoutColors(stored);
        const members = jsonFields(line);
        const message = members[messageKey(members) ?? '']?.trimEnd() ?? line;
        return { timeMs: msOfNs(time), timeNs: time, line, message, labels, ...idsOf(labels, line) };
      }),
    )
    .sort((a, b) => b.timeMs - a.timeMs);

export const unixNs = (ms: number): string => String(BigInt(Math.max(0, Math.round(ms))) * 1_000_000n);

export async function findLines(source: Source, query: string, limit: number, direction = 'backward') {
  const params = { query, limit, direction, start: unixNs(source.fromMs), end: unixNs(source.toMs) };
  return messagesOf((await source.get<{ data: { result: Streams } }>('loki/api/v1/query_range', params)).data.result);
}

/** From the start of the first step with a value above 0 to the end of the last one, within the source's range. */
export function activePeriod({ fromMs, toMs }: Source, points: Series['points'], stepSeconds: number) {
  const times = [...points].filter(([, value]) => value > 0).map(([time]) => time);
  return {
    firstMs: Math.max(fromMs, (Math.min(...times) - stepSeconds) * 1000),
    lastMs: Math.min(toMs, Math.max(...times) * 1000),
  };
}
