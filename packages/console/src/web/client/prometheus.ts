// The Prometheus API: docs/query/promql.md.
import { isLongRange } from '@signaldb/dashboards/macros';
import { type Matrix, seriesOfMatrix } from '../analysis/source.ts';
import { intervalQuery } from '../model/metric-query.ts';
import { type Labels, type Series, seriesName, sumOf } from '../model/series.ts';
import { hourSeconds, secondsOf, stepsUpToEnd } from '../model/time-range.ts';
import { getJson } from './http.ts';
import { type Params, view } from './view.ts';

/** Steps lie on multiples of their length, so that a chart keeps its shape when it is refreshed. */
export function alignedSteps(step: number): Params {
  const { start, end } = secondsOf(view.range);
  // A sample covers the step before its time, so the first one lies after the start.
  return { start: (Math.floor(start / step) + 1) * step, end: Math.ceil(end / step) * step, step };
}

const get = <T>(path: string, params: Params, signal?: AbortSignal) =>
  getJson<{ data: T; warnings?: string[] }>(
    `prometheus/api/v1/${path}`,
    { ...secondsOf(view.range), ...params },
    signal,
  );

export async function metricSeries(query: string, limit: number, signal: AbortSignal, step = view.range.stepSeconds) {
  const steps = stepsUpToEnd(view.range, step);
  const { end } = secondsOf(view.range);
  const load = (times: Params) => get<{ result: Matrix }>('query_range', { query, limit, ...times }, signal);
  // The end of the range always has a point, so that the newest sample is shown at once.
  const responses = await Promise.all([steps, ...(steps.end < end ? [{ start: end, end, step }] : [])].map(load));
  const parts = responses.flatMap(({ data }) => seriesOfMatrix(data.result));
  const series = [...Map.groupBy(parts, ({ labels }) => seriesName(labels)).values()]
    .slice(0, limit)
    .map((own): Series => ({ labels: own[0]!.labels, points: sumOf(own) }));
  return { series, warnings: [...new Set(responses.flatMap(({ warnings = [] }) => warnings))] };
}

/** The mean time between the samples of a selector's sparsest series, in seconds. 0 if no series has two. */
export async function sampleInterval(selector: string, signal: AbortSignal): Promise<number> {
  const { start, end } = secondsOf(view.range);
  // A long range is first measured at its end. The last attempt finds senders that export as rarely as once a day.
  for (const seconds of [isLongRange(view.range) ? hourSeconds : end - start + 900, end - start + 2 * 86_400]) {
    const params = { query: intervalQuery(selector, seconds), time: end };
    const [found] = (await get<{ result: { value: [number, string] }[] }>('query', params, signal)).data.result;
    if (found) return Number(found.value[1]);
  }
  return 0;
}

export async function metricExemplars(query: string, signal: AbortSignal) {
  type Found = { exemplars: { labels: Labels; value: string; timestamp: number }[] }[];
  return (await get<Found>('query_exemplars', { query }, signal)).data.flatMap(({ exemplars }) => exemplars);
}

export const metricLabels = async (match: string, signal?: AbortSignal): Promise<string[]> =>
  (await get<string[]>('labels', { 'match[]': match }, signal)).data.filter((name) => name !== '__name__');

export const metricLabelValues = async (name: string, match: string, signal?: AbortSignal): Promise<string[]> =>
  (await get<string[]>(`label/${encodeURIComponent(name)}/values`, { 'match[]': match, limit: 40_000 }, signal)).data;

type Metadata = Record<string, { type: string; help: string; unit: string }[]>;

export const allMetricMetadata = async (): Promise<Metadata> => (await get<Metadata>('metadata', {})).data;

export async function metricMetadata(name: string, signal: AbortSignal) {
  return Object.values((await get<Metadata>('metadata', { metric: name }, signal)).data)[0]?.[0];
}
