// Copies the runs of sorted files straight from their pages, without decoding whole columns into the cache.
import { type Column, type Columns, type ConvertNumbers, countBelow, NumberReader } from '@signaldb/columns';
import { countUpTo } from '@signaldb/query-kit';
import { isStaleCode, millisecondsOfWords, timeMsAt } from '../rows/cells.ts';
import { startOfRun } from './copy-samples.ts';
import type { PlannedRead } from './plan.ts';
import type { Times } from './point-groups.ts';
import type { SelectedMetric } from './selected-metric.ts';
import { firstOutputSection, type StreamSamples, timesSection } from './stream-samples.ts';

const toMilliseconds: ConvertNumbers = (view, start, count, into, at) => {
  for (let i = 0, byte = start; i < count; i++, byte += 8)
    into[at + i] = millisecondsOfWords(view.getInt32(byte + 4, true), view.getUint32(byte, true));
};

const toCounts: ConvertNumbers = (view, start, count, into, at) => {
  for (let i = 0, byte = start; i < count; i++, byte += 8)
    into[at + i] = view.getUint32(byte + 4, true) * 2 ** 32 + view.getUint32(byte, true);
};

/** The first row after `from` with another code, or `to`. */
function endOfCode({ codes }: Column, from: number, to: number): number {
  const code = codes[from];
  let row = from + 1;
  while (row < to && codes[row] === code) row++;
  return row;
}

/** The buckets of this many rows stay in the processor's first cache. */
const blockRows = 128;
let blockCounts = new Float64Array(0);
const blockTotals = new Float64Array(blockRows);

/** Adds every `stride`th count to the totals of its row, and writes these. */
function addBucket(counts: Float64Array, first: number, stride: number, rows: number, into: Float64Array, at: number) {
  const totals = blockTotals;
  for (let row = 0, element = first; row < rows; row++, element += stride) {
    const total = totals[row]! + counts[element]!;
    totals[row] = total;
    into[at + row] = total;
  }
}

/** Writes the prefix sums of the lists of at most `blockRows` rows of a page, for each bucket to its section. */
function copyBuckets(
  page: NumberReader,
  from: number,
  to: number,
  stream: StreamSamples,
  into: Float64Array,
  at: number,
) {
  const { offsets } = page;
  const { capacity } = stream;
  const { listPositions } = stream.selected;
  const buckets = listPositions.length;
  const first = offsets[from]!;
  if (blockCounts.length < offsets[to]! - first) blockCounts = new Float64Array(offsets[to]! - first);
  const counts = blockCounts;
  page.copy(first, offsets[to]!, counts, 0);
  const stride = offsets[from + 1]! - first;
  let isRegular = stride > listPositions[buckets - 1]!;
  for (let row = from + 1; row < to; row++) isRegular &&= offsets[row + 1]! - offsets[row]! === stride;
  if (isRegular) {
    blockTotals.fill(0);
    // A bucket that isn't selected is overwritten by the next one.
    for (let output = 0, bucket = 0; output < buckets; output++)
      for (; bucket <= listPositions[output]!; bucket++)
        addBucket(counts, bucket, stride, to - from, into, at + output * capacity);
    return;
  }
  for (let row = from; row < to; row++) {
    const start = offsets[row]! - first;
    const end = offsets[row + 1]! - first;
    let total = 0;
    for (let output = 0, element = start; output < buckets; output++) {
      while (element <= start + listPositions[output]! && element < end) total += counts[element++]!;
      into[at + output * capacity + row - from] = total;
    }
  }
}

/** Copies the runs of one read at a time. */
export class PageCopier {
  #numbers: Float64Array = new Float64Array(0);
  #times: Times = { startMs: 0, endMs: 0 };
  readonly #readers = new Map<string, NumberReader>();
  /** For the paths that the current read has needed, their readers if these can read them. */
  readonly #opened = new Map<string, NumberReader | undefined>();
  #columns: Columns = new Map();
  /** Of the current run, if the column of start times wasn't read. */
  #startMs = 0;

  /** Changes to the columns of a read whose runs are consecutive rows in the order of time. */
  open(columns: Columns, numbers: Float64Array, times: Times): void {
    this.#numbers = numbers;
    this.#times = times;
    this.#columns = columns;
    this.#opened.clear();
  }

  /** Appends the rows of a run that are within the query's times. Returns false if it can't, and then does nothing. */
  copy(read: PlannedRead, run: number, stream: StreamSamples): boolean {
    if (!this.#canRead(stream.selected)) return false;
    const numbers = this.#numbers;
    const row = read.starts[run]! - read.fromRow;
    const length = read.lengths[run]!;
    this.#startMs = startOfRun(read, run);
    // The stream has room for the whole run.
    const first = stream.next(timesSection);
    if (read.times) {
      read.times.write(read.timeLists[run]!, this.#times.startMs, length, numbers, first);
      this.#copyValues(row, row + length, stream);
      return true;
    }
    const time = this.#reader('time');
    if (!time || time.hasDoubles) return false;
    this.#copyColumn(time, row, row + length, stream, timesSection);
    const end = first + length;
    const from = countUpTo(numbers, this.#times.startMs - 1, first, end);
    const to = countUpTo(numbers, this.#times.endMs, from, end);
    if (from > first) numbers.copyWithin(first, from, to);
    if (from < to) this.#copyValues(row + from - first, row + to - first, stream);
    return true;
  }

  #reader(path: string): NumberReader | undefined {
    if (!this.#opened.has(path)) {
      const reader = this.#readers.get(path) ?? new NumberReader(path === 'time' ? toMilliseconds : toCounts);
      this.#readers.set(path, reader);
      const isOpen = reader.open(this.#columns.get(path)) && reader.isList === (path === 'bucket_counts');
      this.#opened.set(path, isOpen ? reader : undefined);
    }
    return this.#opened.get(path);
  }

  #canRead({ metric: { kind }, outputs }: SelectedMetric): boolean {
    if (kind === 'float') return this.#reader('value')?.hasDoubles === true;
    return (
      kind === 'classic' &&
      outputs.every(({ source }) =>
        typeof source === 'number' ? this.#reader('bucket_counts')?.hasDoubles === false : this.#reader(source),
      )
    );
  }

  /** Copies all columns but the times. */
  #copyValues(from: number, to: number, stream: StreamSamples): void {
    const { metric, outputs, listPositions } = stream.selected;
    this.#copyFlags(from, to, stream);
    this.#copyStarts(from, to, stream);
    if (metric.kind === 'float') this.#copyColumn(this.#reader('value')!, from, to, stream, firstOutputSection);
    else {
      if (listPositions.length > 0)
        this.#copyColumn(this.#reader('bucket_counts')!, from, to, stream, firstOutputSection);
      for (let output = listPositions.length; output < outputs.length; output++)
        this.#copyColumn(
          this.#reader(outputs[output]!.source as string)!,
          from,
          to,
          stream,
          firstOutputSection + output,
        );
    }
    stream.length += to - from;
  }

  #copyFlags(from: number, to: number, stream: StreamSamples): void {
    const flags = this.#columns.get('flags');
    for (let row = from, end = from; flags && row < to; row = end) {
      end = endOfCode(flags, row, to);
      if (isStaleCode(flags.values, flags.codes[row]!)) for (let i = row; i < end; i++) stream.markStale(i - from);
    }
  }

  #copyStarts(from: number, to: number, stream: StreamSamples): void {
    const starts = this.#columns.get('start_time');
    for (let row = from; row < to; row = starts ? endOfCode(starts, row, to) : to)
      stream.noteStart(row - from, starts ? (timeMsAt(starts, row) ?? 0) : this.#startMs);
  }

  #copyColumn(page: NumberReader, from: number, to: number, stream: StreamSamples, section: number): void {
    // A gauge or sum without a value is a stale marker.
    const isNullStale = section !== timesSection && stream.selected.metric.kind === 'float';
    for (let row = from; row < to;) {
      page.seek(row);
      const start = row - page.from;
      const end = Math.min(to, page.to, page.isList ? row + blockRows : to) - page.from;
      const at = stream.next(section) + row - from;
      if (page.isList) copyBuckets(page, start, end, stream, this.#numbers, at);
      else page.copy(start, end, this.#numbers, at);
      const { nulls } = page;
      for (let i = isNullStale ? countBelow(nulls, start) : nulls.length; i < nulls.length && nulls[i]! < end; i++)
        stream.markStale(page.from + nulls[i]! - from);
      row = page.from + end;
    }
  }
}
