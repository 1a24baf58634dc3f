// What a query asks of the heads: the recent points that writers keep in memory.

import type { Matcher } from '@signaldb/promql';
import type { LabelRules } from './stream-labels.ts';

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
  readonly label?: string | undefined;
}
