import type { Labels } from '@signaldb/promql';
import type { Sample } from '../templates/alert-template.ts';

/** A series of a result in PromQL or LogQL. Where an element of `histograms` is set, it replaces the float. */
export interface ResultSeries {
  readonly labels: Labels;
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
  readonly histograms: readonly (Exclude<Sample['value'], number> | undefined)[] | undefined;
}

type Result =
  | { readonly type: 'scalar'; readonly value: number }
  | { readonly type: 'string' }
  | { readonly type: 'vector' | 'matrix'; readonly series: readonly ResultSeries[] };

export const sampleAt = ({ labels, values, histograms }: ResultSeries, i: number): Sample => ({
  labels,
  value: histograms?.[i] ?? values[i]!,
});

/** The samples of an instant query. A scalar is a series without labels. @throws Error for other results */
export function samplesOf(result: Result): Sample[] {
  if (result.type === 'scalar') return [{ labels: [], value: result.value }];
  if (result.type === 'vector') return result.series.map((series) => sampleAt(series, 0));
  throw new Error('the result is not an instant vector or a scalar');
}
