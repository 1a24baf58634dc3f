import { type Data, type DataType, makeData, Type } from 'apache-arrow';

/** A column with only nulls. Its buffers are zeros, which all columns with the same `zeros` share. */
export function nullData(type: DataType, length: number, zeros: ArrayBuffer): Data {
  const common = { type, length, nullCount: length, nullBitmap: new Uint8Array(zeros, 0, (length + 7) >> 3) };
  switch (type.typeId) {
    case Type.Utf8:
    case Type.Binary:
      return make({ ...common, valueOffsets: new Int32Array(zeros, 0, length + 1), data: new Uint8Array(0) });
    case Type.List:
      return make({
        ...common,
        valueOffsets: new Int32Array(zeros, 0, length + 1),
        child: nullData(type.children[0]!.type, 0, zeros),
      });
    case Type.Struct:
      return make({ ...common, children: type.children.map((field) => nullData(field.type, length, zeros)) });
    case Type.Bool:
      return make({ ...common, data: new Uint8Array(zeros, 0, (length + 7) >> 3) });
    default:
      return make({ ...common, data: new type.ArrayType(zeros, 0, length) });
  }
}

/** Enough zeros for `nullData` with this number of rows. */
export function zerosFor(length: number): ArrayBuffer {
  return new ArrayBuffer((length + 1) * 16);
}

function make(props: object): Data {
  return makeData(props as Parameters<typeof makeData>[0]);
}
