import { compareText } from '@signaldb/traceql';
import { startReader, textReader } from './column-readers.ts';
import type { Spans } from './spans.ts';

type Read<T> = (row: number) => T;

/** Creates a reader when it is first used, because that decodes a column. Few spans start at the same time. */
function whenNeeded<T>(create: () => Read<T>): Read<T> {
  let read: Read<T> | undefined;
  return (row) => {
    read ??= create();
    return read(row);
  };
}

/** Orders rows by start time. Exact even for rows whose `starts` are rounded, because they are far from the epoch. */
export function startOrder(spans: Spans): (a: number, b: number) => number {
  const { starts } = spans;
  const startOf = whenNeeded(() => startReader(spans));
  return (a, b) => {
    // Rounding keeps the order, but for times that become equal.
    if (starts[a] !== starts[b] || Math.abs(starts[a]!) <= Number.MAX_SAFE_INTEGER) return starts[a]! - starts[b]!;
    const [x, y] = [startOf(a), startOf(b)];
    return x < y ? -1 : x > y ? 1 : 0;
  };
}

/**
 * Orders rows of a trace by start, then by name, service and id, so that results don't depend on how spans are stored.
 */
export function spanOrder(spans: Spans): (a: number, b: number) => number {
  const byStart = startOrder(spans);
  const readers = ['name', 'service_name', 'span_id'].map((path) => whenNeeded(() => textReader(spans, path)));
  return (a, b) => {
    const started = byStart(a, b);
    if (started !== 0) return started;
    for (const read of readers) {
      const order = compareText(read(a) ?? '', read(b) ?? '');
      if (order !== 0) return order;
    }
    return 0;
  };
}
