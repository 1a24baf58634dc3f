import { textOf } from '@signaldb/query-kit';
import { countedEndOf, type Exemplar } from '@signaldb/traceql';
import type { Spans } from './spans.ts';

/** Reads a text column; undefined stands for null. */
export function textReader(spans: Spans, path: string): (row: number) => string | undefined {
  const [column] = spans.columns(path);
  if (column?.values.kind !== 'text') return () => undefined;
  const { codes, values } = column;

  return (row) => (codes[row] === 0 ? undefined : textOf(values, codes[row]!));
}

/** Reads a column of integers; undefined stands for null. */
export function longReader(spans: Spans, path: string): (row: number) => bigint | undefined {
  const [column] = spans.columns(path);
  if (column?.values.kind !== 'long') return () => undefined;
  const { codes, values } = column;
  return (row) => (codes[row] === 0 ? undefined : values.longs[codes[row]!]);
}

/** Reads when spans start, in nanoseconds since 1970. */
export function startReader(spans: Spans): (row: number) => bigint {
  const read = longReader(spans, 'start_time');
  return (row) => read(row) ?? 0n;
}

/** Reads what identifies a span as an exemplar. Its time is that at which it counts. */
export function spanReader(spans: Spans, countsAtEnd = false): (row: number) => Omit<Exemplar, 'value'> {
  const [traceIdOf, spanIdOf, startOf] = [
    textReader(spans, 'trace_id'),
    textReader(spans, 'span_id'),
    startReader(spans),
  ];
  const durationOf = countsAtEnd ? longReader(spans, 'duration_ns') : () => 0n;
  return (row) => ({
    traceId: traceIdOf(row) ?? '',
    spanId: spanIdOf(row) ?? '',
    startNs: countedEndOf(startOf(row), durationOf(row) ?? 0n),
  });
}
