// Functions that write columns as protobuf fields, and that combine such functions into messages.
import type { WireWriter } from '@signaldb/otlp';
import { type Cells, cellsOf, type Source } from './cells.ts';

/** Writes a row's value as fields of the current message. Nulls and protobuf's defaults are omitted. */
export type FieldWriter = (out: WireWriter, row: number) => void;

/** Defines the writer of a type of field. It writes nothing for a column that the source lacks. */
export const fieldType =
  (writerOf: (cells: Cells, field: number) => FieldWriter) =>
  (source: Source, column: string, field: number): FieldWriter => {
    const cells = cellsOf(source, column);
    return cells ? writerOf(cells, field) : () => {};
  };

export const stringField = fieldType((cells, field) => (out, row) => {
  if (cells.isNull(row)) return;
  const text = cells.text(row);
  if (text.length > 0) out.bytes(field, text);
});

/** Writes a hexadecimal string as bytes. */
export const idField = fieldType((cells, field) => (out, row) => {
  if (cells.isNull(row)) return;
  const id = cells.hex(row);
  if (id.length > 0) out.bytes(field, id);
});

/** Reads an integer into `lo` and `hi`. Returns whether it is neither null nor 0. */
function readNonZero(cells: Cells, row: number): boolean {
  if (cells.isNull(row)) return false;
  cells.integer(row);
  return (cells.lo | cells.hi) !== 0;
}

/** Writes a varint, for integers and enums. */
export const integerField = fieldType((cells, field) => (out, row) => {
  if (!readNonZero(cells, row)) return;
  out.tag(field, 0);
  out.varint64(cells.lo, cells.hi);
});

export const fixed64Field = fieldType((cells, field) => (out, row) => {
  if (!readNonZero(cells, row)) return;
  out.tag(field, 1);
  out.fixed64(cells.lo, cells.hi);
});

export const fixed32Field = fieldType((cells, field) => (out, row) => {
  if (!readNonZero(cells, row) || cells.lo === 0) return;
  out.tag(field, 5);
  out.fixed32(cells.lo);
});

/** Writes several fields in order. */
export function all(...fields: FieldWriter[]): FieldWriter {
  return (out, row) => {
    for (const write of fields) write(out, row);
  };
}

/** Writes a nested message, even if it is empty. */
export function messageField(field: number, ...fields: FieldWriter[]): FieldWriter {
  return (out, row) => {
    const start = out.open(field);
    for (const write of fields) write(out, row);
    out.close(start);
  };
}

/** Writes a message for each element of a list of structs. */
export function repeatedField(list: Cells | undefined, field: number, ...fields: FieldWriter[]): FieldWriter {
  const write = messageField(field, ...fields);
  return (out, row) => {
    if (!list || list.isNull(row)) return;
    for (let i = list.start(row); i < list.start(row + 1); i++) write(out, i);
  };
}
