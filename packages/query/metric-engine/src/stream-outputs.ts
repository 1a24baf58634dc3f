// Turns the copied samples of streams into sorted series.
import type { Labels, Selection, StoredSeries } from '@signaldb/promql';
import { mixedSenders } from './merge/merge-family.ts';
import { mergeParts, orderOf, sortSamples } from './merge/merge-samples.ts';
import { alternates, zerosAtStarts } from './merge/start-times.ts';
import type { MetricStore } from './select/point-groups.ts';
import { firstOutputSection, isIncreasing, type StreamSamples, timesSection } from './select/stream-samples.ts';
import { startKeyOf } from './series-index/group-index.ts';

/** So few series are garbage before V8 has to move their labels and arrays to its old generation. */
export const seriesPerYield = 512;

/** What the series of one selector depend on, beside their samples. */
export interface OutputOptions extends Pick<Selection, 'warn'> {
  readonly store: Pick<MetricStore, 'usesStartTimes'>;
}

/** The start time of each sample of a stream. That of a delta is its own time if it is unknown or later. */
function startsOf(stream: StreamSamples, timesMs: Float64Array): Float64Array {
  const starts = stream.startsMs();
  return stream.selected.metric.isDelta ? timesMs.map((timeMs, i) => Math.min(starts[i] || timeMs, timeMs)) : starts;
}

/** Sorts the series of a stream that has late samples or start times, and warns if these show several senders. */
function refine(
  { store, warn }: OutputOptions,
  stream: StreamSamples,
  outputs: readonly StoredSeries[],
): StoredSeries[] {
  const { metric } = stream.selected;
  const { labels, timesMs } = outputs[0]!;
  const onConflict = () => warn(mixedSenders(labels));
  if (stream.isOrdered && !store.usesStartTimes) {
    const senders = [stream.firstStartMs, ...(stream.startChanges?.startsMs ?? [])].map(startKeyOf);
    if (!metric.isVerbatim && alternates(senders, Uint32Array.from(senders.keys()))) onConflict();
    return [...outputs];
  }
  const order = orderOf(timesMs);
  const startsMs = metric.isDelta ? undefined : startsOf(stream, timesMs);
  if (startsMs && !metric.isVerbatim && alternates(startsMs.map(startKeyOf), order)) onConflict();
  return outputs.map((copied) => {
    const sorted = stream.isOrdered ? copied : sortSamples(copied, order, onConflict);
    const zeros = startsMs && store.usesStartTimes ? zerosAtStarts(metric, copied, startsMs, order) : undefined;
    return zeros?.values.length ? mergeParts([zeros, sorted]) : sorted;
  });
}

const noTimes = new Float64Array(0);

/** For the streams of one batch. Their series are mostly views into its array. */
export class StreamOutputs {
  readonly #options: OutputOptions;
  readonly #usesStartTimes: boolean;
  readonly #numbers: Float64Array;
  /** The buffer of `numbers`, whose getter is too slow to call for each series. */
  readonly #buffer: ArrayBufferLike;
  #timesMs: Float64Array = noTimes;
  #isOrdered = true;

  constructor(numbers: Float64Array, options: OutputOptions) {
    this.#options = options;
    this.#usesStartTimes = options.store.usesStartTimes ?? false;
    this.#numbers = numbers;
    this.#buffer = numbers.buffer;
  }

  /** Appends a series for each output of a stream that has samples. */
  add(stream: StreamSamples, labelsOf: (output: number) => Labels, into: StoredSeries[]): void {
    // The series of one target usually have the same times. With the same array, the evaluator finds their windows once.
    if (!stream.hasTimes(this.#numbers, this.#timesMs)) {
      this.#timesMs = stream.section(this.#buffer, timesSection);
      this.#isOrdered = isIncreasing(this.#timesMs);
    }
    stream.isOrdered = this.#isOrdered;
    const timesMs = this.#timesMs;
    const { histograms, selected } = stream;
    const { length } = selected.outputs;
    const stale = stream.stale?.subarray(0, stream.length);
    const deltaStartsMs = selected.metric.isDelta ? startsOf(stream, timesMs) : undefined;
    for (let output = 0; output < length; output++) {
      const values = stream.section(this.#buffer, firstOutputSection + output);
      into.push({ labels: labelsOf(output), timesMs, values, histograms, stale, deltaStartsMs });
    }
    const hasStarts = !deltaStartsMs && (stream.startChanges || this.#usesStartTimes);
    if (hasStarts || !stream.isOrdered) into.push(...refine(this.#options, stream, into.splice(-length)));
  }
}
