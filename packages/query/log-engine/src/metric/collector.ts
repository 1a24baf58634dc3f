import type { LineOrder } from '../select/line-order.ts';

/** Keeps what a range function needs of the samples, by series and segment. Series are numbered from 0. */
export interface Collector {
  /** Whether `add` needs the order of the sample's line. */
  readonly needsOrder: boolean;
  /** Whether the value of a window takes time in proportion to its samples. */
  readonly isCostly: boolean;
  /** `order` may be overwritten afterwards. */
  add(series: number, segment: number, value: number, order: LineOrder): void;
  /** Adds equal samples at once. Only sums can. */
  readonly addEqual?: ((series: number, segment: number, value: number, count: number) => void) | undefined;
  /** Call it once for each series, after all samples were added. */
  read(series: number): SeriesWindows;
}

export interface SeriesWindows {
  /** The segments in which the series has samples, ascending. */
  readonly segments: readonly number[];
  /** The value of the window with `segments` from `from` up to `to`. Neither may be less than in the call before. */
  valueIn(from: number, to: number, endNs: bigint): number;
}

export interface CollectorOptions {
  readonly segments: number;
  /** Told the bytes that the collector is about to take in addition. It may throw. */
  readonly reserve: (bytes: number) => void;
}
