import { Data, type DataType, type FixedSizeList, makeBuilder, Type } from 'apache-arrow';
import { strideForType } from 'apache-arrow/type';

/** Enough zeros for `nullsOf` with this number of rows, if no value has more than 16 bytes. */
export const zerosFor = (rows: number): ArrayBuffer => new ArrayBuffer((rows + 1) * 16);

/**
 * Creates a column of any type that contains only nulls.
 * @param zeros is used for its buffers, so that many such columns take the memory of one
 */
export function nullsOf(type: DataType, rows: number, zeros?: ArrayBuffer): Data {
  const array = (Values: DataType['ArrayType'], length: number) =>
    zeros ? new Values(zeros, 0, length) : new Values(length);
  const bits = () => array(Uint8Array, Math.ceil(rows / 8));
  const column = (offsets: unknown, values: unknown, children: Data[] = []) =>
    new Data(type, 0, rows, rows, [offsets, values, bits()] as never, children);
  switch (type.typeId) {
    case Type.Null:
      return new Data(type, 0, rows, rows);
    case Type.Struct:
    case Type.FixedSizeList: {
      const size = type.typeId === Type.FixedSizeList ? (type as FixedSizeList).listSize : 1;
      const children = type.children.map((child) => nullsOf(child.type, rows * size, zeros));
      return column(undefined, undefined, children);
    }
    case Type.List:
    case Type.Map:
      return column(array(Int32Array, rows + 1), undefined, [nullsOf(type.children[0]!.type, 0)]);
    case Type.Utf8:
    case Type.Binary:
      return column(array(Int32Array, rows + 1), new Uint8Array(0));
    case Type.Bool:
      return column(undefined, bits());
    case Type.Int:
    case Type.Float:
    case Type.Decimal:
    case Type.Date:
    case Type.Time:
    case Type.Timestamp:
    case Type.Interval:
    case Type.Duration:
    case Type.FixedSizeBinary:
      return column(undefined, array(type.ArrayType, rows * strideForType(type)));
    default: {
      const builder = makeBuilder({ type, nullValues: [null] });
      for (let row = 0; row < rows; row++) builder.append(null);
      return builder.flush() as Data;
    }
  }
}
