// The Tempo API: docs/traceql.md.
import { hasHints } from '../model/queries.ts';
import type { Labels, Series } from '../model/series.ts';
import { type Attributes, type OtlpTrace, valueText } from '../model/span-tree.ts';
import { secondsOf } from '../model/time-range.ts';
import { getJson } from './http.ts';
import { view } from './view.ts';

export interface FoundTrace {
  readonly traceID: string;
  readonly rootServiceName: string;
  readonly rootTraceName: string;
  readonly startTimeUnixNano: string;
  readonly durationMs?: number;
  readonly serviceStats?: Readonly<Record<string, { readonly spanCount: number; readonly errorCount?: number }>>;
}

interface SeriesJson {
  readonly labels?: Attributes;
  readonly value?: number;
  readonly samples?: readonly { readonly timestampMs: string; readonly value?: number | string }[];
}

const labelsOf = ({ labels = [] }: SeriesJson): Labels =>
  Object.fromEntries(labels.map(({ key, value }) => [key, valueText(value)]));

export async function searchTraces(q: string, limit: number, signal: AbortSignal): Promise<FoundTrace[]> {
  const params = { q, limit, spss: 1, ...secondsOf(view.range) };
  return (await getJson<{ traces?: FoundTrace[] }>('api/search', params, signal)).traces ?? [];
}

/** The ids of the traces whose id begins with these hexadecimal digits, or that have a span with this id. */
export async function tracesWithShortId(digits: string, signal: AbortSignal): Promise<string[]> {
  // TraceQL has ids without their leading zeros.
  const rest = digits.replace(/^0+/, '');
  const ofTrace = `trace:id =~ "0*${rest}.{${32 - digits.length}}"`;
  const q = `{ ${ofTrace}${digits.length === 16 ? ` || span:id = "${digits}"` : ''} }`;
  for (const range of [view.range, { ...view.range, fromMs: view.nowMs - 86_400_000, toMs: view.nowMs }]) {
    const { traces = [] } = await getJson<{ traces?: FoundTrace[] }>(
      'api/search',
      { q, spss: 1, ...secondsOf(range) },
      signal,
    );
    if (traces.length > 0) return traces.map(({ traceID }) => traceID.padStart(32, '0'));
  }
  return [];
}

export const getTrace = (id: string, signal: AbortSignal) =>
  getJson<{ trace: OtlpTrace; message?: string }>(`api/v2/traces/${encodeURIComponent(id)}`, {}, signal);

/** The parameter `exemplars` can't turn them off: 0 means the default. */
const withoutExemplars = (q: string): string => (hasHints(q) ? q : `${q}\nwith(exemplars=false)`);

/** `message` says why series are missing, if some are. */
export async function spanMetrics(
  q: string,
  signal: AbortSignal,
  stepSeconds = view.range.stepSeconds,
): Promise<{ series: Series[]; message?: string }> {
  const params = { q: withoutExemplars(q), step: `${stepSeconds}s`, ...secondsOf(view.range) };
  const found = await getJson<{ series?: SeriesJson[]; message?: string }>('api/metrics/query_range', params, signal);
  const series = (found.series ?? []).map((one) => ({
    labels: labelsOf(one),
    points: new Map(one.samples?.map(({ timestampMs, value = 0 }) => [Number(timestampMs) / 1000, Number(value)])),
  }));
  return { ...found, series };
}

export const spanSeries = async (q: string, signal: AbortSignal, stepSeconds?: number) =>
  (await spanMetrics(q, signal, stepSeconds)).series;

/** Runs a TraceQL metrics query as one step that ends with the time range, so that each series has one value. */
export async function spanTotals(
  q: string,
  signal: AbortSignal,
  fromMs = view.range.fromMs,
): Promise<{ labels: Labels; value: number }[]> {
  const params = { q: withoutExemplars(q), ...secondsOf({ ...view.range, fromMs }) };
  const { series = [] } = await getJson<{ series?: SeriesJson[] }>('api/metrics/query', params, signal);
  return series.map((one) => ({ labels: labelsOf(one), value: Number(one.value ?? 0) }));
}

export async function tagValues(tag: string, q: string, signal?: AbortSignal): Promise<string[]> {
  const path = `api/v2/search/tag/${encodeURIComponent(tag)}/values`;
  const params = { q, limit: 1000, ...secondsOf(view.range) };
  const { tagValues = [] } = await getJson<{ tagValues?: { value?: string }[] }>(path, params, signal);
  return tagValues.map(({ value = '' }) => value).sort();
}

export async function tagScopes(): Promise<{ name: string; tags?: string[] }[]> {
  const params = { limit: 1000, ...secondsOf(view.range) };
  return (await getJson<{ scopes?: { name: string; tags?: string[] }[] }>('api/v2/search/tags', params)).scopes ?? [];
}
