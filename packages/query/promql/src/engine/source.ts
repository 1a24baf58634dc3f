// The interface through which a query reads its samples.
import type { Matcher } from '@signaldb/query-kit/patterns';
import type { OpenWindows } from '../functions/open-windows.ts';
import type { SampledSeries } from '../functions/range.ts';
import type { Labels } from '../vector/labels.ts';

/** A series as it is stored. The evaluator never changes it, so its arrays may be views into a cache. */
export interface StoredSeries extends SampledSeries {
  /** Where an element is not 0, the sample is a stale marker. JavaScript doesn't keep the bits of a NaN reliably. */
  readonly stale: Uint8Array | undefined;
}

/** The samples that one selector needs. */
export interface Selection {
  /** A series has to match all of them. */
  readonly matchers: readonly Matcher[];
  /** The first and the last time of interest, both included. Samples outside them are allowed. */
  readonly startMs: number;
  readonly endMs: number;
  /** Whether only the last sample up to `endMs` of each series is used, which may be a stale marker. */
  readonly usesLastOnly?: boolean;
  /** If set, a source may leave out all other labels but `__name__`, even if series then look equal. */
  readonly usedLabels?: readonly string[] | undefined;
  /**
   * Set if the samples are used for the increase of a counter. Series then have their `senders`, and at least those
   * `startsMs` that are after this time. Otherwise, a series of several senders has the sums of their values.
   */
  readonly startsAfterMs?: number | undefined;
  /** The query fails if it gets more series than this, so a source may stop after one more. */
  readonly seriesMax: number;
  /** If set, the evaluator keeps nothing of a series. `seriesMax` then limits only those that a source holds at once. */
  readonly isStreamed?: boolean | undefined;
  readonly signal: AbortSignal | undefined;
  /** Adds a warning to the result, such as that the samples of a series are unreliable. */
  readonly warn: (message: string) => void;
}

/** A selection whose samples may be added in runs, in the order of time. */
export interface Walk extends Selection {
  readonly windows: OpenWindows;
  /** Whether the walk is worthwhile even if the source has to read all samples. */
  readonly isPreferred: boolean;
  /** The group of a series, for `windows`. */
  readonly groupOf: (labels: Labels) => number;
}

/** The stored samples of one tenant. */
export interface SeriesSource {
  /**
   * Yields each matching series once, with all its samples in the time range. The evaluator drops a batch before it asks
   * for the next, so small batches save memory.
   */
  select(selection: Selection): AsyncIterable<readonly StoredSeries[]>;
  /**
   * Adds all selected samples to the walk's windows, and advances these to the end. It may give up at any point and
   * return false. The evaluator then discards the results, and calls `select`.
   */
  readonly walk?: ((walk: Walk) => Promise<boolean>) | undefined;
}
