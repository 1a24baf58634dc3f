// Copies long runs of sorted files straight from their pages, without decoding whole columns into the cache.
import { type Column, type Columns, NumberReader } from '@signaldb/columns';
import { countOf, millisecondsOf, timeMsAt } from '../rows/cells.ts';
import { firstOutputSection, isStaleCode, type StreamSamples, timesSection } from './copy-samples.ts';
import type { PlannedRead } from './plan.ts';
import type { Times } from './point-groups.ts';
import type { SelectedMetric } from './selected-metric.ts';

function toMilliseconds(words: Int32Array, numbers: Float64Array, count: number): void {
  for (let i = 0; i < count; i++) numbers[i] = millisecondsOf(words, i);
}

function toCounts(words: Int32Array, numbers: Float64Array, count: number): void {
  for (let i = 0; i < count; i++) numbers[i] = countOf(words, i);
}

/** Binary search for the first position whose time is after `timeMs`. */
function firstAfter(timesMs: Float64Array, start: number, end: number, timeMs: number): number {
  let from = start;
  for (let to = end; from < to; ) {
    const middle = (from + to) >>> 1;
    if (timesMs[middle]! > timeMs) to = middle;
    else from = middle + 1;
  }
  return from;
}

/** Whether each of the times from `from` to `to` is after the one before it. */
function isIncreasing(timesMs: Float64Array, from: number, to: number): boolean {
  for (let i = from; i < to; i++) if (timesMs[i]! <= timesMs[i - 1]!) return false;
  return true;
}

/** The first row after `from` with another code, or `to`. */
function endOfCode({ codes }: Column, from: number, to: number): number {
  const code = codes[from];
  let row = from + 1;
  while (row < to && codes[row] === code) row++;
  return row;
}

/** Writes the prefix sums of the lists of some rows of a page, for each bucket to its section. */
function copyBuckets(
  page: NumberReader,
  from: number,
  to: number,
  stream: StreamSamples,
  into: Float64Array,
  at: number,
) {
  const { numbers, offsets } = page;
  const { capacity } = stream;
  const { listPositions } = stream.selected;
  const buckets = listPositions.length;
  const hasAll = listPositions[buckets - 1] === buckets - 1;
  for (let row = from; row < to; row++) {
    const start = offsets[row]!;
    const end = offsets[row + 1]!;
    let total = 0;
    let next = at + row - from;
    if (hasAll && end - start >= buckets)
      for (let element = start; element < start + buckets; element++, next += capacity) {
        total += numbers[element]!;
        into[next] = total;
      }
    else
      for (let output = 0, element = start; output < buckets; output++, next += capacity) {
        while (element <= start + listPositions[output]! && element < end) total += numbers[element++]!;
        into[next] = total;
      }
  }
}

/** Copies the runs of one read at a time. */
class PageCopier {
  readonly #numbers: Float64Array;
  readonly #times: Times;
  readonly #readers = new Map<string, NumberReader>();
  /** For the paths that the current read has needed, their readers if these can read them. */
  readonly #opened = new Map<string, NumberReader | undefined>();
  #columns: Columns = new Map();

  constructor(numbers: Float64Array, times: Times) {
    this.#numbers = numbers;
    this.#times = times;
  }

  /** Changes to the columns of a whole row group whose runs are consecutive rows in the order of time. */
  open(columns: Columns): void {
    this.#columns = columns;
    this.#opened.clear();
  }

  /** Continues with the same rows and their decoded pages. Another batch may have other columns of them. */
  resume(columns: Columns): void {
    this.#columns = columns;
    for (const [path, reader] of this.#opened) if (!reader) this.#opened.delete(path);
  }

  /** Appends the rows of a run that are within the query's times. Returns false if it can't, and then does nothing. */
  copy(read: PlannedRead, run: number, stream: StreamSamples): boolean {
    const time = this.#reader('time');
    if (!time || time.hasDoubles || !this.#canRead(stream.selected)) return false;
    const { startMs, endMs } = this.#times;
    for (let row = read.starts[run]!, end = row + read.lengths[run]!; row < end; row = time.to) {
      time.seek(row);
      const last = Math.min(end, time.to) - time.from;
      const from = firstAfter(time.numbers, row - time.from, last, startMs - 1);
      const to = firstAfter(time.numbers, from, last, endMs);
      if (from < to) this.#copyRows(time, time.from + from, time.from + to, stream);
      if (to < last) break;
    }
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

  /** Copies rows of the current page of times. */
  #copyRows(time: NumberReader, from: number, to: number, stream: StreamSamples): void {
    const { metric, outputs, listPositions } = stream.selected;
    const first = stream.next(timesSection);
    this.#numbers.set(time.numbers.subarray(from - time.from, to - time.from), first);
    stream.isOrdered &&= isIncreasing(this.#numbers, stream.length > 0 ? first : first + 1, first + to - from);
    this.#copyFlags(from, to, stream);
    this.#copyStarts(from, to, stream);
    if (metric.kind === 'float') this.#copyColumn('value', from, to, stream, firstOutputSection);
    else {
      if (listPositions.length > 0) this.#copyColumn('bucket_counts', from, to, stream, firstOutputSection);
      for (let output = listPositions.length; output < outputs.length; output++)
        this.#copyColumn(outputs[output]!.source as string, from, to, stream, firstOutputSection + output);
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
      stream.noteStart(row - from, timeMsAt(starts, row) ?? 0);
  }

  #copyColumn(path: string, from: number, to: number, stream: StreamSamples, section: number): void {
    const page = this.#reader(path)!;
    for (let row = from; row < to; row = page.to) {
      page.seek(row);
      const start = row - page.from;
      const end = Math.min(to, page.to) - page.from;
      const at = stream.next(section) + row - from;
      if (page.isList) copyBuckets(page, start, end, stream, this.#numbers, at);
      else this.#numbers.set(page.numbers.subarray(start, end), at);
      // A gauge or sum without a value is a stale marker.
      if (stream.selected.metric.kind === 'float')
        for (const one of page.nulls) if (one >= start && one < end) stream.markStale(page.from + one - from);
    }
  }
}

/** A copier has a decoded page of each column: 2 MB for histograms of 15 buckets. */
const keptCopiersMax = 16;

/** The copiers of a selector. A read that the next batch continues keeps its own, and so its last pages. */
export class PageCopiers {
  readonly #create: () => PageCopier;
  readonly #kept = new Map<PlannedRead, PageCopier>();
  readonly #free: PageCopier[] = [];

  constructor(numbers: Float64Array, times: Times) {
    this.#create = () => new PageCopier(numbers, times);
  }

  take(read: PlannedRead, columns: Columns): PageCopier {
    const copier = this.#kept.get(read) ?? this.#free.pop() ?? this.#create();
    if (this.#kept.delete(read)) copier.resume(columns);
    else copier.open(columns);
    return copier;
  }

  giveBack(read: PlannedRead, copier: PageCopier, isContinued: boolean): void {
    if (isContinued && this.#kept.size < keptCopiersMax) this.#kept.set(read, copier);
    else this.#free.push(copier);
  }
}
