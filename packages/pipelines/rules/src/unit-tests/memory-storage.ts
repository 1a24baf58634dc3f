// The series of a unit test, in memory.
import {
  type Histogram,
  instantQuery,
  type Labels,
  labelValue,
  type Selection,
  type SeriesSource,
  type StoredSeries,
} from '@signaldb/promql';
import { partitionPoint } from '@signaldb/query-kit';
import { keyOf } from '../evaluate/alerts.ts';
import { samplesOf } from '../evaluate/samples.ts';
import type { RuleQuery, RuleStorage, WrittenSample } from '../evaluate/storage.ts';
import type { Sample } from '../templates/alert-template.ts';

interface Series {
  readonly labels: Labels;
  readonly timesMs: number[];
  readonly values: WrittenSample['value'][];
}

function firstFrom(timesMs: readonly number[], timeMs: number): number {
  return partitionPoint(timesMs, (sampleMs) => sampleMs < timeMs);
}

function slice({ labels, timesMs, values }: Series, from: number, to: number): StoredSeries {
  const part = values.slice(from, to);
  const histogramOf = (value: Series['values'][number]): Histogram | undefined =>
    typeof value === 'object' ? { hint: 'unknown', ...value } : undefined;
  return {
    labels,
    timesMs: new Float64Array(timesMs.slice(from, to)),
    values: new Float64Array(part.map((value) => (typeof value === 'number' ? value : 0))),
    histograms: part.some((value) => typeof value === 'object') ? part.map(histogramOf) : undefined,
    stale: part.includes('stale') ? Uint8Array.from(part, (value) => Number(value === 'stale')) : undefined,
  };
}

/** Runs PromQL over the samples that were written to it. As in Prometheus, a sample that is out of order is dropped. */
export class MemoryStorage implements RuleStorage, SeriesSource {
  /** Samples after this time aren't there yet. */
  nowMs = Infinity;
  readonly #byMetric = new Map<string, Map<string, Series>>();
  readonly #subqueryStepMs: number;

  constructor(subqueryStepMs = 60_000) {
    this.#subqueryStepMs = subqueryStepMs;
  }

  /** Adds the samples of a series at regular times. An undefined value is a gap. */
  load(labels: Labels, values: readonly (WrittenSample['value'] | undefined)[], startMs: number, stepMs: number): void {
    const metric = labelValue(labels, '__name__');
    const all = this.#byMetric.get(metric) ?? new Map<string, Series>();
    const series = all.get(keyOf(labels)) ?? { labels, timesMs: [], values: [] };
    this.#byMetric.set(metric, all.set(keyOf(labels), series));
    for (const [i, value] of values.entries()) {
      const timeMs = startMs + i * stepMs;
      const place = firstFrom(series.timesMs, timeMs);
      const nextMs = series.timesMs[place];
      if (value === undefined || nextMs === timeMs || (nextMs !== undefined && nextMs <= this.nowMs)) continue;
      series.timesMs.splice(place, 0, timeMs);
      series.values.splice(place, 0, value);
    }
  }

  async write(samples: readonly WrittenSample[], timeMs: number): Promise<void> {
    for (const { labels, value } of samples) this.load(labels, [value], timeMs, 0);
  }

  async query({ expr, timeMs }: RuleQuery): Promise<Sample[]> {
    const options = { source: this, subqueryStepMs: this.#subqueryStepMs };
    return samplesOf(await instantQuery(expr, timeMs, options));
  }

  async *select({ matchers, startMs, endMs }: Selection): AsyncGenerator<StoredSeries[]> {
    const found: StoredSeries[] = [];
    const onName = matchers.filter(({ name }) => name === '__name__');
    for (const [metric, all] of this.#byMetric) {
      if (!onName.every(({ matches }) => matches(metric))) continue;
      for (const series of all.values()) {
        if (!matchers.every(({ name, matches }) => matches(labelValue(series.labels, name)))) continue;
        const from = firstFrom(series.timesMs, startMs);
        const to = firstFrom(series.timesMs, Math.min(endMs, this.nowMs) + 1);
        if (from < to) found.push(slice(series, from, to));
      }
    }
    yield found;
  }
}
