// Arrow values as JSON, without rounding: apache-arrow's own getters cut times to milliseconds and drop a decimal's scale.
import {
  type Data,
  DataType,
  type Field,
  IntervalUnit,
  Precision,
  type Timestamp,
  TimeUnit,
  util,
  Vector,
} from 'apache-arrow';
import { asciiBytesMax, asciiOfTimes, dayText, writeClock, writeFraction } from './ascii-values.ts';

/** Returns the value of a row as JSON text. */
export type JsonOfRow = (row: number) => string;

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
const quoted = (text: string): string => (/[^ !#-[\]-~]/.test(text) ? JSON.stringify(text) : `"${text}"`);

/** Decoding takes far longer for each call than for each byte, so the strings of neighbouring rows are decoded at once. */
const windowBytes = 1 << 15;

function decoderOf(values: Uint8Array): (from: number, to: number) => string {
  let [start, end, text] = [0, 0, ''];
  return (from, to) => {
    if (to - from > windowBytes / 8 || from < start) return utf8.decode(values.subarray(from, to));
    if (to > end) {
      [start, end] = [from, Math.min(values.length, from + windowBytes)];
      text = Buffer.from(values.buffer, values.byteOffset + start, end - start).toString('latin1');
    }
    const latin1 = text.slice(from - start, to - start);
    return /[\x80-\xff]/.test(latin1) ? utf8.decode(values.subarray(from, to)) : latin1;
  };
}

/** Is told about how many characters a part of a value needs, before it is written. It may throw to reject the value. */
type Spend = (chars: number) => void;

/** What an element of a list counts for, besides its strings. */
const elementChars = 8;

/** docs/query/sql.md lists the form of each type. */
export function jsonOfColumn(data: Data, field: Pick<Field, 'metadata'>, spend: Spend = () => {}): JsonOfRow {
  if (DataType.isNull(data.type)) return () => 'null';
  const json = jsonOfValid(data, field, spend);
  return data.nullCount === 0 ? json : (row) => (data.getValid(row) ? json(row) : 'null');
}

function jsonOfValid(data: Data, field: Pick<Field, 'metadata'>, spend: Spend): JsonOfRow {
  const { type, values, valueOffsets, stride } = data;
  const vector = new Vector([data]);
  const child = (i: number) => jsonOfColumn(data.children[i]!, type.children[i]!, spend);
  const join = (json: JsonOfRow, from: number, to: number): string => {
    spend((to - from) * elementChars);
    return Array.from({ length: to - from }, (_, i) => json(from + i)).join();
  };
  if (DataType.isUtf8(type) || DataType.isLargeUtf8(type)) {
    const decode = decoderOf(values);
    return (row) => {
      const from = Number(valueOffsets[row]);
      const to = Number(valueOffsets[row + 1]);
      spend(to - from);
      const json = quoted(decode(from, to));
      spend(Math.max(0, json.length - (to - from)));
      return json;
    };
  }
  if (DataType.isInt(type)) return (row) => String(values[row]);
  if (DataType.isFloat(type) && type.precision !== Precision.HALF) return (row) => numberJson(values[row]);
  if (DataType.isBool(type))
    return (row) =>
      util.getBool(null, 0, values[(data.offset + row) >> 3], (data.offset + row) & 7) ? 'true' : 'false';
  if (DataType.isDictionary(type)) {
    const words = data.dictionary!.data.flatMap((part) => {
      const json = jsonOfColumn(part, field);
      return Array.from({ length: part.length }, (_, row) => json(row));
    });
    return (row) => words[Number(values[row])]!;
  }
  if (DataType.isTimestamp(type)) {
    const write = asciiOfTimes(data as Data<Timestamp>);
    return (row) => `"${scratchText(write(scratch, 0, row))}"`;
  }
  if (DataType.isTime(type)) return (row) => quoted(clockText(BigInt(values[row]), type.unit));
  if (DataType.isDate(type)) return (row) => quoted(dayText(vector.get(row)));
  if (DataType.isDecimal(type)) return (row) => decimalText(String(util.BN.decimal(vector.get(row))), type.scale);
  if (DataType.isInterval(type) && type.unit === IntervalUnit.MONTH_DAY_NANO)
    return (row) => quoted(intervalText(values.subarray(row * 4, row * 4 + 4)));
  if (DataType.isStruct(type)) {
    const members = type.children.map(({ name }, i) => [`${quoted(name)}:`, child(i)] as const);
    const keyChars = members.reduce((sum, [key]) => sum + key.length, 0);
    return (row) => {
      spend(keyChars);
      return `{${members.map(([key, json]) => key + json(row)).join()}}`;
    };
  }
  if (DataType.isFixedSizeList(type)) {
    const item = child(0);
    return (row) => `[${join(item, row * stride, (row + 1) * stride)}]`;
  }
  if (DataType.isMap(type)) {
    const entries = data.children[0]!;
    const [key, value] = entries.children.map((part, i) => jsonOfColumn(part, entries.type.children[i]!, spend));
    const entry = (i: number) => `${asKey(key!(i))}:${value!(i)}`;
    return (row) => `{${join(entry, valueOffsets[row], valueOffsets[row + 1])}}`;
  }
  if (DataType.isList(type) || DataType.isLargeList(type)) {
    const item = child(0);
    return (row) => `[${join(item, Number(valueOffsets[row]), Number(valueOffsets[row + 1]))}]`;
  }
  if (DataType.isSparseUnion(type)) {
    const members = type.children.map((_, i) => child(i));
    return (row) => members[type.typeIdToChildIndex[data.typeIds[row]]!]!(row);
  }
  const extension = field.metadata.get('ARROW:extension:name');
  return (row) => plainJson(vector.get(row), extension, spend);
}

function plainJson(value: unknown, extension: string | undefined, spend: Spend): string {
  if (value instanceof Uint8Array) {
    spend(value.length);
    const hex = Buffer.from(value.buffer, value.byteOffset, value.length).toString('hex');
    return quoted(extension === 'arrow.uuid' ? hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') : hex);
  }
  if (typeof value === 'number') return numberJson(value);
  return typeof value === 'bigint' ? String(value) : quoted(String(value));
}

/** `String` gives the same text, but V8 caches it in the old generation, which only full collections free. */
const numberJson = (value: number): string => (Number.isFinite(value) ? JSON.stringify(value) : `"${value}"`);

const asKey = (json: string): string => (json.startsWith('"') ? json : quoted(json));

function decimalText(unscaled: string, scale: number): string {
  if (scale <= 0) return unscaled;
  const digits = unscaled.replace('-', '').padStart(scale + 1, '0');
  return `${unscaled.startsWith('-') ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

const scratch = Buffer.alloc(asciiBytesMax);
const scratchText = (end: number): string => scratch.toString('latin1', 0, end);

function clockText(count: bigint, unit: number): string {
  const perSecond = 1000n ** BigInt(unit);
  const end = writeClock(scratch, 0, Number(count / perSecond));
  return scratchText(writeFraction(scratch, end, Number(count % perSecond), unit));
}

/** ISO 8601, such as `P1M2DT0.5S`. The words are months, days, and the two halves of the nanoseconds. */
function intervalText([months, days, low, high]: Int32Array): string {
  const ns = (BigInt(high!) << 32n) + BigInt(low! >>> 0);
  const size = ns < 0n ? -ns : ns;
  const fraction = scratchText(writeFraction(scratch, 0, Number(size % 1_000_000_000n), TimeUnit.NANOSECOND));
  return `P${months ? `${months}M` : ''}${days ? `${days}D` : ''}T${ns < 0n ? '-' : ''}${size / 1_000_000_000n}${fraction}S`;
}
