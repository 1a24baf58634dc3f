import { concatColumns, recordBatchOf } from '@signaldb/flight';
import { hourColumn, nullsOf, zerosFor } from '@signaldb/tables';
import { type Data, Field, type RecordBatch, Schema } from 'apache-arrow';
import type { RowTimeBounds } from '../rows/log-table.ts';
import { newestAcceptedMs, type ReceivedRows } from '../rows/runs.ts';

/** Rows as the acceptor has sent them, and in the form in which their table takes them. */
export interface FittedRows {
  readonly received: ReceivedRows;
  readonly batch: RecordBatch;
  readonly bytes: number;
  readonly times: RowTimeBounds;
}

/**
 * Rows of one WAL and table in memory, in the form in which queries read them: one batch of the acceptor, or several
 * small ones. The columns of several batches are joined when they are read.
 */
export class RecentBatch {
  /** Identifies the batch in requests. It is never used again. */
  readonly name: string;
  readonly parts: readonly FittedRows[];
  readonly rows: number;
  readonly bytes: number;
  readonly times: RowTimeBounds;
  /** When the newest row was accepted. See `newestAcceptedMs`. */
  readonly acceptedMs: number | undefined;
  #hours: Set<number> | undefined;
  #fields: ReadonlyMap<string, Field> | undefined;
  readonly #joined = new Map<string, Data>();

  constructor(name: string, parts: readonly FittedRows[]) {
    this.name = name;
    this.parts = parts;
    this.rows = rowsOf(parts);
    this.bytes = parts.reduce((sum, { bytes }) => sum + bytes, 0);
    this.times = parts.map(({ times }) => times).reduce(hull, parts[0]?.times ?? {});
    this.acceptedMs = newestAcceptedMs(parts.flatMap(({ received }) => received.runs));
  }

  get firstLsn(): number {
    return this.parts[0]!.received.firstLsn;
  }

  get lastLsn(): number {
    return this.parts.at(-1)!.received.lastLsn;
  }

  /** The partitions of the rows, in hours of Unix time. */
  get hours(): ReadonlySet<number> {
    this.#hours ??= new Set(this.parts.flatMap(({ batch }) => hoursOf(batch)));
    return this.#hours;
  }

  /**
   * The rows with some of their columns, or with all by default. Columns without a value in any row are left out. The
   * buffers are shared.
   */
  select(names?: readonly string[]): RecordBatch {
    const [first] = this.parts;
    if (names === undefined && this.parts.length === 1) return first!.batch;
    this.#fields ??= unionOf(this.parts);
    const fields = names
      ? [...new Set(names)].flatMap((name) => this.#fields!.get(name) ?? [])
      : [...this.#fields.values()];
    return recordBatchOf(
      new Schema(fields),
      fields.map((field) => this.#column(field)),
      this.rows,
    );
  }

  #column(field: Field): Data {
    const known = this.#joined.get(field.name);
    if (known) return known;
    const columns = this.parts.map(({ batch }) => columnOf(batch, field));
    const column = columns.length === 1 ? columns[0]! : concatColumns(columns);
    this.#joined.set(field.name, column);
    return column;
  }
}

export const rowsOf = (parts: readonly FittedRows[]): number =>
  parts.reduce((sum, { batch }) => sum + batch.numRows, 0);

function hoursOf(batch: RecordBatch): number[] {
  const microseconds = new Set(batch.getChild(hourColumn)!.data[0]!.values as BigInt64Array);
  return Array.from(microseconds, (start) => Number(start / 3_600_000_000n));
}

/** The columns of all parts. If a part lacks a column, it is null there. */
function unionOf(parts: readonly FittedRows[]): Map<string, Field> {
  const fields = new Map<string, Field>();
  const counts = new Map<string, number>();
  for (const { batch } of parts) {
    for (const field of batch.schema.fields) {
      if (!fields.has(field.name)) fields.set(field.name, field);
      counts.set(field.name, (counts.get(field.name) ?? 0) + 1);
    }
  }
  for (const [name, { type, nullable, metadata }] of fields) {
    if (!nullable && counts.get(name)! < parts.length) fields.set(name, new Field(name, type, true, metadata));
  }
  return fields;
}

function columnOf(batch: RecordBatch, { name, type }: Field): Data {
  const index = batch.schema.fields.findIndex((field) => field.name === name);
  return index < 0 ? nullsOf(type, batch.numRows, zerosFor(batch.numRows)) : batch.data.children[index]!;
}

function hull(a: RowTimeBounds, b: RowTimeBounds): RowTimeBounds {
  const isOpen =
    a.minTime === undefined || b.minTime === undefined || a.maxTime === undefined || b.maxTime === undefined;
  if (isOpen) return {};
  return {
    minTime: a.minTime < b.minTime ? a.minTime : b.minTime,
    maxTime: a.maxTime > b.maxTime ? a.maxTime : b.maxTime,
  };
}
