import { bytesInBatch, type Column, gatherColumn, joinRows, type RowGroup, type RowRange } from '@signaldb/columns';
import { hashBytes } from '@signaldb/hash';
import { textOf } from '@signaldb/query-kit';
import { taskOf } from '@signaldb/runtime/scheduler';
import type { RecordBatch } from 'apache-arrow';
import type { SpanGroup } from './run/span-group.ts';
import { columnTypeOf } from './spans/gather-spans.ts';

export interface ReadTraceOptions {
  /** Groups that may contain spans of the trace. */
  readonly groups: readonly SpanGroup[];
  /** 32 hexadecimal digits, lower case. */
  readonly traceId: string;
  /** The greatest size of the result in memory, in bytes. Of a larger trace, only the first spans are returned. */
  readonly bytesMax?: number | undefined;
  /** Default: all spans. */
  readonly spanIds?: readonly string[] | undefined;
  /** Of a trace with more spans, only the columns that place them in the tree and in time are returned, and their status. */
  readonly outlineAbove?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TraceRows {
  /**
   * The spans with all columns, by start time. There is one batch, unless an attribute has values of different types in
   * different groups, which is possible before the rows are committed.
   */
  readonly batches: readonly RecordBatch[];
  /** Whether spans are missing because of `bytesMax`. */
  readonly isCut: boolean;
}

/** Rows of a group that may contain spans of the trace. */
interface Piece extends RowRange {
  readonly rows: RowGroup;
  /** The share of the group's rows that are in any piece. */
  readonly share: number;
}

const outlineColumns = ['span_id', 'parent_span_id', 'start_time', 'duration_ns', 'status_code'];

/** The greatest number of rows in a piece. */
const pieceRowsMax = 8192;

/** Pieces are read at the same time until they have this many rows together. */
const rowsAtOnce = 32_768;

/** If the trace has less than this share of a group's rows, they are copied, so that the group's columns can be freed. */
const sharedShareMin = 1 / 8;

/** Reads the spans of a trace. The memory that this takes is proportional to the result. */
export async function readTrace({
  groups,
  traceId,
  bytesMax = Number.POSITIVE_INFINITY,
  spanIds,
  outlineAbove = Number.POSITIVE_INFINITY,
  signal,
}: ReadTraceOptions): Promise<TraceRows> {
  const oldestFirst = [...groups].sort((a, b) => (a.times.min < b.times.min ? -1 : 1));
  const pieces = (await Promise.all(oldestFirst.map(piecesOf))).flat();
  const task = taskOf(signal);
  const wantedIds = spanIds && new Set(spanIds);
  const parts: Part[] = [];
  let [isCut, bytesLeft] = [false, bytesMax];
  while (pieces.length > 0 && !isCut) {
    for (const part of await Promise.all(nextOf(pieces).map(readPiece))) {
      if (part === undefined || isCut) continue;
      const fitting = firstRows(part, bytesLeft);
      isCut = fitting !== part;
      bytesLeft -= fitting.bytes;
      if (fitting.rows.length > 0) parts.push(fitting);
    }
    await task.pause();
  }
  const isOutline = parts.reduce((sum, { rows }) => sum + rows.length, 0) > outlineAbove;
  const alike: Part[][] = [];
  for (const part of isOutline ? parts.map(outlineOf) : parts) {
    const others = alike.find((some) => some.every((other) => haveSameTypes(part, other)));
    if (others === undefined) alike.push([part]);
    else others.push(part);
  }
  const batches: RecordBatch[] = [];
  for (const some of alike) await task.run(joinParts(some), (batch) => batches.push(batch));
  return { batches, isCut };

  async function piecesOf(group: SpanGroup): Promise<Piece[]> {
    const { rows } = group;
    const within = group.traceRows ?? (await findTrace(group));
    const share = (within.to - within.from) / rows.rows;
    const found: Piece[] = [];
    for (let { from, to } = within; from < to; from += pieceRowsMax)
      found.push({ rows, share, from, to: Math.min(to, from + pieceRowsMax) });
    return found;
  }

  /** Reads the trace's rows from a piece, by start time. They are adjacent in files, so only few pages are needed. */
  async function readPiece({ rows, from, to, share }: Piece): Promise<Part | undefined> {
    const read = await rows.readRows([...rows.leaves.keys()], from, to, signal);
    const ofTrace = rowsWith(read.get('trace_id'), traceId);
    const found = wantedIds ? rowsWithAny(read.get('span_id'), wantedIds, ofTrace) : ofTrace;
    if (found.length === 0) return undefined;
    const order = orderByStart([{ columns: read, rows: found }]);
    const part = partOf(
      read,
      Uint32Array.from(order, (i) => found[i]!),
    );
    return (share * found.length) / (to - from) < sharedShareMin ? copyOf(part) : part;
  }

  async function findTrace({ rows }: SpanGroup): Promise<RowRange> {
    const own = rowsWith((await rows.read(['trace_id'], signal)).get('trace_id'), traceId);
    return own.length === 0 ? { from: 0, to: 0 } : { from: own[0]!, to: own.at(-1)! + 1 };
  }
}

/** Takes the next pieces that are read at the same time: at least one. */
function nextOf(pieces: Piece[]): Piece[] {
  let [count, rows] = [0, 0];
  do {
    const { from, to } = pieces[count++]!;
    rows += to - from;
  } while (count < pieces.length && rows < rowsAtOnce);
  return pieces.splice(0, count);
}

/** The rows in which a text column has a value. */
function rowsWith(column: Column | undefined, text: string): Uint32Array {
  if (column?.values.kind !== 'text') return new Uint32Array(0);
  const { bytes, starts, ends } = column.values;
  const wanted = Buffer.from(text);
  const { codes } = column;
  const rows = new Uint32Array(codes.length);
  // Rows with the same value are usually adjacent, so each value is compared about once.
  let [count, last, isWanted] = [0, 0, false];
  for (let row = 0; row < codes.length; row++) {
    const code = codes[row]!;
    if (code !== last) isWanted = code !== 0 && wanted.compare(bytes, starts[code], ends[code]) === 0;
    last = code;
    if (isWanted) rows[count++] = row;
  }
  return rows.subarray(0, count);
}

/** Those of some rows in which a text column has one of these values. */
function rowsWithAny(column: Column | undefined, texts: ReadonlySet<string>, rows: Uint32Array): Uint32Array {
  if (column?.values.kind !== 'text') return new Uint32Array(0);
  const { codes } = column;
  const { bytes, starts, ends } = column.values;
  const view = viewOf(bytes);
  const hashes = new Set(
    Array.from(texts, (text) => viewOf(Buffer.from(text))).map((own) => hashOf(own, 0, own.byteLength)),
  );
  const found: number[] = [];
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    // Only the values with a wanted hash become strings.
    if (code !== 0 && hashes.has(hashOf(view, starts[code]!, ends[code]!)) && texts.has(textOf(column.values, code)))
      found.push(rows[i]!);
  }
  return Uint32Array.from(found);
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);
const hashOf = (view: DataView, start: number, end: number): number => hashBytes(view, start, end - start, 0) >> 2;

/** Rows of a trace by start time. Columns without a value in these rows are left out. */
interface Part {
  readonly rows: Uint32Array;
  readonly columns: ReadonlyMap<string, Column>;
  /** Their memory in a batch. */
  readonly bytes: number;
}

function partOf(all: Part['columns'], rows: Uint32Array): Part {
  const columns = new Map<string, Column>();
  let bytes = 0;
  for (const [path, column] of all) {
    const own = bytesInBatch(column, rows);
    if (own > 0) columns.set(path, column);
    bytes += own;
  }
  return { rows, columns, bytes };
}

const outlineOf = (part: Part): Part => ({
  ...part,
  columns: new Map([...part.columns].filter(([path]) => outlineColumns.includes(path))),
});

function copyOf({ rows, columns, bytes }: Part): Part {
  const copies = new Map(Array.from(columns, ([path, column]) => [path, gatherColumn([{ column, rows }])!]));
  return { rows: rows.map((_, i) => i), columns: copies, bytes };
}

/** The part, or only its first rows if it doesn't fit into `bytesMax`. */
function firstRows(part: Part, bytesMax: number): Part {
  let fitting = part;
  while (fitting.rows.length > 0 && fitting.bytes > bytesMax)
    fitting = partOf(fitting.columns, fitting.rows.subarray(0, fitting.rows.length >> 1));
  return fitting;
}

/** Numbers the rows of all parts, and sorts these numbers. The sort of an array merges runs that are sorted already. */
function orderByStart(parts: readonly Omit<Part, 'bytes'>[]): number[] {
  const count = parts.reduce((sum, { rows }) => sum + rows.length, 0);
  const [highs, lows] = [new Int32Array(count), new Uint32Array(count)];
  const order: number[] = [];
  for (const { columns, rows } of parts) {
    const { values, codes } = columns.get('start_time')!;
    if (values.kind !== 'long') throw new TypeError('start times have to be 64-bit integers');
    for (let i = 0; i < rows.length; i++) {
      lows[order.length] = values.words[2 * codes[rows[i]!]!]!;
      highs[order.length] = values.words[2 * codes[rows[i]!]! + 1]!;
      order.push(order.length);
    }
  }
  return order.sort((a, b) => Math.sign(highs[a]! - highs[b]! || lows[a]! - lows[b]!) | 0);
}

/** Whether the columns that two parts have in common have values of the same types. */
const haveSameTypes = (a: Part, b: Part): boolean =>
  [...a.columns].every(([path, column]) => {
    const other = b.columns.get(path);
    return other === undefined || columnTypeOf(other) === columnTypeOf(column);
  });

function joinParts(parts: readonly Part[]): Generator<void, RecordBatch> {
  const order = orderByStart(parts);
  const places = new Uint32Array(order.length);
  for (let place = 0; place < order.length; place++) places[order[place]!] = place;
  let end = 0;
  const placed = parts.map((part) => {
    end += part.rows.length;
    return { ...part, places: places.subarray(end - part.rows.length, end) };
  });
  return joinRows(placed);
}
