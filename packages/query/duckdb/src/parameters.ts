import { DuckDbError } from './error.ts';
import { library, type Pointer } from './ffi/library.ts';
import { addressOf, cell, cString, pointerList } from './ffi/memory.ts';

/**
 * A value for a `?`, `$1` or `$name` of a statement. A whole number becomes BIGINT, any other number DOUBLE. A bigint
 * becomes BIGINT, UBIGINT or HUGEINT, whichever is the first that can hold it. Where the statement needs an INTEGER, both
 * become one. An array becomes a list, for `= ANY(?)`.
 */
export type Parameter = null | boolean | number | bigint | string | Uint8Array | TypedParameter | readonly Parameter[];

const timeTypes = ['date', 'time', 'timestamp', 'timestamp_tz', 'timestamp_ns'] as const;

/**
 * A time in the unit of its Arrow type: days since 1970 for `date`, µs since midnight for `time`, µs or ns since 1970
 * for timestamps.
 */
export interface TimeParameter {
  readonly type: (typeof timeTypes)[number];
  readonly value: bigint;
}

/** A value with an explicit type, which JavaScript's types can't express. */
export type TypedParameter =
  | TimeParameter
  /** DOUBLE, even for a whole number. */
  | { readonly type: 'double'; readonly value: number }
  /** `value` / 10^scale, with at most `width` digits. */
  | { readonly type: 'decimal'; readonly value: bigint; readonly width: number; readonly scale: number }
  | { readonly type: 'interval'; readonly months: number; readonly days: number; readonly micros: bigint }
  | { readonly type: 'struct'; readonly fields: readonly (readonly [name: string, value: Parameter])[] }
  | { readonly type: 'map'; readonly entries: readonly (readonly [key: Parameter, value: Parameter])[] };

/** By position. Named parameters are numbered in the order of their first occurrence. */
export type Parameters = readonly Parameter[];

/**
 * Binds all parameters of a prepared statement. @throws DuckDbError `Parameter` if one is missing or of an
 * unsupported type
 */
export function bindParameters(statement: Pointer, parameters: Parameters): void {
  const lib = library();
  const wanted = Number(lib.nparams(statement));
  const given = parameters.length;
  if (given !== wanted) {
    throw new DuckDbError(
      'Parameter',
      `the statement has ${wanted} parameter${wanted === 1 ? '' : 's'}, but ${given} ${given === 1 ? 'was' : 'were'} given`,
    );
  }
  for (const [i, value] of parameters.entries()) bindOne(statement, BigInt(i + 1), `$${i + 1}`, value);
}

function bindOne(statement: Pointer, index: bigint, name: string, parameter: Parameter): void {
  const lib = library();
  const isShort = isInt32(parameter) && takesInteger(statement, index);
  const value = isShort ? lib.create_int32(Number(parameter)) : createValue(parameter, name);
  try {
    if (lib.bind_value(statement, index, value) !== 0)
      throw new DuckDbError('Parameter', `parameter ${name} can't be bound`);
  } finally {
    destroyValue(value);
  }
}

const isInt32 = (parameter: Parameter): boolean =>
  typeof parameter === 'bigint' ? BigInt.asIntN(32, parameter) === parameter : (Number(parameter) | 0) === parameter;

/** `DUCKDB_TYPE_INTEGER` */
const integerType = 4;

/** Whether DuckDB has found that a parameter is an INTEGER, as in `round(x, ?)`. It would refuse a BIGINT there. */
function takesInteger(statement: Pointer, index: bigint): boolean {
  const lib = library();
  const type = lib.param_logical_type(statement, index);
  if (type === null) return false;
  const id = lib.get_type_id(type);
  lib.destroy_logical_type(cell(type));
  return id === integerType;
}

const int64Min = -(2n ** 63n);
const int64Max = 2n ** 63n - 1n;

function createValue(parameter: Parameter, name: string): Pointer {
  const lib = library();
  if (parameter === null || parameter === undefined) return lib.create_null_value();
  switch (typeof parameter) {
    case 'boolean':
      return lib.create_bool(parameter);
    case 'number':
      return Number.isSafeInteger(parameter) ? lib.create_int64(BigInt(parameter)) : lib.create_double(parameter);
    case 'bigint':
      return createInteger(parameter, name);
    case 'string': {
      const bytes = Buffer.from(parameter);
      return lib.create_varchar_length(bytes, bytes.length);
    }
  }
  if (parameter instanceof Uint8Array) return lib.create_blob(parameter, parameter.length);
  if (Array.isArray(parameter)) return createList(parameter as readonly Parameter[], name);
  return createTyped(parameter as TypedParameter, name);
}

function createInteger(value: bigint, name: string): Pointer {
  const lib = library();
  if (value >= int64Min && value <= int64Max) return lib.create_int64(value);
  if (value >= 0n && value < 2n ** 64n) return lib.create_uint64(value);
  if (value < -(2n ** 127n) || value >= 2n ** 127n)
    throw new DuckDbError('Parameter', `parameter ${name} doesn't fit 128 bits`);
  return lib.create_hugeint({ lower: BigInt.asUintN(64, value), upper: value >> 64n });
}

function createTyped(parameter: TypedParameter, name: string): Pointer {
  switch (parameter.type) {
    case 'double':
      return library().create_double(parameter.value);
    case 'decimal':
      return createDecimal(parameter, name);
    case 'interval': {
      const { months, days, micros } = parameter;
      return library().create_interval({ months, days, micros });
    }
    case 'struct':
      return createStruct(parameter.fields, name);
    case 'map':
      return createMap(parameter.entries, name);
    default:
      return createTime(parameter, name);
  }
}

type Of<K> = Extract<TypedParameter, { type: K }>;

function createDecimal({ value, width, scale }: Of<'decimal'>, name: string): Pointer {
  if (width < 1 || width > 38 || scale < 0 || scale > width) {
    throw new DuckDbError('Parameter', `parameter ${name} is a decimal with ${width} digits; at most 38 are supported`);
  }
  return library().create_decimal({ width, scale, value: { lower: BigInt.asUintN(64, value), upper: value >> 64n } });
}

/** Creates values, passes them to `use`, and destroys them. */
function withValues<T>(items: readonly Parameter[], name: string, use: (values: readonly Pointer[]) => T): T {
  const values: Pointer[] = [];
  try {
    for (const item of items) values.push(createValue(item, name));
    return use(values);
  } finally {
    values.forEach(destroyValue);
  }
}

/** The type of the first item that isn't null. That value owns the type. */
function commonType(items: readonly Parameter[], values: readonly Pointer[]): Pointer | undefined {
  const first = items.findIndex((item) => item !== null);
  return first < 0 ? undefined : library().get_value_type(values[first]!);
}

function createStruct(fields: readonly (readonly [string, Parameter])[], name: string): Pointer {
  const lib = library();
  const items = fields.map(([, value]) => value);
  return withValues(items, name, (values) => {
    const names = fields.map(([field]) => cString(field));
    const types = pointerList(values.map((value) => lib.get_value_type(value)));
    const type = lib.create_struct_type(types, pointerList(names.map(addressOf)), fields.length);
    if (type === null) throw new DuckDbError('Parameter', `parameter ${name} is a struct that can't be bound`);
    try {
      return made(lib.create_struct_value(type, pointerList(values)), name);
    } finally {
      lib.destroy_logical_type(cell(type));
      names.length = 0;
    }
  });
}

function createMap(entries: readonly (readonly [Parameter, Parameter])[], name: string): Pointer {
  const lib = library();
  const keys = entries.map(([key]) => key);
  const items = entries.map(([, value]) => value);
  return withValues(keys, name, (keyValues) =>
    withValues(items, name, (values) => {
      const text = lib.create_logical_type(listTypes.string);
      const type = lib.create_map_type(commonType(keys, keyValues) ?? text, commonType(items, values) ?? text);
      try {
        return made(lib.create_map_value(type, pointerList(keyValues), pointerList(values), entries.length), name);
      } finally {
        lib.destroy_logical_type(cell(type));
        lib.destroy_logical_type(cell(text));
      }
    }),
  );
}

function made(value: Pointer | null, name: string): Pointer {
  if (value === null) throw new DuckDbError('Parameter', `parameter ${name} has values of mixed types`);
  return value;
}

function createTime(parameter: TimeParameter, name: string): Pointer {
  const lib = library();
  const { type, value } = parameter;
  if (typeof value !== 'bigint' || value < int64Min || value > int64Max) {
    throw new DuckDbError('Parameter', `parameter ${name} has a type that can't be bound`);
  }
  if (!timeTypes.includes(type))
    throw new DuckDbError('Parameter', `parameter ${name} has the unknown type ${String(type)}`);
  if (type !== 'date') return lib[`create_${type}`](value);
  if (BigInt.asIntN(32, value) !== value) throw new DuckDbError('Parameter', `parameter ${name} is not a valid date`);
  return lib.create_date(Number(value));
}

/** DuckDB's ids (`duckdb_type`) of the types that a list may contain. */
const listTypes = { boolean: 1, integer: 5, hugeint: 16, double: 11, string: 17, blob: 18 } as const;

/** If the values have explicit types, all must have the type of the first one. */
function createList(items: readonly Parameter[], name: string): Pointer {
  if (items.some((item) => typeof item === 'object' && item !== null && !(item instanceof Uint8Array)))
    return withValues(items, name, (values) =>
      made(library().create_list_value(commonType(items, values)!, pointerList(values), values.length), name),
    );
  const lib = library();
  const type = lib.create_logical_type(listTypes[listKind(items, name)]);
  try {
    const list = withValues(items, name, (values) => lib.create_list_value(type, pointerList(values), values.length));
    if (list === null) throw new DuckDbError('Parameter', `parameter ${name} is a list of mixed types`);
    return list;
  } finally {
    lib.destroy_logical_type(cell(type));
  }
}

function listKind(items: readonly Parameter[], name: string): keyof typeof listTypes {
  const kinds = new Set(items.filter((item) => item !== null).map((item) => itemKind(item, name)));
  if (kinds.size === 2 && kinds.has('integer') && kinds.has('double')) return 'double';
  if (kinds.size === 2 && kinds.has('integer') && kinds.has('hugeint')) return 'hugeint';
  if (kinds.size > 1) throw new DuckDbError('Parameter', `parameter ${name} is a list of mixed types`);
  const [kind = 'string'] = kinds;
  return kind;
}

function itemKind(item: Parameter, name: string): keyof typeof listTypes {
  if (typeof item === 'string' || typeof item === 'boolean') return typeof item as 'string' | 'boolean';
  if (typeof item === 'bigint') return item >= int64Min && item <= int64Max ? 'integer' : 'hugeint';
  if (typeof item === 'number') return Number.isSafeInteger(item) ? 'integer' : 'double';
  if (item instanceof Uint8Array) return 'blob';
  throw new DuckDbError('Parameter', `parameter ${name} is a list of values that can't be bound`);
}

function destroyValue(value: Pointer): void {
  library().destroy_value(cell(value));
}
