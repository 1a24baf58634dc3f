import { DataType, type Decimal, type FixedSizeBinary, type FixedSizeList, type Float, type Int } from 'apache-arrow';

/** How the values of one type fit another one, apart from their children. */
export type TypeChange = 'same' | 'widened' | 'narrowed' | 'incompatible';

/** Compares two types. A type is widened if each value of the older type has an exact form in the newer one. */
export function compareTypes(older: DataType, newer: DataType): TypeChange {
  const from = valuesOf(older);
  const to = valuesOf(newer);
  const there = fits(from, to);
  const back = fits(to, from);
  if (there && back) return 'same';
  if (there) return 'widened';
  return back ? 'narrowed' : 'incompatible';
}

/** The type of a dictionary's values, or the type itself if it is no dictionary. */
export function valuesOf(type: DataType): DataType {
  return DataType.isDictionary(type) ? type.dictionary : type;
}

/** Whether each value of `from` has an exact form in `to`. Children of lists and structs are compared separately. */
function fits(from: DataType, to: DataType): boolean {
  if (DataType.isNull(from)) return true;
  if (DataType.isInt(from)) return intFits(from, to);
  if (DataType.isFloat(from)) return DataType.isFloat(to) && (from as Float).precision <= (to as Float).precision;
  if (DataType.isDecimal(from)) return DataType.isDecimal(to) && decimalFits(from, to);
  if (isText(from)) return isText(to) || DataType.isLargeUtf8(to);
  if (isBytes(from)) return isBytes(to) || DataType.isLargeBinary(to);
  if (DataType.isFixedSizeBinary(from)) {
    if (DataType.isFixedSizeBinary(to)) return from.byteWidth === (to as FixedSizeBinary).byteWidth;
    return isBytes(to) || DataType.isLargeBinary(to);
  }
  if (DataType.isFixedSizeList(from)) {
    return DataType.isFixedSizeList(to) ? from.listSize === (to as FixedSizeList).listSize : isAnyList(to);
  }
  if (DataType.isDate(from)) return DataType.isDate(to) && from.unit <= to.unit;
  if (DataType.isMap(from)) return DataType.isMap(to) && (from.keysSorted || !to.keysSorted);
  if (DataType.isList(from)) return isAnyList(to);
  if (DataType.isLargeList(from) || DataType.isStruct(from)) return from.typeId === to.typeId;
  return String(from) === String(to);
}

// A view holds the same values as the type with 32-bit offsets.
const isText = (type: DataType): boolean => DataType.isUtf8(type) || DataType.isUtf8View(type);
const isBytes = (type: DataType): boolean => DataType.isBinary(type) || DataType.isBinaryView(type);
const isAnyList = (type: DataType): boolean => DataType.isList(type) || DataType.isLargeList(type);

function intFits(from: Int, to: DataType): boolean {
  const bits = from.bitWidth - (from.isSigned ? 1 : 0); // without the sign
  if (DataType.isInt(to)) {
    const room = (to as Int).bitWidth - ((to as Int).isSigned ? 1 : 0);
    return bits <= room && (!from.isSigned || (to as Int).isSigned);
  }
  if (DataType.isFloat(to)) return bits <= [11, 24, 53][(to as Float).precision]!;
  return false;
}

function decimalFits(from: Decimal, to: Decimal): boolean {
  return from.scale === to.scale && from.precision <= to.precision && from.bitWidth <= to.bitWidth;
}
