// The times of a row group's streams, as runs of equal intervals. Scrapes are regular, and the series of a target share
// their times. So a few numbers replace the column `time`, which takes longer to decode than the values do.
import type { Codes } from '@signaldb/columns';
import { type IndexData, narrow } from './group-index.ts';

/** The lists are left out if they need more than one number for this many rows. */
const rowsPerNumberMin = 32;

/** Appends the list of the times from `from` to `to`. */
function appendList(numbers: number[], timesMs: Float64Array, from: number, to: number, minTimeMs: number): void {
  numbers.push(timesMs[from]! - minTimeMs);
  for (let row = from + 1; row < to;) {
    const intervalMs = timesMs[row]! - timesMs[row - 1]!;
    const first = row;
    while (row < to && timesMs[row]! - timesMs[row - 1]! === intervalMs) row++;
    numbers.push(intervalMs, row - first);
  }
}

/**
 * Returns nothing if the streams aren't sorted, or if their times are too irregular.
 * @param timesMs the time of each row
 */
export function buildTimeLists(
  { rowStarts, rowCounts, order, isAscending }: IndexData,
  timesMs: Float64Array,
  { minTimeMs, maxTimeMs }: { readonly minTimeMs: number; readonly maxTimeMs: number },
): Pick<IndexData, 'timeLists' | 'timeSteps'> {
  if (order.length > 0 || !isAscending || maxTimeMs - minTimeMs >= 2 ** 32) return {};
  const lists = new Uint32Array(rowStarts.length);
  const steps: number[] = [];
  const known = new Map<string, number>();
  let previous: number[] = [];
  let position = 0;
  for (let stream = 0; stream < lists.length; stream++) {
    if (rowCounts[stream] === 0) continue;
    const list: number[] = [];
    appendList(list, timesMs, rowStarts[stream]!, rowStarts[stream]! + rowCounts[stream]!, minTimeMs);
    if (list.length !== previous.length || list.some((number, i) => number !== previous[i])) {
      const key = list.join();
      position = known.get(key) ?? steps.length;
      if (position === steps.length) {
        if ((steps.length + list.length) * rowsPerNumberMin > timesMs.length) return {};
        known.set(key, position);
        for (const number of list) steps.push(number);
      }
      previous = list;
    }
    lists[stream] = position;
  }
  return { timeLists: narrow(lists), timeSteps: narrow(Uint32Array.from(steps)) };
}

/** The lists of one row group. A list is known by its position. */
export class TimeLists {
  readonly #steps: Codes;
  readonly #minTimeMs: number;

  constructor(steps: Codes, minTimeMs: number) {
    this.#steps = steps;
    this.#minTimeMs = minTimeMs;
  }

  /** How many of a list's `length` times are at most `limitMs`. */
  countUpTo(list: number, length: number, limitMs: number): number {
    const steps = this.#steps;
    let timeMs = this.#minTimeMs + steps[list]!;
    if (timeMs > limitMs) return 0;
    for (let at = list + 1, count = 1; count < length && at < steps.length; at += 2) {
      const lastMs = timeMs + steps[at]! * steps[at + 1]!;
      if (lastMs > limitMs) return count + Math.floor((limitMs - timeMs) / steps[at]!);
      timeMs = lastMs;
      count += steps[at + 1]!;
    }
    return length;
  }

  /** Writes the first `count` times of a list that are at least `startMs`. */
  write(list: number, startMs: number, count: number, into: Float64Array, first: number): void {
    const steps = this.#steps;
    const end = first + count;
    let timeMs = this.#minTimeMs + steps[list]!;
    let next = first;
    if (timeMs >= startMs && next < end) into[next++] = timeMs;
    for (let at = list + 1; next < end && at < steps.length; at += 2) {
      const intervalMs = steps[at]!;
      const repeats = steps[at + 1]!;
      // An interval of 0 skips all.
      const skipped = timeMs >= startMs ? 0 : Math.min(repeats, Math.ceil((startMs - timeMs) / intervalMs) - 1);
      const written = Math.min(end - next, repeats - skipped);
      const firstMs = timeMs + (skipped + 1) * intervalMs;
      for (let i = 0; i < written; i++) into[next + i] = firstMs + i * intervalMs;
      next += written;
      timeMs += repeats * intervalMs;
    }
  }
}
