import { anyValue, type WireWriter, writeJson } from '@signaldb/otlp';
import { type RecordBatch, Type } from 'apache-arrow';
import { type Cells, cellsOf, type Source } from './cells.ts';
import { all, type FieldWriter, messageField, noField, repeatedField } from './fields.ts';

const decoder = new TextDecoder();

/** Writes all attributes of a scope as a repeated field: those in separate columns and those in the overflow. */
export function attributesField(batch: RecordBatch, scope: string, field: number): FieldWriter {
  const prefix = `${scope}.`;
  const keysAndNames = batch.schema.fields.flatMap(({ name }) =>
    name.startsWith(prefix) ? [[name.slice(prefix.length), name] as const] : [],
  );
  if (scope === 'resource') keysAndNames.push(['service.name', 'service_name']);
  const columns = keysAndNames.flatMap(([key, name]): AttributeColumn | [] => {
    const cells = cellsOf(batch, name);
    if (!cells || cells.isAllNull) return [];
    const { buffer, byteOffset, length } = Buffer.from(key);
    return { cells, key: new DataView(buffer, byteOffset, length), keyBytes: length };
  });
  const writeColumns: FieldWriter = (out, row) => {
    for (let i = 0; i < columns.length; i++)
      if (!columns[i]!.cells.isNull(row)) writeAttribute(out, field, columns[i]!, row);
  };
  return all(columns.length > 0 ? writeColumns : noField, attributeList(batch, `${scope}_overflow`, field));
}

interface AttributeColumn {
  readonly cells: Cells;
  readonly key: DataView;
  readonly keyBytes: number;
}

function writeAttribute(out: WireWriter, field: number, { cells, key, keyBytes }: AttributeColumn, row: number): void {
  const entry = out.open(field);
  out.viewRange(1, key, 0, keyBytes);
  const value = out.open(2);
  writeValue(out, cells, row);
  out.close(value);
  out.close(entry);
}

/** Writes a cell as the fields of an AnyValue. */
export function writeValue(out: WireWriter, cells: Cells, row: number): void {
  switch (cells.typeId) {
    case Type.Utf8:
    case Type.LargeUtf8:
      cells.writeText(out, 1, row);
      return;
    case Type.Bool:
      out.tag(2, 0);
      out.varint32(cells.bool(row) ? 1 : 0);
      return;
    case Type.Int:
      cells.integer(row);
      out.tag(3, 0);
      out.varint64(cells.lo, cells.hi);
      return;
    case Type.Float:
      out.tag(4, 1);
      out.double(cells.number(row));
      return;
    default:
      writeArray(out, cells, row);
  }
}

function writeArray(out: WireWriter, cells: Cells, row: number): void {
  if (!cells.child) throw new TypeError(`an attribute column can't be ${cells.type}`);
  const array = out.open(5);
  for (let i = cells.start(row); i < cells.start(row + 1); i++) {
    const element = out.open(1);
    if (!cells.child.isNull(i)) writeValue(out, cells.child, i);
    out.close(element);
  }
  out.close(array);
}

/** Writes a list of keys and JSON values, which is an overflow column or belongs to an event. */
export function attributeList(source: Source, column: string, field: number): FieldWriter {
  const list = cellsOf(source, column);
  const [keys, values] = [cellsOf(list, 'key'), cellsOf(list, 'value')];
  if (!keys || !values) return noField;
  const value = messageField(2, (out, i) => writeJson(out, anyValue, JSON.parse(decoder.decode(values.text(i)))));
  return repeatedField(list, field, (out, i) => keys.writeText(out, 1, i), value);
}
