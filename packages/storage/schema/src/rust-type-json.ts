/** A type and its children in the format of Arrow's integration tests. Neither is checked yet. */
interface Shape {
  readonly type?: unknown;
  readonly children?: unknown;
}

const upper = (unit: unknown): unknown => (typeof unit === 'string' ? unit.toUpperCase() : unit);

const shapes: Record<string, (argument: unknown, more: unknown) => Shape> = {
  Timestamp: (unit, timezone) => ({ type: { name: 'timestamp', unit: upper(unit), timezone: timezone ?? undefined } }),
  Time32: (unit) => ({ type: { name: 'time', unit: upper(unit) } }),
  Time64: (unit) => ({ type: { name: 'time', unit: upper(unit) } }),
  Duration: (unit) => ({ type: { name: 'duration', unit: upper(unit) } }),
  FixedSizeBinary: (byteWidth) => ({ type: { name: 'fixedsizebinary', byteWidth } }),
  Decimal32: (precision, scale) => ({ type: { name: 'decimal', precision, scale, bitWidth: 32 } }),
  Decimal64: (precision, scale) => ({ type: { name: 'decimal', precision, scale, bitWidth: 64 } }),
  Decimal128: (precision, scale) => ({ type: { name: 'decimal', precision, scale } }),
  Decimal256: (precision, scale) => ({ type: { name: 'decimal', precision, scale, bitWidth: 256 } }),
  List: (item) => ({ type: { name: 'list' }, children: [item] }),
  // Stored fingerprints depend on this being a plain list.
  LargeList: (item) => ({ type: { name: 'list' }, children: [item] }),
  FixedSizeList: (item, listSize) => ({ type: { name: 'fixedsizelist', listSize }, children: [item] }),
  // Dictionaries are stored decoded.
  Dictionary: (_indexes, values) => ({ type: values }),
  Map: (entries, keysSorted) => ({ type: { name: 'map', keysSorted }, children: [entries] }),
};

/**
 * Translates a type as the Rust implementation of Arrow writes it with serde (`data_type`): `"Int64"`, or
 * `{"Timestamp": ["Microsecond", null]}`. What it doesn't know stays as it is, for the reader of types to refuse.
 */
export function shapeFromRust(dataType: unknown): Shape {
  const [name, argument] = typeof dataType === 'object' && dataType ? (Object.entries(dataType)[0] ?? []) : [];
  if (name === 'Struct') return { type: { name: 'struct' }, children: argument };
  if (name === undefined || !Object.hasOwn(shapes, name)) return { type: dataType };
  const [first, second]: unknown[] = Array.isArray(argument) ? argument : [argument];
  return shapes[name]!(first, second);
}
