// Arrow columns can contain values that their types don't allow, or that SQL can't represent. If they were stored,
// every query that reads them would fail. So they are refused here.
import { isUtf8 } from 'node:buffer';
import { type Data, type DataType, type Decimal, type Field, type Timestamp, TimeUnit, Type } from 'apache-arrow';
import { assertUniqueKeys } from './map-keys.ts';
import { MisfitError } from './misfit-error.ts';
import { isHidden, type Visible, visibleParts } from './visible-rows.ts';

/**
 * Throws MisfitError for the first value of a column that can't be read again, including values within lists, structs
 * and maps.
 */
export function assertStorable(data: Data, field: Field, column: string, visible?: Visible): void {
  const { type } = field;
  if (!canHoldOthers(type)) return;
  switch (type.typeId) {
    case Type.Struct:
    case Type.List:
    case Type.FixedSizeList:
    case Type.Map: {
      if (type.typeId === Type.Map) assertUniqueKeys(data, visible, column);
      const shown = visibleParts(data, visible);
      type.children.forEach((child: Field, i: number) => {
        if (!child.nullable) assertNoNulls(data.children[i]!, child.name, column, shown);
        assertStorable(data.children[i]!, child, column, shown);
      });
      return;
    }
    case Type.Utf8:
      assertText(data, column, visible);
      return;
    case Type.Decimal:
      assertDecimals(data, type as Decimal, column, visible);
      return;
    default:
      assertWithin(data, rangeOf(type)!, column, visible);
  }
}

/** Whether a type, or a part of it, can contain values that are refused. */
function canHoldOthers(type: DataType): boolean {
  if (type.typeId === Type.Map || type.typeId === Type.Utf8 || type.typeId === Type.Decimal) return true;
  if (type.children?.length) return type.children.some((child: Field) => !child.nullable || canHoldOthers(child.type));
  return rangeOf(type) !== undefined;
}

/** Other engines create tables in which parts of a column are required. SQL would show null for the whole value. */
function assertNoNulls(data: Data, part: string, column: string, visible: Visible): void {
  if (data.nullCount === 0) return;
  for (let row = 0; row < data.length; row++)
    if (visible?.[row] !== 0 && !data.getValid(row))
      throw new MisfitError(`column "${column}": "${part}" within it may not be null`);
}

interface Range {
  readonly min: bigint;
  readonly max: bigint;
  /** SQL represents minus infinity by a value below the least time. */
  readonly infinity?: bigint;
  /** The meaning of the values, and their limits. */
  readonly text: string;
}

const longMax = 2n ** 63n - 1n;
const perSecond = [1n, 1000n, 1_000_000n, 1_000_000_000n] as const;
const microsecondsPer = (unit: TimeUnit): bigint => perSecond[TimeUnit.MICROSECOND]! / perSecond[unit]!;
/** The first day of a TIMESTAMP in microseconds since 1970, and that of a TIMESTAMP_NS in nanoseconds. */
const firstMicrosecond = -9_223_372_022_400_000_000n;
const firstNanosecond = -9_223_286_400_000_000_000n;

/** The range of values that SQL supports, if the Arrow type has more. */
function rangeOf(type: DataType): Range | undefined {
  const { unit } = type as Timestamp;
  switch (type.typeId) {
    case Type.Timestamp:
      if (unit === TimeUnit.NANOSECOND)
        return { min: firstNanosecond, max: longMax, infinity: -longMax, text: 'a TIMESTAMP_NS from 1677-09-22 on' };
      return {
        min: firstMicrosecond / microsecondsPer(unit),
        max: longMax, // Values beyond the range of microseconds are refused when they are converted.
        infinity: -longMax / microsecondsPer(unit),
        text: 'a TIMESTAMP from the year 290309 BC on',
      };
    case Type.Time: {
      const day = 86_400n * perSecond[unit]!;
      return { min: 0n, max: day - 1n, text: 'a time of day, before 24:00' };
    }
    case Type.Date:
      return { min: -(2n ** 31n) + 1n, max: 2n ** 31n - 1n, text: 'a DATE' };
    case Type.Duration: {
      const max = longMax / 1000n / microsecondsPer(unit);
      return { min: -max, max, text: 'an INTERVAL of at most 292 years' };
    }
    default:
      return undefined;
  }
}

function assertWithin(data: Data, { min, max, infinity, text }: Range, column: string, visible: Visible): void {
  const values = data.values as BigInt64Array | Int32Array;
  // For nearly all 64-bit values, the upper half shows that they are within the range, so no BigInt has to be created.
  const halves =
    values instanceof Int32Array ? undefined : new Int32Array(values.buffer, values.byteOffset, data.length * 2);
  const [low, high] = [Number(min >> 32n), Number(max >> 32n)];
  for (let row = 0; row < data.length; row++) {
    if (halves && halves[2 * row + 1]! > low && halves[2 * row + 1]! < high) continue;
    const value = values[row]!;
    if ((value >= min && value <= max) || value === infinity || isHidden(data, visible, row)) continue;
    throw new MisfitError(`column "${column}": the value ${value} is not ${text}`);
  }
}

function assertDecimals(data: Data, { precision }: Decimal, column: string, visible: Visible): void {
  const limit = 10n ** BigInt(precision);
  const words = data.values as Uint32Array;
  for (let row = 0; row < data.length; row++) {
    if (isHidden(data, visible, row)) continue;
    const high = (BigInt(words[4 * row + 3]! | 0) << 32n) | BigInt(words[4 * row + 2]!);
    const value = (high << 64n) | (BigInt(words[4 * row + 1]!) << 32n) | BigInt(words[4 * row]!);
    if (value >= limit || value <= -limit)
      throw new MisfitError(`column "${column}": a value has more than ${precision} digits`);
  }
}

function assertText(data: Data, column: string, visible: Visible): void {
  const bytes = data.values as Uint8Array;
  const offsets = data.valueOffsets as Int32Array;
  if (data.length === 0 || isCutText(bytes, offsets, data.length)) return;
  for (let row = 0; row < data.length; row++) {
    if (isHidden(data, visible, row) || isUtf8(bytes.subarray(offsets[row], offsets[row + 1]))) continue;
    throw new MisfitError(`column "${column}": a text is not UTF-8: send it as binary, or convert it`);
  }
}

/**
 * Whether all values together are valid UTF-8 and each begins at the start of a character. Then each value is valid.
 */
function isCutText(bytes: Uint8Array, offsets: Int32Array, length: number): boolean {
  const end = offsets[length]!;
  for (let row = 0; row < length; row++) {
    const at = offsets[row]!;
    if (at < end && (bytes[at]! & 0xc0) === 0x80) return false;
  }
  return isUtf8(bytes.subarray(offsets[0], end));
}
