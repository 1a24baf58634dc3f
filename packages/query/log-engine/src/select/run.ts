import type { RowGroup } from '@signaldb/columns';
import { TimeSlice } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { type LogGroup, type RunOptions, Stats } from './log-group.ts';

import { readTimes, type Times } from './times.ts';

/** The number of rows between two looks at the clock is adapted, so that they take about this long. */
const chunkMs = 2;

/** The limits and counters of one query. */
export class Run {
  readonly groups: readonly LogGroup[];
  readonly signal: AbortSignal | undefined;
  readonly stats: Stats;
  readonly memoryBytesMax: number;
  /** The result of the template function `now`. */
  readonly nowNs = BigInt(Date.now()) * 1_000_000n;
  readonly #slice: TimeSlice;
  readonly #onPlanned: ((cpuMs: number, undividedMs?: number) => unknown) | undefined;
  /** The caller's decision whether the query continues here. */
  #decided: Promise<unknown> | undefined;
  #numbers: Map<LogGroup, number> | undefined;
  /** The bounds of each group's times, rounded. */
  #bounds: { readonly mins: Float64Array; readonly maxes: Float64Array } | undefined;
  #listBytes = 0;
  #page = Buffer.alloc(0);
  #times: { readonly of: RowGroup; readonly times: Promise<Times> } | undefined;

  constructor({ groups, signal, stats = new Stats(), memoryBytesMax = 256 << 20, onPlanned }: RunOptions) {
    this.groups = groups;
    this.signal = signal;
    this.stats = stats;
    this.memoryBytesMax = memoryBytesMax;
    this.#onPlanned = onPlanned;
    this.#slice = new TimeSlice(signal);
  }

  /** The position of a group in `groups`. */
  numberOf(group: LogGroup): number {
    this.#numbers ??= new Map(this.groups.map((each, number) => [each, number]));
    return this.#numbers.get(group)!;
  }

  /** The groups whose times may overlap those of a group, including itself. */
  overlapping({ times }: LogGroup): LogGroup[] {
    const bounds = (side: 'min' | 'max') => Float64Array.from(this.groups, (group) => Number(group.times[side]));
    this.#bounds ??= { mins: bounds('min'), maxes: bounds('max') };
    const { mins, maxes } = this.#bounds;
    const [min, max] = [Number(times.min), Number(times.max)];
    const found: LogGroup[] = [];
    for (let i = 0; i < mins.length; i++) if (mins[i]! <= max && maxes[i]! >= min) found.push(this.groups[i]!);
    return found;
  }

  /** The memory for the page of lines that is being scanned, of at least this size. */
  pageMemory(size: number): Buffer {
    if (this.#page.length < size) this.#page = Buffer.allocUnsafeSlow(Math.ceil(size * 1.25));
    return this.#page;
  }

  /** The times of some rows. The last ones are kept, because a scan asks for them with each page of lines. */
  timesOf(rows: RowGroup): Promise<Times> {
    if (this.#times?.of !== rows) this.#times = { of: rows, times: readTimes(rows, this.signal) };
    return this.#times.times;
  }

  /** Tells the caller how much CPU time the query still needs. The next pause waits if the caller returns a promise. */
  announce(cpuMs: number, undividedMs?: number): void {
    this.#decided = Promise.resolve(this.#onPlanned?.(cpuMs, undividedMs));
  }

  /** Lets other tasks run if the query has worked for long. Rejects if the query was cancelled. */
  pause(): Promise<void> {
    this.signal?.throwIfAborted();
    const decided = this.#decided;
    this.#decided = undefined;
    return decided ? decided.then(() => this.pause()) : this.#slice.pause();
  }

  /** Calls `work` for all numbers below `count`, in chunks of at most `chunkMax`, with pauses between them. */
  async inChunks(count: number, chunkMax: number, work: (from: number, to: number) => void): Promise<void> {
    for (let from = 0, size = Math.max(1, chunkMax >> 8); from < count; ) {
      const to = Math.min(count, from + size);
      const began = performance.now();
      work(from, to);
      size = performance.now() - began < chunkMs ? Math.min(chunkMax, size * 4) : Math.max(1, size >> 1);
      from = to;
      await this.pause();
    }
  }

  /** Counts an item of a list that has no limit on its length. Its string is copied a few times on its way to the client. */
  addListItem(length: number): void {
    this.#listBytes += 128 + 4 * length;
    this.checkMemory(this.#listBytes, 'use a narrower selector or a shorter range of time');
  }

  /** @throws QueryError if the bytes exceed the query's memory */
  checkMemory(bytes: number, remedy: string): void {
    if (bytes > this.memoryBytesMax)
      throw new QueryError('LIMIT', `the query needs more than ${this.memoryBytesMax} bytes of memory; ${remedy}`);
  }
}
