// Copies the rows of some streams into flat arrays. The series of one stream share their times.
import { type Codes, type Column, pathOf, type RowGroup, type Values } from '@signaldb/columns';
import type { Histogram } from '@signaldb/promql';
import { countOf, millisecondsOf, numberAt, timeMsAt } from '../rows/cells.ts';
import type { Metric } from '../rows/metric.ts';
import { histogramAt, histogramPaths } from '../rows/native-histogram.ts';
import type { Times } from './point-groups.ts';
import type { FetchedRows } from './read-rows.ts';
import { COUNT, type SelectedMetric, SUM } from './selector.ts';

const quantileValuePath = pathOf('quantiles', 'value');
/** The flag "no recorded value". */
const staleFlag = 1;

export const isNative = ({ kind }: Metric): boolean => kind === 'exponential' || kind === 'custom';

/** The columns of a group that have the samples of these metrics. */
export function samplePaths(metrics: Iterable<SelectedMetric>, rows: RowGroup): string[] {
  const paths = new Set(['time']);
  const flags = rows.range('flags');
  if (flags?.min !== 0n || flags.max !== 0n) paths.add('flags');
  for (const { metric, outputs } of metrics) {
    const { kind } = metric;
    if (metric.isDelta) paths.add('start_time');
    if (kind === 'float') paths.add('value');
    else if (kind === 'exponential' || kind === 'custom') for (const path of histogramPaths[kind]) paths.add(path);
    else
      for (const { part } of outputs)
        paths.add(
          part === COUNT ? 'count' : part === SUM ? 'sum' : kind === 'classic' ? 'bucket_counts' : quantileValuePath,
        );
  }
  return [...paths];
}

/** The samples of one stream. Its part of the batch's array has a section for the times, and one for each output. */
export class StreamSamples {
  readonly selected: SelectedMetric;
  /** The length of each section. */
  readonly capacity: number;
  start = 0;
  length = 0;
  /** Whether each time is after the one before. */
  isOrdered = true;
  stale: Uint8Array | undefined;
  histograms: (Histogram | undefined)[] | undefined;

  constructor(selected: SelectedMetric, capacity: number) {
    this.selected = selected;
    this.capacity = capacity;
  }

  /** The numbers that the stream needs. Deltas have a further section, for their start times. */
  get size(): number {
    return this.capacity * (1 + this.selected.outputs.length + Number(this.selected.metric.isDelta));
  }

  /** Where the next sample of a section goes. Section 0 has the times. */
  next(section: number): number {
    return this.start + section * this.capacity + this.length;
  }

  /** The samples of a section, as a view into `numbers`. */
  section(numbers: Float64Array, section: number): Float64Array {
    return new Float64Array(numbers.buffer, 8 * (this.start + section * this.capacity), this.length);
  }
}

/** Rows of one stream that are copied together. */
const chunk = new Uint32Array(1024);
const noCodes = new Uint8Array(0);
/** In a piece with more rows, those of the query's times are found by bisection. */
const searchedRowsMin = 16;
/** The milliseconds of a dictionary of times are computed once if it has at most this many. */
const tableSizeMax = 16_384;
/** Such a table lives as long as its dictionary, and has the same size. */
const timeTables = new WeakMap<Values, Float64Array>();

function timeTableOf(values: Values | undefined): Float64Array | undefined {
  if (values?.kind !== 'long' || values.count > tableSizeMax) return undefined;
  let table = timeTables.get(values);
  if (table) return table;
  table = new Float64Array(values.count + 1);
  for (let code = 1; code < table.length; code++) table[code] = millisecondsOf(values.words, code);
  timeTables.set(values, table);
  return table;
}

/** Copies rows of one group. */
export class GroupCopier {
  readonly #fetched: FetchedRows;
  readonly #numbers: Float64Array;
  readonly #times: Times;
  readonly #timeCodes: Codes;
  readonly #timeWords: Int32Array;
  readonly #timeTable: Float64Array | undefined;
  readonly #flags: Column | undefined;
  readonly #value: Column | undefined;

  constructor(fetched: FetchedRows, numbers: Float64Array, times: Times) {
    const time = fetched.columns.get('time');
    this.#fetched = fetched;
    this.#numbers = numbers;
    this.#times = times;
    this.#timeCodes = time?.values.kind === 'long' ? time.codes : noCodes;
    this.#timeWords = time?.values.kind === 'long' ? time.values.words : new Int32Array(0);
    this.#timeTable = timeTableOf(time?.values);
    this.#flags = fetched.columns.get('flags');
    this.#value = fetched.columns.get('value');
  }

  /** Appends the rows of a piece that are within the query's times. */
  copy(stream: StreamSamples, rowStart: number, rowCount: number): void {
    const { metric, outputs } = stream.selected;
    if (this.#timeCodes.length === 0) return;
    let from = rowStart;
    let to = rowStart + rowCount;
    if (this.#fetched.isAscending && rowCount > searchedRowsMin) {
      from = this.#firstAfter(from, to, this.#times.startMs - 1);
      to = this.#firstAfter(from, to, this.#times.endMs);
    }
    for (; from < to; from += chunk.length) {
      const count = this.#copyTimes(stream, from, Math.min(chunk.length, to - from));
      if (count === 0) continue;
      if (this.#flags) this.#markStale(stream, count);
      if (metric.isDelta) this.#copyStarts(stream, count);
      if (metric.kind === 'float') this.#copyNumbers(this.#value, stream, 1, count);
      else if (isNative(metric)) this.#copyHistograms(stream, count);
      else this.#copyParts(stream, count, outputs.length);
      stream.length += count;
    }
  }

  /** The first of some positions in the order of time whose time is after `timeMs`, or `end`. */
  #firstAfter(start: number, end: number, timeMs: number): number {
    const { order, firstRow } = this.#fetched;
    let from = start;
    for (let to = end; from < to; ) {
      const middle = (from + to) >>> 1;
      const row = order === undefined ? middle - firstRow : order[middle]!;
      if (millisecondsOf(this.#timeWords, this.#timeCodes[row]!) > timeMs) to = middle;
      else from = middle + 1;
    }
    return from;
  }

  /** Puts the rows that are within the query's times into `chunk`, and returns how many there are. */
  #copyTimes(stream: StreamSamples, rowStart: number, rowCount: number): number {
    const { order, firstRow } = this.#fetched;
    const { startMs, endMs } = this.#times;
    const numbers = this.#numbers;
    const codes = this.#timeCodes;
    const words = this.#timeWords;
    const to = stream.next(0);
    let previous = stream.length > 0 ? numbers[to - 1]! : -Infinity;
    let count = 0;
    const table = this.#timeTable;
    for (let at = rowStart, end = rowStart + rowCount; at < end; at++) {
      const row = order === undefined ? at - firstRow : order[at]!;
      const timeMs = table === undefined ? millisecondsOf(words, codes[row]!) : table[codes[row]!]!;
      if (timeMs < startMs || timeMs > endMs) continue;
      if (timeMs <= previous) stream.isOrdered = false;
      previous = timeMs;
      numbers[to + count] = timeMs;
      chunk[count++] = row;
    }
    return count;
  }

  #setStale(stream: StreamSamples, i: number): void {
    stream.stale ??= new Uint8Array(stream.capacity);
    stream.stale[stream.length + i] = 1;
  }

  #markStale(stream: StreamSamples, count: number): void {
    const { codes, values } = this.#flags!;
    if (values.kind !== 'long') return;
    for (let i = 0; i < count; i++) if (values.words[2 * codes[chunk[i]!]!]! & staleFlag) this.#setStale(stream, i);
  }

  #copyStarts(stream: StreamSamples, count: number): void {
    const starts = this.#fetched.columns.get('start_time');
    const to = stream.next(stream.selected.outputs.length + 1);
    for (let i = 0; i < count; i++) {
      const timeMs = this.#numbers[stream.next(0) + i]!;
      this.#numbers[to + i] = Math.min(timeMsAt(starts, chunk[i]!) || timeMs, timeMs);
    }
  }

  /** A row without a value counts as a stale marker. */
  #copyNumbers(column: Column | undefined, stream: StreamSamples, section: number, count: number): void {
    const numbers = this.#numbers;
    const to = stream.next(section);
    const values = column?.values;
    if (values?.kind === 'double') {
      const { codes } = column!;
      const { doubles } = values;
      for (let i = 0; i < count; i++) {
        const code = codes[chunk[i]!]!;
        numbers[to + i] = doubles[code]!;
        if (code === 0 && stream.selected.metric.kind === 'float') this.#setStale(stream, i);
      }
    } else if (values?.kind === 'long') {
      const { codes } = column!;
      for (let i = 0; i < count; i++) numbers[to + i] = countOf(values.words, codes[chunk[i]!]!);
    } else {
      numbers.fill(0, to, to + count);
      if (stream.selected.metric.kind === 'float') for (let i = 0; i < count; i++) this.#setStale(stream, i);
    }
  }

  #copyHistograms(stream: StreamSamples, count: number): void {
    stream.histograms ??= [];
    this.#numbers.fill(0, stream.next(1), stream.next(1) + count);
    for (let i = 0; i < count; i++) {
      const isStale = stream.stale?.[stream.length + i] === 1;
      const histogram = isStale ? undefined : histogramAt(stream.selected.metric, this.#fetched.columns, chunk[i]!);
      if (!histogram) this.#setStale(stream, i);
      stream.histograms.push(histogram);
    }
  }

  /** The outputs of buckets and quantiles come first, in ascending order. */
  #copyParts(stream: StreamSamples, count: number, outputCount: number): void {
    const { columns } = this.#fetched;
    const { outputs, metric } = stream.selected;
    let listed = 0;
    while (listed < outputCount && outputs[listed]!.part >= 0) listed++;
    if (listed > 0 && metric.kind === 'classic') this.#copyBuckets(stream, count, listed);
    else if (listed > 0) this.#copyQuantiles(stream, count, listed);
    for (let i = listed; i < outputCount; i++)
      this.#copyNumbers(columns.get(outputs[i]!.part === COUNT ? 'count' : 'sum'), stream, i + 1, count);
  }

  /** Prometheus' buckets are cumulative. */
  #copyBuckets(stream: StreamSamples, count: number, listed: number): void {
    const column = this.#fetched.columns.get('bucket_counts');
    const { outputs } = stream.selected;
    const { capacity } = stream;
    const numbers = this.#numbers;
    const first = stream.next(1);
    if (column?.values.kind !== 'long' || column.lists.length === 0) {
      for (let output = 0; output < listed; output++) this.#copyNumbers(undefined, stream, output + 1, count);
      return;
    }
    const { codes } = column;
    const { words } = column.values;
    const offsets = column.lists[0]!;
    const hasAllBuckets = outputs[listed - 1]!.part === listed - 1;
    for (let i = 0; i < count; i++) {
      const start = offsets[chunk[i]!]!;
      const end = offsets[chunk[i]! + 1]!;
      let total = 0;
      if (hasAllBuckets && end - start >= listed) {
        for (let element = start, to = first + i; element < start + listed; element++, to += capacity) {
          total += countOf(words, codes[element]!);
          numbers[to] = total;
        }
        continue;
      }
      for (let output = 0, element = start; output < listed; output++) {
        const last = Math.min(end, start + outputs[output]!.part + 1);
        while (element < last) total += countOf(words, codes[element++]!);
        numbers[first + output * capacity + i] = total;
      }
    }
  }

  #copyQuantiles(stream: StreamSamples, count: number, listed: number): void {
    const column = this.#fetched.columns.get(quantileValuePath);
    for (let output = 0; output < listed; output++) {
      const { part } = stream.selected.outputs[output]!;
      for (let i = 0; i < count; i++)
        this.#numbers[stream.next(output + 1) + i] = numberAt(column, (column?.lists[0]?.[chunk[i]!] ?? 0) + part) ?? 0;
    }
  }
}
