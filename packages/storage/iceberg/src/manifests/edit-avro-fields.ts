import { Buffer } from 'node:buffer';
import { AvroCursor } from '../avro/avro-cursor.ts';
import { editAvroFile, encodeLong } from '../avro/avro-file.ts';
import { type AvroReader, compileAvroReader } from '../avro/avro-reader.ts';
import type { Bounds } from '../metadata/data-file.ts';

/** Texts, integers and bounds of columns, by the path of their field, such as `data_file.file_path`. */
export type AvroFields = Readonly<Record<string, string | number | Bounds>>;

/**
 * Changes fields in the records of an Avro file and keeps all other bytes.
 * @param paths the fields that `change` gets and may change
 * @param change returns the changed fields of a record
 * @returns undefined if nothing has changed. Throws AvroError.
 */
export function editAvroFields(
  bytes: Uint8Array,
  paths: readonly string[],
  change: (fields: AvroFields) => AvroFields,
): Promise<Uint8Array | undefined> {
  const found: Located[] = [];
  const kinds = Object.keys(readValue) as Kind[];
  const readers = new Map(paths.flatMap((path) => kinds.map((kind) => locating(path, kind, found))));
  let readRecord: AvroReader | undefined;
  return editAvroFile(bytes, (block, count, schema) => {
    readRecord ??= compileAvroReader(withLocated(schema, new Set(paths), ''), readers);
    const cursor = new AvroCursor(block);
    const parts: Uint8Array[] = [];
    let copied = 0;
    for (let i = 0; i < count; i++) {
      found.length = 0;
      readRecord(cursor);
      const changed = change(Object.fromEntries(found.map(({ path, value }) => [path, value])));
      for (const { path, begin, end, value } of found) {
        const next = changed[path];
        if (next === undefined || next === value) continue;
        parts.push(block.subarray(copied, begin), encode(next));
        copied = end;
      }
    }
    return parts.length === 0 ? block : Buffer.concat([...parts, block.subarray(copied)]);
  });
}

interface Located {
  readonly path: string;
  readonly value: AvroFields[string];
  readonly begin: number;
  readonly end: number;
}

const boundsType = {
  type: 'array',
  logicalType: 'map',
  items: {
    type: 'record',
    name: 'bound',
    fields: [
      { name: 'key', type: 'int' },
      { name: 'value', type: 'bytes' },
    ],
  },
};
const readBounds = compileAvroReader(boundsType) as (cursor: AvroCursor) => Bounds;
const readValue = {
  string: (cursor: AvroCursor) => cursor.text(),
  long: (cursor: AvroCursor) => Number(cursor.long()),
  bounds: readBounds,
};
type Kind = keyof typeof readValue;

/** A named type whose reader records the position of the value. */
function locating(path: string, kind: Kind, found: Located[]): [string, AvroReader] {
  const read: AvroReader = (cursor) => {
    const begin = cursor.at;
    const value = readValue[kind](cursor);
    found.push({ path, value, begin, end: cursor.at });
    return value;
  };
  return [locatedType(path, kind), read];
}

const locatedType = (path: string, kind: Kind) => `located_${kind}_${path.replaceAll('.', '_in_')}`;

interface SchemaPart {
  readonly type?: unknown;
  readonly fields?: readonly { readonly name: string; readonly type: unknown }[];
}

/** Replaces the types of the fields at these paths by types that record the position of the value. */
function withLocated(schema: unknown, paths: ReadonlySet<string>, path: string): unknown {
  if (Array.isArray(schema)) return schema.map((branch) => withLocated(branch, paths, path));
  if (typeof schema === 'string') {
    if (!paths.has(path)) return schema;
    if (schema === 'string') return locatedType(path, 'string');
    return schema === 'long' || schema === 'int' ? locatedType(path, 'long') : schema;
  }
  const { type, fields } = (schema ?? {}) as SchemaPart;
  if (type === 'array' && paths.has(path)) return locatedType(path, 'bounds');
  if (type === 'record' && fields) {
    const pathOf = (name: string) => (path === '' ? name : `${path}.${name}`);
    return {
      ...(schema as object),
      fields: fields.map((field) => ({ ...field, type: withLocated(field.type, paths, pathOf(field.name)) })),
    };
  }
  return paths.has(path) && typeof type === 'string' ? withLocated(type, paths, path) : schema;
}

function encode(value: AvroFields[string]): Uint8Array {
  if (typeof value === 'number') return encodeLong(value);
  if (typeof value === 'string') return encodeBytes(Buffer.from(value));
  if (value.size === 0) return encodeLong(0);
  const pairs = Array.from(value, ([id, bound]) => [encodeLong(id), encodeBytes(bound)]);
  return Buffer.concat([encodeLong(value.size), ...pairs.flat(), encodeLong(0)]);
}

const encodeBytes = (bytes: Uint8Array): Uint8Array => Buffer.concat([encodeLong(bytes.length), bytes]);
