// DuckDB returns an ENUM as a dictionary column, of which the JDBC driver shows the numbers instead of the texts. So
// results have the texts themselves.
import { Data, DataType, Schema, Utf8 } from 'apache-arrow';

const hasEnum = (type: DataType): boolean =>
  DataType.isDictionary(type) || (type.children ?? []).some((child) => hasEnum(child.type));

/** The schema with text in place of each ENUM, also within lists, structs, maps and unions. */
export function withEnumTexts(schema: Schema): Schema {
  if (!schema.fields.some(({ type }) => hasEnum(type))) return schema;
  return new Schema(
    schema.fields.map((field) => field.clone({ type: textType(field.type) })),
    schema.metadata,
  );
}

function textType(type: DataType): DataType {
  if (DataType.isDictionary(type)) return new Utf8();
  if (!hasEnum(type)) return type;
  const children = type.children.map((child) => child.clone({ type: textType(child.type) }));
  return Object.assign(Object.create(Object.getPrototypeOf(type)), type, { children });
}

/** Converts a column of a result to its type in `withEnumTexts`. */
export function enumTexts(data: Data, type: DataType): Data {
  if (!hasEnum(data.type)) return data;
  if (DataType.isDictionary(data.type)) return textsOf(data);
  const children = data.children.map((child, i) => enumTexts(child, type.children[i]!.type));
  return data.clone(type, undefined, undefined, undefined, undefined, children);
}

function textsOf(data: Data): Data {
  const { length, values: indices } = data;
  const { values, valueOffsets: starts } = data.dictionary!.data[0]!;
  const offsets = new Int32Array(length + 1);
  let end = 0;
  for (let row = 0; row < length; row++) {
    if (data.getValid(row)) end += starts[indices[row] + 1] - starts[indices[row]];
    offsets[row + 1] = end;
  }
  const bytes = new Uint8Array(end);
  for (let row = 0; row < length; row++) {
    if (data.getValid(row)) bytes.set(values.subarray(starts[indices[row]], starts[indices[row] + 1]), offsets[row]);
  }
  return new Data(new Utf8(), data.offset, length, data.nullCount, [offsets, bytes, data.nullBitmap] as never);
}
