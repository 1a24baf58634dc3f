// The samples of a selector, in batches of whole series: plan the reads from the indexes, divide the streams into batches,
// copy each batch's rows into one array, and return its series as views into that array.
import type { Labels, Selection, SeriesSource, StoredSeries } from '@signaldb/promql';
import { QueryError } from '@signaldb/query-kit/errors';
import { LoneSeries } from './lone-series.ts';
import { type MergeOptions, mergeFamilies, type Part } from './merge/merge-family.ts';
import { type BatchPlan, planSelection } from './plan-selection.ts';
import { selectPacked } from './roll-up/samples/select-packed.ts';
import { withoutEmptyHours } from './roll-up/selected-days.ts';
import { walkHours } from './roll-up/walk.ts';
import { isCumulative } from './rows/metric.ts';
import { type Batch, divide } from './select/batches.ts';
import { samplePaths } from './select/copy-samples.ts';
import type { CopyStream } from './select/head-request.ts';
import type { Plan } from './select/plan.ts';
import type { MetricStore, Times } from './select/point-groups.ts';
import { BatchReader } from './select/read-batches.ts';
import { addsUp } from './select/selected-metric.ts';
import { type Share, sharesMax, splitShare } from './select/shares.ts';
import { withRequiredLabels } from './select/stream-labels.ts';
import { firstOutputSection, StreamSamples, timesSection } from './select/stream-samples.ts';
import { severalStarts } from './series-index/group-index.ts';
import { mergeIntervals } from './series-index/intervals.ts';
import { StreamOutputs, seriesPerYield } from './stream-outputs.ts';

/** `target_info` has a sample at each multiple of this, while its resource has points. */
const targetIntervalMs = 60_000;

/** The state of one selector while its batches are read. */
interface Scan extends Plan, MergeOptions {
  readonly store: MetricStore;
  readonly times: Times;
  readonly copyFromHeads: CopyStream;
  /** For each stream, the most samples that it may have, and its position in its batch. */
  readonly capacities: Float64Array;
  readonly places: Uint32Array;
  /** The array that all batches use. The evaluator drops each batch before it asks for the next. */
  readonly numbers: Float64Array;
}

/** The most samples that each stream of a plan may have. */
function capacitiesOf({ reads, targets, heads, times }: BatchPlan): Float64Array {
  const capacities = heads.capacities();
  for (const { streams, lengths } of reads)
    for (let run = 0; run < streams.length; run++) capacities[streams[run]!]! += lengths[run]!;
  for (const [stream, intervals] of targets)
    for (const { startMs, endMs } of mergeIntervals(intervals)) {
      const lengthMs = Math.max(0, Math.min(endMs, times.endMs) - Math.max(startMs, times.startMs));
      capacities[stream]! += Math.floor(lengthMs / targetIntervalMs) + 3;
    }
  return capacities;
}

/** Gives each stream of a batch its part of the array. */
function streamsOf({ found, capacities, places }: Scan, batch: Batch): StreamSamples[] {
  let start = 0;
  return batch.streams.map((number, place) => {
    const stream = new StreamSamples(found.metrics[number]!, start, capacities[number]!);
    places[number] = place;
    start += stream.size;
    return stream;
  });
}

/** Writes the samples of `target_info`: at both ends of each interval, and at the whole minutes between them. */
function writeTarget({ numbers, times }: Scan, stream: StreamSamples, intervals: readonly Times[]): void {
  const add = (timeMs: number) => {
    numbers[stream.next(timesSection)] = timeMs;
    numbers[stream.next(firstOutputSection)] = 1;
    if (timeMs >= times.startMs && timeMs <= times.endMs) stream.length++;
  };
  for (const { startMs, endMs } of mergeIntervals(intervals)) {
    add(startMs);
    const firstMs = Math.ceil(Math.max(startMs, times.startMs) / targetIntervalMs) * targetIntervalMs;
    for (let timeMs = firstMs; timeMs <= Math.min(endMs, times.endMs); timeMs += targetIntervalMs) add(timeMs);
    add(endMs);
  }
}

/** A gauge of OTLP with several start times may have several senders. */
function needsStarts({ metrics, startKeys }: Plan['found'], stream: number): boolean {
  const { metric } = metrics[stream]!;
  return metric.isDelta || isCumulative(metric) || (!metric.isVerbatim && startKeys[stream] === severalStarts);
}

/** Yields the series of a batch whose rows have been copied, a few at a time. It appends those to merge to `shared`. */
function* seriesOf(scan: Scan, batch: Batch, streams: readonly StreamSamples[], shared: Part[]) {
  const { found, targets, numbers } = scan;
  let complete: StoredSeries[] = [];
  const outputs = new StreamOutputs(numbers, scan);
  let number = 0;
  const ownLabels = (output: number) => found.labelsOf(found.seriesOf(number, output));
  // The parts of a series are recognized by having the same array of labels.
  const known = new Map<number, Labels>();
  const sharedLabels = (output: number) => {
    const series = found.seriesOf(number, output);
    return known.get(series) ?? known.set(series, found.labelsOf(series)).get(series)!;
  };
  for (let place = 0; place < streams.length; place++) {
    if (complete.length >= seriesPerYield || (place + 1) % seriesPerYield === 0) {
      yield complete;
      complete = [];
    }
    number = batch.streams[place]!;
    const samples = streams[place]!;
    if (samples.selected.metric.kind === 'target') writeTarget(scan, samples, targets.get(number)!);
    else scan.copyFromHeads(number, samples);
    if (samples.length === 0) continue;
    if (!found.isShared(number)) outputs.add(samples, ownLabels, complete);
    else {
      const stream = found.describe(number);
      for (const own of outputs.bySender(samples, sharedLabels))
        for (const [output, series] of own.entries())
          shared.push({ stream, series, addsUp: addsUp(stream.selected, output) });
    }
  }
  yield complete;
}

async function* readBatches(store: MetricStore, selection: Selection, plan: BatchPlan): AsyncGenerator<StoredSeries[]> {
  const capacities = capacitiesOf(plan);
  const batches = divide(plan, capacities, store.samplesMax);
  const { found, reads, targets, times } = plan;
  const hasStarts = found.metrics.some((_, stream) => needsStarts(found, stream));
  const pathsIn = samplePaths(
    [...new Set(found.metrics)],
    Math.min(times.startMs - 1, selection.startsAfterMs ?? Infinity),
  );
  const reader = new BatchReader({ slice: store.slice, signal: store.signal, batches, times, pathsIn });
  const { numbers } = reader;
  const scan: Scan = {
    found,
    reads,
    targets,
    times,
    store,
    capacities,
    numbers,
    places: new Uint32Array(capacities.length),
    warn: selection.warn,
    startsAfterMs: selection.startsAfterMs,
    copyFromHeads: plan.heads.copier({ numbers, times, hasStarts }),
  };
  for (const batch of batches) {
    const streams = streamsOf(scan, batch);
    await reader.read(batch, (stream) => streams[scan.places[stream]!]!);
    const shared: Part[] = [];
    for (const series of seriesOf(scan, batch, streams, shared)) {
      if (series.length > 0) yield series;
      await store.slice.pause();
    }
    if (shared.length > 0) yield await mergeFamilies(shared, scan, () => store.slice.pause());
  }
  reader.release();
}

async function* selectFiles(store: MetricStore, selection: Selection): AsyncGenerator<StoredSeries[]> {
  let shares: (Share | undefined)[] = [undefined];
  while (shares.length > 0) {
    const share = shares[0];
    const plan = await planSelection(withoutEmptyHours(store, selection.matchers), selection, share).catch((error) => {
      const hasTooManySeries = error instanceof QueryError && error.limit === 'seriesMax';
      if (!hasTooManySeries || !selection.isStreamed || share?.count === sharesMax) throw error;
    });
    if (!plan) {
      // Shares have about the same size, so the remaining ones wouldn't fit either.
      shares = shares.flatMap(splitShare);
      continue;
    }
    shares.shift();
    const { times, lone, batched } = plan;
    for (const streams of lone) {
      const reader = new LoneSeries(streams, times, {
        store,
        warn: selection.warn,
        startsAfterMs: selection.startsAfterMs,
      });
      while (!reader.isDone) {
        const series = reader.nextBatch();
        if (series.length > 0) yield series;
        await store.slice.pause();
      }
      reader.release();
    }
    if (batched) yield* readBatches(store, selection, batched);
  }
}

async function* selectRolledUp(store: MetricStore, selection: Selection): AsyncGenerator<StoredSeries[]> {
  const withAllLabels = { ...store, usedLabels: undefined };
  const packed = await selectPacked(store, selection, (own) => selectFiles(withAllLabels, own));
  yield* packed ?? selectFiles(store, selection);
}

const select = (store: MetricStore, selection: Selection): AsyncGenerator<StoredSeries[]> =>
  (store.rollUps ? selectRolledUp : selectFiles)(store, selection);

/** The series of a store, for one PromQL query. */
export const seriesSourceOf = (store: MetricStore): SeriesSource => ({
  select(selection) {
    // Heads send only these labels and `quantile`, and `hashPlainBound` needs the bounds.
    const usedLabels = selection.usedLabels?.concat('le');
    return select(withRequiredLabels({ ...store, usedLabels }, selection.matchers), selection);
  },
  walk(walk) {
    const own = withRequiredLabels(store, walk.matchers);
    return walkHours(own, walk, (selection) => select(own, selection));
  },
});
