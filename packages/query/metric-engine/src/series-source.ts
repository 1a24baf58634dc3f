// The samples of a selector, in batches of whole series: plan the reads from the indexes, divide the streams into batches,
// copy each batch's rows into one array, and return its series as views into that array.
import type { Labels, Selection, SeriesSource, StoredSeries } from '@signaldb/promql';
import { mergeFamilies, mixedSenders, type Part } from './merge/merge-family.ts';
import { mergeParts, orderOf, sortSamples } from './merge/merge-samples.ts';
import { alternates, zerosAtStarts } from './merge/start-times.ts';
import { contextMs } from './merge/times.ts';
import { type Batch, divide } from './select/batches.ts';
import { samplePaths } from './select/copy-samples.ts';
import type { CopyStream } from './select/head-request.ts';
import { HeadRuns, hasSeveralReplicas } from './select/head-runs.ts';
import { type Plan, planReads } from './select/plan.ts';
import { askHead, type MetricStore, type PointGroup, type Times } from './select/point-groups.ts';
import { BatchReader } from './select/read-batches.ts';
import { choiceOf, Selector } from './select/selector.ts';
import { withRequiredReplicas } from './select/stream-labels.ts';
import { firstOutputSection, StreamSamples, timesSection } from './select/stream-samples.ts';
import { severalStarts } from './series-index/group-index.ts';
import { mergeIntervals } from './series-index/intervals.ts';

/** `target_info` has a sample at each multiple of this, while its resource has points. */
const targetIntervalMs = 60_000;
/** So few series are garbage before V8 has to move their labels and arrays to its old generation. */
const seriesPerYield = 512;

/** What a selector reads of row groups and of heads. */
interface SelectionPlan extends Plan {
  readonly heads: HeadRuns;
  readonly times: Times;
}

/** The state of one selector while its batches are read. */
interface Scan extends Plan {
  readonly store: MetricStore;
  readonly times: Times;
  readonly warn: Selection['warn'];
  readonly copyFromHeads: CopyStream;
  /** For each stream, the most samples that it may have, and its position in its batch. */
  readonly capacities: Float64Array;
  readonly places: Uint32Array;
  /** The array that all batches use. The evaluator drops each batch before it asks for the next. */
  readonly numbers: Float64Array;
  /** The buffer of `numbers`, whose getter is too slow to call for each series. */
  readonly buffer: ArrayBufferLike;
}

/** The most samples that each stream of a plan may have. */
function capacitiesOf({ reads, targets, heads, times }: SelectionPlan): Float64Array {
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

/** Cumulative points of OTLP with several start times may have several senders. */
function needsStarts({ metrics, startKeys }: Plan['found'], stream: number): boolean {
  const { metric } = metrics[stream]!;
  return metric.isDelta || (!metric.isVerbatim && startKeys[stream] === severalStarts);
}

/** The start time of each sample of a stream. That of a delta is its own time if it is unknown or later. */
function startsOf(stream: StreamSamples, timesMs: Float64Array): Float64Array {
  const starts = stream.startsMs();
  return stream.selected.metric.isDelta ? timesMs.map((timeMs, i) => Math.min(starts[i] || timeMs, timeMs)) : starts;
}

/** Sorts the series of a stream that has late samples or start times, and warns if these show several senders. */
function refine({ store, warn }: Scan, stream: StreamSamples, outputs: readonly StoredSeries[]): StoredSeries[] {
  const { metric } = stream.selected;
  const { labels, timesMs } = outputs[0]!;
  const onConflict = () => warn(mixedSenders(labels));
  if (stream.isOrdered && !store.usesStartTimes) {
    const senders = [stream.firstStartMs, ...(stream.startChanges?.startsMs ?? [])];
    if (!metric.isVerbatim && new Set(senders).size < senders.length) onConflict();
    return [...outputs];
  }
  const order = orderOf(timesMs);
  const startsMs = metric.isDelta ? undefined : startsOf(stream, timesMs);
  if (startsMs && !metric.isVerbatim && alternates(startsMs, order)) onConflict();
  return outputs.map((copied) => {
    const sorted = stream.isOrdered ? copied : sortSamples(copied, order, onConflict);
    const zeros = startsMs && store.usesStartTimes ? zerosAtStarts(metric, copied, startsMs, order) : undefined;
    return zeros?.values.length ? mergeParts([zeros, sorted]) : sorted;
  });
}

/** Appends the sorted samples of each output of a stream. */
function addOutputs(
  scan: Scan,
  stream: StreamSamples,
  timesMs: Float64Array,
  labelsOf: (output: number) => Labels,
  into: StoredSeries[],
): void {
  const { store, buffer } = scan;
  const { histograms, selected } = stream;
  const { length } = selected.outputs;
  const stale = stream.stale?.subarray(0, stream.length);
  const deltaStartsMs = selected.metric.isDelta ? startsOf(stream, timesMs) : undefined;
  for (let output = 0; output < length; output++) {
    const values = stream.section(buffer, firstOutputSection + output);
    into.push({ labels: labelsOf(output), timesMs, values, histograms, stale, deltaStartsMs });
  }
  const hasStarts = !deltaStartsMs && (stream.startChanges || store.usesStartTimes);
  if (hasStarts || !stream.isOrdered) into.push(...refine(scan, stream, into.splice(-length)));
}

function isIncreasing(timesMs: Float64Array): boolean {
  for (let i = 1; i < timesMs.length; i++) if (timesMs[i]! <= timesMs[i - 1]!) return false;
  return true;
}

/** Yields the series of a batch whose rows have been copied, a few at a time. It appends those to merge to `shared`. */
function* seriesOf(scan: Scan, batch: Batch, streams: readonly StreamSamples[], shared: Part[]) {
  const { found, targets, numbers, buffer } = scan;
  let complete: StoredSeries[] = [];
  let timesMs: Float64Array = new Float64Array(0);
  let isOrdered = true;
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
    // The series of one target usually have the same times. With the same array, the evaluator finds their windows once.
    if (!samples.hasTimes(numbers, timesMs)) {
      timesMs = samples.section(buffer, timesSection);
      isOrdered = isIncreasing(timesMs);
    }
    samples.isOrdered = isOrdered;
    if (!found.isShared(number)) addOutputs(scan, samples, timesMs, ownLabels, complete);
    else {
      const [stream, outputs] = [found.describe(number), [] as StoredSeries[]];
      addOutputs(scan, samples, timesMs, sharedLabels, outputs);
      for (const series of outputs) shared.push({ stream, series });
    }
  }
  yield complete;
}

/** Plans the reads for the selection's own times, or also for the context around them if its series need that. */
async function planSelection(store: MetricStore, selection: Selection): Promise<SelectionPlan> {
  const { matchers, startMs, endMs, seriesMax } = selection;
  const selector = new Selector(store, matchers);
  const withContext = { startMs: startMs - contextMs, endMs: endMs + contextMs };
  const stored = await store.groups(withContext, choiceOf([selector]));

  /** With a context, it gives up as soon as it finds that the series need it. */
  async function planFor(times: Times, context?: Times): Promise<SelectionPlan | undefined> {
    const usesLastOnly = context && selection.usesLastOnly;
    const recent = await askHead(store, { ...times, matchers, wanted: 'samples', usesLastOnly, readsStreams: true });
    const groups: PointGroup[] = [...stored, ...recent.groups];
    if (context && hasSeveralReplicas(recent.streams, groups.length > 0)) return undefined;
    const plan = await planReads({ ...store, groups: async () => groups }, selector, times, { seriesMax, context });
    if (context && plan.found.needsContext) return undefined;
    const heads = new HeadRuns(recent.streams, plan.found);
    await heads.plan(store, selector, seriesMax);
    return context && plan.found.needsContext ? undefined : { ...plan, heads, times };
  }

  const narrow = store.usesStartTimes ? undefined : await planFor({ startMs, endMs }, withContext);
  return narrow ?? (await planFor(withContext))!;
}

async function* select(store: MetricStore, selection: Selection): AsyncGenerator<StoredSeries[]> {
  const plan = await planSelection(store, selection);
  const capacities = capacitiesOf(plan);
  const batches = divide(plan, capacities, store.samplesMax);
  const { found, reads, targets, times } = plan;
  const hasStarts = store.usesStartTimes || found.metrics.some((_, stream) => needsStarts(found, stream));
  const pathsIn = samplePaths([...new Set(found.metrics)], hasStarts);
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
    buffer: numbers.buffer,
    warn: selection.warn,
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
    if (shared.length > 0) yield await mergeFamilies(shared, scan.warn, () => store.slice.pause());
  }
  reader.release();
}

/** The series of a store, for one PromQL query. */
export const seriesSourceOf = (store: MetricStore): SeriesSource => ({
  select: (selection) =>
    select(withRequiredReplicas({ ...store, usedLabels: selection.usedLabels }, selection.matchers), selection),
});
