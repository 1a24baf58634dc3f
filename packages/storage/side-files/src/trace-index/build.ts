// Builds the side files for a file of spans: its trace index, with one row per trace, and its trace-id filter.

import {
  columnNamed,
  encodePacked,
  type GroupedRows,
  getBit,
  isLess,
  longAt,
  type PackedColumn,
  type PackedRows,
} from '@signaldb/parquet/thread';
import { traceIndexColumns } from './columns.ts';
import { type TraceEntry, traceFingerprint, writeTraceFilter } from './trace-filter.ts';

const errorStatus = 2;

/** The traces of a file, separately for each row group. The rows of a trace follow one another. */
interface Traces {
  /** For each trace, one of its rows, from which the id is taken. */
  readonly rows: number[];
  readonly rowGroups: number[];
  /** The position of its first row in the row group. */
  readonly firstRows: number[];
  /** The row with the earliest start, and the row with the latest start. */
  readonly first: number[];
  readonly lastStart: number[];
  /** The end of the last span. */
  readonly ends: bigint[];
  /** The row of the root span, or -1 if it isn't in the row group. */
  readonly roots: number[];
  readonly spans: number[];
  readonly errors: number[];
}

/**
 * The trace index and the trace-id filter for a file of spans that are grouped by trace. Spans without a trace id are
 * left out.
 */
export function buildSideFiles(file: GroupedRows): {
  readonly traceIndex: Uint8Array;
  readonly traceFilter: Uint8Array;
} {
  const { packed } = file;
  const ids = columnNamed(packed, 'trace_id').column;
  const starts = columnNamed(packed, 'start_time').column.values as Int32Array;
  const startOf = (row: number) => longAt(starts, row);
  const traces = collect(file);
  const entries = traces.rows.map(
    (row, i): TraceEntry => ({
      fingerprint: traceFingerprint(ids.values as Uint8Array, ids.offsets![row]!, ids.offsets![row + 1]!),
      rowGroup: traces.rowGroups[i]!,
      minTime: startOf(traces.first[i]!),
      maxTime: startOf(traces.lastStart[i]!),
      firstRow: traces.firstRows[i]!,
      rowCount: traces.spans[i]!,
    }),
  );
  return { traceIndex: encodeIndex(file, ids, traces, startOf), traceFilter: writeTraceFilter(entries) };
}

/** Times are compared and added as 32-bit halves. This is exact for all 64-bit values and avoids a BigInt per span. */
function collect({ packed, groups: { ids }, rowGroups }: GroupedRows): Traces {
  const starts = columnNamed(packed, 'start_time').column.values as Int32Array;
  const durations = optional(packed, 'duration_ns');
  const statuses = optional(packed, 'status_code');
  const parents = optional(packed, 'parent_span_id');
  const traces: Traces = {
    rows: [],
    rowGroups: [],
    firstRows: [],
    first: [],
    lastStart: [],
    ends: [],
    roots: [],
    spans: [],
    errors: [],
  };
  rowGroups.forEach((rows, rowGroup) => {
    for (let i = 0; i < rows.length; ) {
      const from = rows[i]!;
      const id = ids[from]!;
      const start = i;
      let first = from;
      let lastStart = from;
      let endHigh = Number.NEGATIVE_INFINITY;
      let endLow = 0;
      let root = -1;
      let errors = 0;
      for (; i < rows.length && ids[rows[i]!] === id; i++) {
        const row = rows[i]!;
        if (isLess(starts, row, first)) first = row;
        if (isLess(starts, lastStart, row)) lastStart = row;
        let high = starts[2 * row + 1]!;
        let low = starts[2 * row]! >>> 0;
        if (durations && isValid(durations, row) && durations.values![2 * row + 1]! >= 0) {
          high += durations.values![2 * row + 1]!;
          low += durations.values![2 * row]! >>> 0;
          if (low >= wordValues) {
            high++;
            low -= wordValues;
          }
        }
        if (high > endHigh || (high === endHigh && low > endLow)) {
          endHigh = high;
          endLow = low;
        }
        if (statuses && statuses.values![row] === errorStatus && isValid(statuses, row)) errors++;
        if (root < 0 && (!parents || !isValid(parents, row))) root = row;
      }
      if (id < 0) continue;
      traces.rows.push(from);
      traces.rowGroups.push(rowGroup);
      traces.firstRows.push(start);
      traces.first.push(first);
      traces.lastStart.push(lastStart);
      traces.ends.push(timeOf(endHigh, endLow));
      traces.roots.push(root);
      traces.spans.push(i - start);
      traces.errors.push(errors);
    }
  });
  return traces;
}

const wordValues = 2 ** 32;
const timeMax = 2n ** 63n - 1n;

/** Combines the halves of a time. Times beyond the range become the latest possible time. */
function timeOf(high: number, low: number): bigint {
  const time = BigInt(high) * BigInt(wordValues) + BigInt(low);
  return time > timeMax ? timeMax : time;
}

function optional(packed: PackedRows, name: string): PackedColumn | undefined {
  return packed.columns.some((node) => node.name === name) ? columnNamed(packed, name).column : undefined;
}

const isValid = (column: PackedColumn, row: number): boolean => !column.validity || getBit(column.validity, row);

function encodeIndex(
  { packed, rowGroups }: GroupedRows,
  ids: PackedColumn,
  traces: Traces,
  startOf: (row: number) => bigint,
): Uint8Array {
  const n = traces.rows.length;
  const rowGroupRows = rowGroups.map(() => 0);
  for (const rowGroup of traces.rowGroups) rowGroupRows[rowGroup]!++;
  const names = optional(packed, 'name');
  const services = optional(packed, 'service_name');
  const counts = (values: readonly number[]): PackedColumn => ({
    length: n,
    nullCount: 0,
    values: Int32Array.from(values),
    children: [],
  });
  const index: PackedRows = {
    rows: n,
    columns: traceIndexColumns,
    data: [
      gatherText(ids, traces.rows),
      longs(traces.first.map(startOf)),
      longs(traces.ends),
      gatherText(services, traces.roots),
      gatherText(names, traces.roots),
      counts(traces.spans),
      counts(traces.errors),
      otherLongs(
        traces.roots.map((root, i) => startOf(root < 0 ? traces.first[i]! : root)),
        traces.first.map(startOf),
      ),
    ],
  };
  const [file] = encodePacked(index, { randomColumns: ['trace_id'], rowGroupRows });
  return file?.bytes ?? new Uint8Array(0);
}

function longs(times: readonly bigint[]): PackedColumn {
  const values = BigInt64Array.from(times);
  return { length: values.length, nullCount: 0, values: new Int32Array(values.buffer), children: [] };
}

/** The times that differ from the usual ones, and null for the others. */
function otherLongs(times: readonly bigint[], usual: readonly bigint[]): PackedColumn {
  const validity = new Uint8Array((times.length + 7) >> 3);
  let nullCount = 0;
  times.forEach((time, i) => {
    if (time === usual[i]) nullCount++;
    else validity[i >> 3]! |= 1 << (i & 7);
  });
  return { ...longs(times), nullCount, ...(nullCount > 0 && { validity }) };
}

/** The text in the listed rows. It is null for -1 and for null values. */
function gatherText(column: PackedColumn | undefined, rows: readonly number[]): PackedColumn {
  const offsets = new Int32Array(rows.length + 1);
  const validity = new Uint8Array((rows.length + 7) >> 3);
  const parts: Uint8Array[] = [];
  let nullCount = 0;
  rows.forEach((row, i) => {
    offsets[i + 1] = offsets[i]!;
    if (!column || row < 0 || !isValid(column, row)) {
      nullCount++;
      return;
    }
    const part = (column.values as Uint8Array).subarray(column.offsets![row]!, column.offsets![row + 1]!);
    parts.push(part);
    offsets[i + 1]! += part.length;
    validity[i >> 3]! |= 1 << (i & 7);
  });
  const values = new Uint8Array(offsets[rows.length]!);
  let at = 0;
  for (const part of parts) {
    values.set(part, at);
    at += part.length;
  }
  return { length: rows.length, nullCount, ...(nullCount > 0 && { validity }), offsets, values, children: [] };
}
