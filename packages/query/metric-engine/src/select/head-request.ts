// What a query asks of the heads: the recent points that writers keep in memory.

import type { Matcher } from '@signaldb/promql';
import type { Metric } from '../rows/metric.ts';
import type { LabelRules } from './stream-labels.ts';
import type { StreamSamples } from './stream-samples.ts';
import type { StreamSource } from './stream-source.ts';

/** Unix times in milliseconds. Both ends are included, and may be infinite. */
export interface Times {
  readonly startMs: number;
  readonly endMs: number;
}

/** The series of one selector that have points within some times. */
export interface HeadRequest extends Times, LabelRules {
  readonly matchers: readonly Matcher[];
  /**
   * The first three are answered with row groups, which for `series` have no rows. The others are answered with the
   * metrics, and with the names of the labels or the values of `label`.
   */
  readonly wanted: 'samples' | 'exemplars' | 'series' | 'names' | 'values' | 'metadata';
  /** Whether the last sample of the times is enough, for floats of remote write. */
  readonly usesLastOnly?: boolean | undefined;
  /** Whether samples may be returned as `HeadStreams`. Otherwise they are returned as row groups. */
  readonly readsStreams?: boolean | undefined;
  /** Whether that includes native histograms, which a querier of release 0.7 can't read as streams. */
  readonly readsNativeStreams?: boolean | undefined;
  readonly label?: string | undefined;
}

/** Where the samples of a selector go. */
export interface CopyTarget {
  /** The array in which each stream has its sections. */
  readonly numbers: Float64Array;
  readonly times: Times;
  /** Whether start times are needed. */
  readonly hasStarts: boolean;
}

/** Appends the samples of the stream with a number. */
export type CopyStream = (number: number, into: StreamSamples) => void;

/** Streams of floats and histograms that match a request. */
export interface HeadStreams {
  /** Their numbers, in `source` and in the other members. */
  readonly ids: Int32Array;
  readonly source: StreamSource;
  readonly metrics: readonly Metric[];
  readonly metricOf: Int32Array;
  /** The distinct metrics of `ids`. */
  readonly usedMetrics: readonly number[];
  /** For each replica label, up to two values that matching streams have around the request's times. One may be "". */
  readonly replicas: readonly (readonly string[])[];
  /** At least the number of a stream's samples. It may be 0. */
  samplesMaxOf(id: number): number;
  copier(target: CopyTarget): CopyStream;
}
