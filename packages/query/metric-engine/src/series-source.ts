// The samples of a selector, in batches of whole series: plan the reads from the indexes, divide the streams into batches,
// copy each batch's rows into one array, and return its series as views into that array.
import type { Selection, SeriesSource, StoredSeries } from '@signaldb/promql';
import { type Batch, divide } from './select/batches.ts';
import { firstOutputSection, RunCopier, StreamSamples, samplePaths, timesSection } from './select/copy-samples.ts';
import { mergeParts, orderOf, sortSamples } from './select/merge-samples.ts';
import { fetchRows, type Plan, planReads } from './select/plan.ts';
import { fetchAhead, type MetricStore, type Times } from './select/point-groups.ts';
import { Selector } from './select/selector.ts';

/** `target_info` has a sample at each multiple of this, while its resource has points. */
const targetIntervalMs = 60_000;
const streamsPerPause = 256;

/** The state of one selector while its batches are read. */
interface Scan extends Plan {
  readonly store: MetricStore;
  readonly times: Times;
  /** By their numbers in `found`. */
  readonly streams: readonly StreamSamples[];
  /** The array that all batches use. The evaluator drops each batch before it asks for the next. */
  readonly numbers: Float64Array;
}

/** Creates the streams of a plan, each with room for all its samples. */
function streamsOf({ found, reads, targets }: Plan, times: Times): StreamSamples[] {
  const streams = found.streams.map(({ selected }) => new StreamSamples(selected));
  for (const read of reads)
    for (let run = 0; run < read.streams.length; run++) streams[read.streams[run]!]!.capacity += read.lengths[run]!;
  for (const [stream, spans] of targets)
    for (const { startMs, endMs } of spans) {
      const lengthMs = Math.max(0, Math.min(endMs, times.endMs) - Math.max(startMs, times.startMs));
      streams[stream]!.capacity += Math.floor(lengthMs / targetIntervalMs) + 3;
    }
  return streams;
}

/** Writes the samples of `target_info`: at both ends of each span, and at the whole minutes between them. */
function writeTarget({ numbers, times }: Scan, stream: StreamSamples, spans: readonly Times[]): void {
  const add = (timeMs: number) => {
    numbers[stream.next(timesSection)] = timeMs;
    numbers[stream.next(firstOutputSection)] = 1;
    if (timeMs >= times.startMs && timeMs <= times.endMs) stream.length++;
  };
  for (const { startMs, endMs } of spans) {
    add(startMs);
    const firstMs = Math.ceil(Math.max(startMs, times.startMs) / targetIntervalMs) * targetIntervalMs;
    for (let timeMs = firstMs; timeMs <= Math.min(endMs, times.endMs); timeMs += targetIntervalMs) add(timeMs);
    add(endMs);
  }
  stream.isOrdered = false;
}

function readBatch({ store, streams, numbers, times }: Scan, batch: Batch): Promise<void> {
  const pathsIn = samplePaths([...new Set(batch.streams.map((stream) => streams[stream]!.selected))]);
  return fetchAhead(
    store,
    batch.reads,
    ({ read }) => fetchRows(read, pathsIn(read.group.rows), store.signal),
    ({ read, runs }, fetched) => {
      const copier = new RunCopier(read, fetched, numbers, times);
      for (let i = 0; i < runs.length; i++) copier.copy(runs[i]!, streams[read.streams[runs[i]!]!]!);
    },
  );
}

function areEqual(a: Float64Array, b: Float64Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** The series of a batch whose rows have been copied. */
async function seriesOf(scan: Scan, batch: Batch): Promise<StoredSeries[]> {
  const { store, found, streams, targets, numbers } = scan;
  const complete: StoredSeries[] = [];
  const shared: StoredSeries[] = [];
  let timesMs: Float64Array = new Float64Array(0);
  for (let i = 0; i < batch.streams.length; i++) {
    if ((i + 1) % streamsPerPause === 0) await store.slice.pause();
    const number = batch.streams[i]!;
    const stream = streams[number]!;
    const { series, isShared, selected } = found.streams[number]!;
    if (selected.metric.kind === 'target') writeTarget(scan, stream, targets.get(number)!);
    if (stream.length === 0) continue;
    // The series of one target usually have the same times. With the same array, the evaluator finds their windows once.
    const ownTimesMs = stream.section(numbers, timesSection);
    if (!areEqual(ownTimesMs, timesMs)) timesMs = ownTimesMs;
    const { histograms } = stream;
    const stale = stream.stale?.subarray(0, stream.length);
    const deltaStartsMs = selected.metric.isDelta ? stream.section(numbers, stream.startsSection) : undefined;
    const order = stream.isOrdered ? undefined : orderOf(timesMs);
    for (let output = 0; output < series.length; output++) {
      const values = stream.section(numbers, firstOutputSection + output);
      const part = { labels: found.labels[series[output]!]!, timesMs, values, histograms, stale, deltaStartsMs };
      (isShared ? shared : complete).push(order ? sortSamples(part, order) : part);
    }
    stream.histograms = stream.stale = undefined;
  }
  for (const parts of Map.groupBy(shared, ({ labels }) => labels).values()) complete.push(mergeParts(parts));
  return complete;
}

async function* select(store: MetricStore, selection: Selection): AsyncGenerator<StoredSeries[]> {
  const times = { startMs: selection.startMs, endMs: selection.endMs };
  const plan = await planReads(store, new Selector(store, selection.matchers), times, selection.seriesMax);
  const streams = streamsOf(plan, times);
  const batches = divide(plan, streams, store.samplesMax);
  const numbers = new Float64Array(batches.reduce((size, batch) => Math.max(size, batch.size), 0));
  const scan = { ...plan, store, times, streams, numbers };
  for (const batch of batches) {
    await readBatch(scan, batch);
    yield await seriesOf(scan, batch);
  }
}

/** The series of a store, for one PromQL query. */
export const seriesSourceOf = (store: MetricStore): SeriesSource => ({
  select: (selection) => select(store, selection),
});
