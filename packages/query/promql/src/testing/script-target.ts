import { instantQuery, rangeQuery, type StepRangeMs } from '../engine/query.ts';
import type { SeriesSource } from '../engine/source.ts';
import type { Labels } from '../vector/labels.ts';
import { type Sample, sampleOf } from '../vector/series.ts';
import type { ScriptResult } from './expectations.ts';
import { MemorySource } from './memory-source.ts';

export interface LoadedSeries {
  readonly labels: Labels;
  readonly samples: readonly (readonly [timeMs: number, sample: Sample | 'stale'])[];
}

/** What a script runs against: the evaluator, or a server. */
export interface ScriptTarget {
  load(series: readonly LoadedSeries[]): Promise<void>;
  /**
   * Evaluates a query at one time, or over a range.
   * @throws QueryError if the query is rejected
   */
  query(query: string, when: number | StepRangeMs): Promise<ScriptResult>;
}

/** The evaluator over series in memory. Like Prometheus' storage, it keeps of a hint only whether the histogram is a gauge. */
export function memoryTarget(): ScriptTarget {
  const source = new MemorySource();
  return {
    async load(series) {
      for (const { labels, samples } of series) {
        for (const [timeMs, sample] of samples) {
          const isCounter = typeof sample === 'object' && sample.hint !== 'gauge';
          source.add(labels, timeMs, isCounter ? { ...sample, hint: 'unknown' } : sample);
        }
      }
    },
    query: (query, when) => evaluateOver(source, query, when),
  };
}

/** Runs a query of a script in the evaluator. */
export async function evaluateOver(
  source: SeriesSource,
  query: string,
  when: number | StepRangeMs,
): Promise<ScriptResult> {
  const options = { source };
  const result = await (typeof when === 'number'
    ? instantQuery(query, when, options)
    : rangeQuery(query, when, options));
  if (result.type === 'string') return { ...result, series: [], text: result.value };
  if (result.type === 'scalar') return { ...result, series: [{ labels: [], samples: [[Number(when), result.value]] }] };
  const series = result.series.map((each) => ({
    labels: each.labels,
    samples: Array.from(each.timesMs, (timeMs, i) => [timeMs, sampleOf(each, i)] as const),
  }));
  return { ...result, series };
}
