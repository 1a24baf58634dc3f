import type { AvroCursor } from './avro-cursor.ts';
import { AvroError } from './avro-error.ts';

/** Reads one value. */
export type AvroReader = (cursor: AvroCursor) => unknown;

type SchemaObject = Readonly<Record<string, unknown>>;

/**
 * Creates a reader for the schema with which a file was written. Longs are returned as {@link Long}, and logical types
 * as they are stored. The only exception is the type with which Iceberg stores maps whose keys aren't text: it becomes
 * a Map. Bytes are views of the data.
 *
 * `avsc` is used only for writing. When reading, it notices only after a complete record that it has passed the end of
 * the data. So a wrong count in a damaged file could use up all memory.
 *
 * @param named readers for types that the schema refers to without defining them
 */
export function compileAvroReader(schema: unknown, named: ReadonlyMap<string, AvroReader> = new Map()): AvroReader {
  return compile(schema, new Map(named));
}

const primitives: Readonly<Record<string, AvroReader>> = {
  null: () => null,
  boolean: (cursor) => cursor.byte() !== 0,
  int: (cursor) => cursor.long(),
  long: (cursor) => cursor.long(),
  float: (cursor) => cursor.take(4).readFloatLE(),
  double: (cursor) => cursor.take(8).readDoubleLE(),
  bytes: (cursor) => cursor.take(cursor.size()),
  string: (cursor) => cursor.text(),
};

/** The readers of named types. A type may be referred to after its definition, and inside it. */
type Names = Map<string, AvroReader>;

function compile(schema: unknown, names: Names): AvroReader {
  if (typeof schema === 'string') {
    const known = Object.hasOwn(primitives, schema) ? primitives[schema] : names.get(plainName(schema));
    if (known) return known;
    throw new AvroError(`unknown type ${schema}`);
  }
  if (Array.isArray(schema)) return union(schema.map((branch) => compile(branch, names)));
  if (schema === null || typeof schema !== 'object') throw new AvroError('an invalid schema');
  const { type } = schema as SchemaObject;
  switch (type) {
    case 'record':
      return record(schema as SchemaObject, names);
    case 'array':
      return array(schema as SchemaObject, names);
    case 'map':
      return map(compile((schema as SchemaObject).values, names));
    case 'fixed':
      return fixed(schema as SchemaObject, names);
    case 'enum':
      return enumeration(schema as SchemaObject, names);
    default:
      return compile(type, names);
  }
}

const plainName = (name: unknown) => String(name).replace(/^.*\./, '');

/** Registers a named type before its content is compiled. */
function define(schema: SchemaObject, names: Names, build: () => AvroReader): AvroReader {
  let reader: AvroReader | undefined;
  names.set(plainName(schema.name), (cursor) => reader!(cursor));
  reader = build();
  return reader;
}

function record(schema: SchemaObject, names: Names): AvroReader {
  return define(schema, names, () => {
    if (!Array.isArray(schema.fields)) throw new AvroError(`record ${schema.name} has no fields`);
    const fields = (schema.fields as SchemaObject[]).map((field) => ({
      name: String(field.name),
      read: compile(field.type, names),
    }));
    return (cursor) => {
      const value: Record<string, unknown> = {};
      for (const { name, read } of fields) value[name] = read(cursor);
      return value;
    };
  });
}

function union(branches: readonly AvroReader[]): AvroReader {
  return (cursor) => {
    const branch = branches[cursor.size()];
    if (!branch) throw new AvroError('a union without that branch');
    return branch(cursor);
  };
}

/** All engines derive the name of a pair's record from the field ids. */
const pairName = /^k\d+_v\d+$/;

function array(schema: SchemaObject, names: Names): AvroReader {
  const itemName = (schema.items as SchemaObject | undefined)?.name;
  if (schema.logicalType === 'map' || pairName.test(plainName(itemName))) return keyedArray(schema, names);
  const item = compile(schema.items, names);
  return (cursor) => {
    const items: unknown[] = [];
    forEachItem(cursor, () => items.push(item(cursor)));
    return items;
  };
}

/** Creates a reader for a list of pairs that represents a map. */
function keyedArray(schema: SchemaObject, names: Names): AvroReader {
  const fields = (schema.items as SchemaObject | undefined)?.fields as SchemaObject[] | undefined;
  if (fields?.[0]?.name !== 'key' || fields[1]?.name !== 'value') throw new AvroError('a map without key and value');
  const [key, value] = [compile(fields[0].type, names), compile(fields[1].type, names)];
  return (cursor) => {
    const entries = new Map<unknown, unknown>();
    forEachItem(cursor, () => entries.set(key(cursor), value(cursor)));
    return entries;
  };
}

function map(value: AvroReader): AvroReader {
  return (cursor) => {
    const entries = new Map<string, unknown>();
    forEachItem(cursor, () => entries.set(cursor.text(), value(cursor)));
    return entries;
  };
}

/**
 * Reads an array or map. It consists of blocks with their counts; a negative count is followed by the block's size in
 * bytes.
 */
function forEachItem(cursor: AvroCursor, read: () => void): void {
  for (let count = cursor.size(); count !== 0; count = cursor.size()) {
    if (count < 0) {
      cursor.size();
      count = -count;
    }
    // Every value in a manifest takes at least one byte.
    if (count > cursor.remaining) throw new AvroError(`${count} items in ${cursor.remaining} bytes`);
    for (let i = 0; i < count; i++) read();
  }
}

function fixed(schema: SchemaObject, names: Names): AvroReader {
  const size = Number(schema.size);
  if (!Number.isSafeInteger(size) || size < 0) throw new AvroError(`fixed ${schema.name} of size ${schema.size}`);
  return define(schema, names, () => (cursor) => cursor.take(size));
}

function enumeration(schema: SchemaObject, names: Names): AvroReader {
  const symbols = schema.symbols;
  if (!Array.isArray(symbols)) throw new AvroError(`enum ${schema.name} without symbols`);
  return define(schema, names, () => (cursor) => symbols[cursor.size()]);
}
