// The samples of a selector, in batches of whole series. The indexes say which rows each stream has. Then the streams are
// divided into batches, and each batch copies its rows from the groups that have some.
import type { Labels, Selection, SeriesSource, StoredSeries } from '@signaldb/promql';
import type { FoundSeries } from './select/found-series.ts';
import { concatSamples, orderOf, sortSamples } from './select/merge-samples.ts';
import { type Plan, type PlannedGroup, planReads, tooManySamples } from './select/plan.ts';
import { fetchAhead, type MetricStore, type Times } from './select/point-groups.ts';
import { fetchRows } from './select/read-rows.ts';
import { GroupCopier, isNative, StreamSamples, samplePaths } from './select/sample-batch.ts';
import { type SelectedMetric, Selector } from './select/selector.ts';
import { sortByKey } from './series-index/build-index.ts';

/** The least size of a batch, in numbers of 8 bytes. A small array stays in the processor's cache. */
const batchSizeMin = 1 << 17;
/** A group that isn't sorted by series is visited by every batch, so there should be few of them. */
const batchesMax = 16;
/** What a native histogram counts for, before its buckets are known. */
const histogramSize = 64;
/** `target_info` has a sample at each multiple of this, while its resource has points. */
const targetIntervalMs = 60_000;

/** Some streams with consecutive numbers. */
interface Batch {
  readonly firstStream: number;
  readonly streams: StreamSamples[];
  /** The numbers that the streams need. */
  size: number;
  /** For each group with rows of these streams, the positions of their pieces. */
  readonly reads: { readonly planned: PlannedGroup; readonly pieces: Uint32Array }[];
}

function divide({ found, groups }: Plan, samplesMax: number): Batch[] {
  const rows = new Float64Array(found.streams.length);
  for (const { pieces } of groups) for (let i = 0; i < pieces.length; i += 3) rows[pieces[i]!]! += pieces[i + 2]!;
  const streams = found.streams.map(({ selected }, i) => new StreamSamples(selected, rows[i]!));
  const weightOf = (stream: StreamSamples) =>
    isNative(stream.selected.metric) ? histogramSize * stream.capacity : stream.size;
  const total = streams.reduce((sum, stream) => sum + weightOf(stream), 0);
  const weightMax = Math.min(samplesMax / 4, Math.max(batchSizeMin, total / batchesMax));
  const batches: Batch[] = [];
  const batchOf = new Uint32Array(streams.length);
  let weight = Infinity;
  for (const [i, stream] of streams.entries()) {
    if (weightOf(stream) > 2 * samplesMax) throw tooManySamples(samplesMax);
    if (weight + weightOf(stream) > weightMax) {
      batches.push({ firstStream: i, streams: [], size: 0, reads: [] });
      weight = 0;
    }
    const batch = batches.at(-1)!;
    stream.start = batch.size;
    batch.size += stream.size;
    batch.streams.push(stream);
    weight += weightOf(stream);
    batchOf[i] = batches.length - 1;
  }
  for (const planned of groups) {
    const keys = new Uint32Array(planned.pieces.length / 3);
    for (let i = 0; i < keys.length; i++) keys[i] = batchOf[planned.pieces[3 * i]!]!;
    const { order, starts } = sortByKey(keys, batches.length);
    for (const [i, { reads }] of batches.entries())
      if (starts[i]! < starts[i + 1]!) reads.push({ planned, pieces: order.subarray(starts[i], starts[i + 1]) });
  }
  return batches;
}

function readBatch(store: MetricStore, batch: Batch, numbers: Float64Array, times: Times): Promise<void> {
  const { streams, firstStream } = batch;
  const metrics = new Set<SelectedMetric>();
  for (const { selected } of streams) metrics.add(selected);
  return fetchAhead(
    store,
    batch.reads,
    ({ planned }) => fetchRows(planned, samplePaths(metrics, planned.group.rows), store.signal),
    ({ planned: { pieces: all }, pieces }, fetched) => {
      const copier = new GroupCopier(fetched, numbers, times);
      for (let i = 0; i < pieces.length; i++) {
        const at = 3 * pieces[i]!;
        copier.copy(streams[all[at]! - firstStream]!, all[at + 1]!, all[at + 2]!);
      }
    },
  );
}

/** @param spansMs the first and the last time of the resource in each group */
function targetSamples(
  labels: Labels,
  spansMs: readonly number[],
  { startMs, endMs }: Times,
  samplesMax: number,
): StoredSeries {
  const times = new Set<number>();
  for (let i = 0; i < spansMs.length; i += 2) {
    const [firstMs, lastMs] = [spansMs[i]!, spansMs[i + 1]!];
    const fromMs = Math.ceil(Math.max(firstMs, startMs) / targetIntervalMs) * targetIntervalMs;
    const toMs = Math.min(lastMs, endMs);
    if ((toMs - fromMs) / targetIntervalMs > samplesMax / 8) throw tooManySamples(samplesMax);
    for (let timeMs = fromMs; timeMs <= toMs; timeMs += targetIntervalMs) times.add(timeMs);
    for (const timeMs of [firstMs, lastMs]) if (timeMs >= startMs && timeMs <= endMs) times.add(timeMs);
  }
  const timesMs = Float64Array.from(times).sort();
  const values = new Float64Array(timesMs.length).fill(1);
  return { labels, timesMs, values, histograms: undefined, stale: undefined, deltaStartsMs: undefined };
}

function areEqual(a: Float64Array, b: Float64Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Collects the series of one batch after the other. A series that several streams have waits for the last of them. */
class Assembly {
  complete: StoredSeries[] = [];
  readonly #found: FoundSeries;
  readonly #samplesMax: number;
  readonly #waiting = new Map<number, StoredSeries[]>();
  #waitingSamples = 0;
  #lastTimesMs: Float64Array = new Float64Array(0);

  constructor(found: FoundSeries, samplesMax: number) {
    this.#found = found;
    this.#samplesMax = samplesMax;
  }

  addStream(stream: StreamSamples, series: readonly number[], numbers: Float64Array): void {
    const { histograms } = stream;
    const own = stream.section(numbers, 0);
    // The series of one target usually have the same times. The evaluator then finds their windows once.
    const timesMs = this.complete.length > 0 && areEqual(own, this.#lastTimesMs) ? this.#lastTimesMs : own;
    this.#lastTimesMs = timesMs;
    const stale = stream.stale?.subarray(0, stream.length);
    const deltaStartsMs = stream.selected.metric.isDelta ? stream.section(numbers, series.length + 1) : undefined;
    const order = stream.isOrdered ? undefined : orderOf(timesMs);
    for (let i = 0; i < series.length; i++) {
      const labels = this.#found.labels[series[i]!]!;
      const part = { labels, timesMs, values: stream.section(numbers, i + 1), histograms, stale, deltaStartsMs };
      this.add(order ? sortSamples(part, order) : part, series[i]!);
    }
  }

  add(part: StoredSeries, number: number): void {
    let series = part;
    const earlier = this.#waiting.size > 0 ? this.#waiting.get(number) : undefined;
    if (--this.#found.sources[number]! > 0) {
      this.#waitingSamples += part.values.length;
      if (this.#waitingSamples > this.#samplesMax) throw tooManySamples(this.#samplesMax);
      // The next batch overwrites the part's arrays.
      const copy = concatSamples([part]);
      if (earlier) earlier.push(copy);
      else this.#waiting.set(number, [copy]);
      return;
    }
    if (earlier) {
      this.#waiting.delete(number);
      for (const { values } of earlier) this.#waitingSamples -= values.length;
      const all = concatSamples([...earlier, part]);
      series = sortSamples(all, orderOf(all.timesMs));
    }
    if (series.values.length > 0) this.complete.push(series);
  }
}

async function* select(store: MetricStore, selection: Selection): AsyncGenerator<StoredSeries[]> {
  const { samplesMax } = store;
  const times = { startMs: selection.startMs, endMs: selection.endMs };
  const plan = await planReads(store, new Selector(store, selection.matchers), times, selection.seriesMax);
  const { found, targets } = plan;
  const batches = divide(plan, samplesMax);
  // The evaluator drops each batch before it asks for the next, so all of them use the same array.
  const numbers = new Float64Array(batches.reduce((size, batch) => Math.max(size, batch.size), 0));
  const assembly = new Assembly(found, samplesMax);
  for (let batch = batches.shift(); batch; batch = batches.shift()) {
    await readBatch(store, batch, numbers, times);
    for (let i = 0; i < batch.streams.length; i++) {
      const { series } = found.streams[batch.firstStream + i]!;
      const spansMs = targets.get(batch.firstStream + i);
      if (!spansMs) assembly.addStream(batch.streams[i]!, series, numbers);
      else assembly.add(targetSamples(found.labels[series[0]!]!, spansMs, times, samplesMax), series[0]!);
      if ((i & 255) === 255) await store.slice.pause();
      // Streams of target_info have no rows, so the size of a batch doesn't limit them.
      if (spansMs || i === batch.streams.length - 1) {
        yield assembly.complete;
        assembly.complete = [];
      }
    }
  }
}

/** The series of a store, for one PromQL query. */
export const seriesSourceOf = (store: MetricStore): SeriesSource => ({
  select: (selection) => select(store, selection),
});
