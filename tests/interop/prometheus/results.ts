// Reads the results of Prometheus' API.
import { labelsFrom } from '@signaldb/promql';
import type { ResultSeries, ScriptResult } from '@signaldb/promql/testing/expectations';
import type { ApiAnswer, PrometheusClient } from '../../system/prometheus-client.ts';

interface HistogramJson {
  readonly count: string;
  readonly sum: string;
  readonly buckets?: readonly (readonly [kind: number, lower: string, upper: string, count: string])[];
}
type SampleJson = readonly [seconds: number, value: string | HistogramJson];

interface SeriesJson {
  readonly metric: Readonly<Record<string, string>>;
  readonly value?: SampleJson;
  readonly values?: readonly SampleJson[];
  readonly histogram?: SampleJson;
  readonly histograms?: readonly SampleJson[];
}

const numberOf = (text: string): number => Number(text.replace('Inf', 'Infinity'));

function sampleOf([seconds, value]: SampleJson): ResultSeries['samples'][number] {
  const timeMs = Math.round(seconds * 1000);
  if (typeof value === 'string') return [timeMs, numberOf(value)];
  const buckets = (value.buckets ?? []).map(([kind, lower, upper, count]) => ({
    kind,
    lower: numberOf(lower),
    upper: numberOf(upper),
    count: numberOf(count),
  }));
  return [timeMs, { count: numberOf(value.count), sum: numberOf(value.sum), buckets }];
}

function seriesOf({ metric, value, values = [], histogram, histograms = [] }: SeriesJson): ResultSeries {
  const samples = [value, histogram, ...values, ...histograms].filter((each) => each !== undefined).map(sampleOf);
  return { labels: labelsFrom(Object.entries(metric)), samples: samples.sort(([a], [b]) => a - b) };
}

/** The result in a successful answer to a query. */
export function resultOf({ data: { resultType: type, result }, warnings = [], infos = [] }: ApiAnswer): ScriptResult {
  if (type === 'string') return { type, series: [], text: result[1], warnings, infos };
  const all: readonly SeriesJson[] = type === 'scalar' ? [{ metric: {}, value: result }] : result;
  return { type, series: all.map(seriesOf), warnings, infos };
}

/** A time in milliseconds, or the steps of a range query. */
export type QueryTimes = number | { readonly startMs: number; readonly endMs: number; readonly stepMs: number };

export const askQuery = (client: PrometheusClient, query: string, when: QueryTimes): Promise<ApiAnswer> =>
  typeof when === 'number'
    ? client.ask('query', { query, time: when / 1000 })
    : client.ask('query_range', {
        query,
        start: when.startMs / 1000,
        end: when.endMs / 1000,
        step: `${when.stepMs}ms`,
      });
