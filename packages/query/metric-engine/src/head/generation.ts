import type { SignalTable } from '@signaldb/tables';
import type { Times } from '../select/point-groups.ts';
import type { StreamSamples } from '../select/stream-samples.ts';
import type { Interval } from '../series-index/intervals.ts';
import type { LabelIndex } from './label-index.ts';
import type { SampleCopier } from './sample-copier.ts';
import type { RunWriter } from './sample-runs.ts';

/** Points of one table, as queries read them. They never change. */
export interface Generation {
  /** Unix times in milliseconds, between which all its points are. */
  readonly minTimeMs: number;
  readonly maxTimeMs: number;
  /** By the id of a `target_info`, the times in which its resource has points. */
  readonly targets: ReadonlyMap<number, readonly Interval[]>;
  has(id: number): boolean;
  /**
   * Appends the base time and the run of a series, if it has the series. Returns the number of samples.
   * @param fromMs earlier samples may be left out
   */
  write(id: number, writer: RunWriter, fromMs: number): number;
  /** At least the number of a series' samples from a time on. */
  samplesMaxOf(id: number, fromMs: number): number;
  /** The time of a series' last sample within a range, or -Infinity if it has none there. */
  lastTimeOf(id: number, times: Times): number;
  /** Appends the samples of a series that are within the copier's times. */
  copy(id: number, stream: StreamSamples, copier: SampleCopier): void;
}

/** What a query reads of one table. It stays valid when the writer has dropped its parts. */
export interface HeadTable {
  readonly table: SignalTable;
  readonly labels: LabelIndex;
  /** In the order of their last times. */
  readonly generations: readonly Generation[];
}

/** The generations that may have points of some times. */
export const generationsAt = ({ generations }: HeadTable, { startMs, endMs }: Times): Generation[] =>
  generations.filter(({ minTimeMs, maxTimeMs }) => minTimeMs <= endMs && maxTimeMs >= startMs);

/** Appends the time from which the next run begins. */
export function writeBase({ out }: RunWriter, baseMs: number): void {
  out.reserve(8);
  out.view.setFloat64(out.length, baseMs, true);
  out.length += 8;
}
