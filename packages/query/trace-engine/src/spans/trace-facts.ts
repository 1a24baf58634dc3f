import { latest } from '@signaldb/query-kit/time';
import { longReader, startReader } from './column-readers.ts';
import { none } from './span-links.ts';
import { spanOrder } from './span-order.ts';
import { numbersByValue, rowsOf, type Spans, sized } from './spans.ts';

/**
 * Information about the traces of some spans, by trace number. It is only correct for traces whose spans are complete.
 */
export interface TraceFacts {
  /** The rows of the span that starts first, and of the one that ends last. */
  readonly firstRows: Int32Array;
  readonly lastRows: Int32Array;
}

/** Calculates the information once. */
export function traceFacts(spans: Spans): TraceFacts {
  return spans.derived('trace facts', () => {
    const { traces, starts } = spans;
    const durations = durationsOf(spans);
    const firstStarts = new Float64Array(traces.count).fill(Number.POSITIVE_INFINITY);
    const lastEnds = new Float64Array(traces.count).fill(Number.NEGATIVE_INFINITY);
    const firstRows = new Int32Array(traces.count).fill(none);
    const lastRows = new Int32Array(traces.count).fill(none);
    for (let row = 0; row < spans.rows; row++) {
      const trace = traces.ofRow[row]!;
      const start = starts[row]!;
      if (start < firstStarts[trace]!) {
        firstStarts[trace] = start;
        firstRows[trace] = row;
      }
      // A span that ends before it starts counts as having no duration.
      const end = start + Math.max(0, durations[row]!);
      if (end > lastEnds[trace]!) {
        lastEnds[trace] = end;
        lastRows[trace] = row;
      }
    }
    for (let trace = 0; trace < traces.count; trace++)
      if (Math.max(-firstStarts[trace]!, lastEnds[trace]!) > Number.MAX_SAFE_INTEGER)
        [firstRows[trace], lastRows[trace]] = exactEnds(spans, trace);
    return { value: { firstRows, lastRows }, bytes: traces.count * 8 };
  });
}

/** For each trace, the row of its root, which is the earliest span without a parent id; -1 if there is none. */
export function traceRoots(spans: Spans): Int32Array {
  return spans.derived('roots', () => {
    const { count, ofRow } = spans.traces;
    const roots = new Int32Array(count).fill(none);
    const [parents] = spans.columns('parent_span_id');
    const codes = parents?.codes ?? new Uint8Array(spans.rows);
    // Few traces have several such spans, so most queries decode no times.
    let order: ReturnType<typeof spanOrder> | undefined;
    for (let row = codes.indexOf(0); row >= 0; row = codes.indexOf(0, row + 1)) {
      const root = roots[ofRow[row]!]!;
      if (root !== none) order ??= spanOrder(spans);
      if (root === none || order!(row, root) < 0) roots[ofRow[row]!] = row;
    }
    return sized(roots);
  });
}

/** The first and the last row of a trace that is so far from the others that its times were rounded. */
function exactEnds(spans: Spans, trace: number): [first: number, last: number] {
  const { starts, rows } = spans.traces;
  const own = rows.subarray(starts[trace], starts[trace + 1]);
  const [startOf, durationOf] = [startReader(spans), longReader(spans, 'duration_ns')];
  const endOf = (row: number): bigint => startOf(row) + atLeast0(durationOf(row) ?? 0n);
  return [own.reduce((a, b) => (startOf(b) < startOf(a) ? b : a)), own.reduce((a, b) => (endOf(b) > endOf(a) ? b : a))];
}

const atLeast0 = (value: bigint): bigint => (value > 0n ? value : 0n);
const atMost = (value: bigint, max: bigint): bigint => (value > max ? max : value);

/** Returns a function for the exact durations of traces in nanoseconds. */
export function traceDurations(spans: Spans): (trace: number) => bigint {
  const [{ firstRows }, startOf, endOf] = [traceFacts(spans), startReader(spans), traceEnds(spans)];
  return (trace) => (firstRows[trace] === none ? 0n : atMost(endOf(trace) - startOf(firstRows[trace]!), latest));
}

/** The latest end of a span, for each trace that has spans. */
export function traceEnds(spans: Spans): (trace: number) => bigint {
  const [{ lastRows }, startOf, durationOf] = [traceFacts(spans), startReader(spans), longReader(spans, 'duration_ns')];
  return (trace) => atMost(startOf(lastRows[trace]!) + atLeast0(durationOf(lastRows[trace]!) ?? 0n), latest);
}

/** Durations in nanoseconds. */
export function durationsOf(spans: Spans): Float64Array {
  return spans.derived('durations', () => {
    const [column] = spans.columns('duration_ns');
    return sized(
      column?.values.kind === 'long' ? rowsOf(column, numbersByValue(column.values)) : new Float64Array(spans.rows),
    );
  });
}

/** The number of children of each span. */
export function childCounts({ links, rows }: Spans): Float64Array {
  const { nodes, nodeOf, parentNodeOf } = links;
  const counts = new Uint32Array(nodes);
  for (let row = 0; row < rows; row++) {
    const parent = parentNodeOf[row]!;
    if (parent !== none && parent !== nodeOf[row]) counts[parent]!++;
  }
  const ofRows = new Float64Array(rows);
  for (let row = 0; row < rows; row++) ofRows[row] = counts[nodeOf[row]!]!;
  return ofRows;
}
