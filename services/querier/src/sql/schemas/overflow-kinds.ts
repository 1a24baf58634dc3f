import { type Column, openRowGroups, pathOf, type RowGroup, uncached, type Values } from '@signaldb/columns';
import { childFields } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { type ByteReader, ParquetError, type SchemaElement } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import pMap from 'p-map';
import { projectFile } from '../../columns/project-file.ts';
import type { TableColumn } from '../../columns/table-columns.ts';
import { namingDamage } from '../../files/damaged-files.ts';
import { objectReader } from '../../files/extracts.ts';
import { isFileGone } from '../../files/fetch-file.ts';
import type { OpenFiles } from '../../files/file-access.ts';
import { fileId, type TableFile } from '../../files/table-file.ts';

/**
 * Bits for the kinds of values that an attribute has. An array of `doubles` may contain integers too. A `numeral` is a
 * string that begins like a number.
 */
export const ValueKind = {
  integer: 1,
  double: 2,
  integers: 4,
  doubles: 8,
  boolean: 16,
  string: 32,
  numeral: 64,
} as const;

/** The bits of {@link ValueKind} for each attribute, by the name of its column, such as `span.total`. */
export type AttributeKinds = ReadonlyMap<string, number>;

const bytesOf = (kinds: AttributeKinds): number => 256 + 128 * kinds.size;
const readsAtOnce = 16;
const overflowKey = /^(\w+)_overflow\0key$/;

/** The name of the overflow column that belongs to the column of an attribute. */
export const overflowColumnOf = (attribute: string): string => `${attribute.slice(0, attribute.indexOf('.'))}_overflow`;

/** The attributes whose values are wanted. */
export interface KindsRequest {
  /** All columns of the table. */
  readonly columns: readonly TableColumn[];
  readonly attributes: readonly Pick<TableColumn, 'name'>[];
  /** Whether damaged and missing files are left out. Only the queries that read their rows have to fail. */
  readonly skipsDamaged?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Finds the kinds of values in the overflow columns of a signal's files. Most files have no overflow according to their
 * manifest, and aren't opened. Of the others, only these columns are fetched, and only once, because files never change.
 */
export class OverflowKinds {
  readonly #store: ObjectStore;
  readonly #known = new Cache<AttributeKinds>({ name: 'sql-overflow-numbers', bytesMax: 32 << 20 });

  constructor(store: ObjectStore) {
    this.#store = store;
  }

  /** The kinds in all the files together, perhaps also of other attributes. @throws ObjectStoreError, ParquetError */
  async of(open: OpenFiles, files: readonly TableFile[], request: KindsRequest): Promise<AttributeKinds> {
    const { columns, skipsDamaged, signal } = request;
    const keyIds = keyIdsOf(request);
    const mayHaveValues = ({ projection }: TableFile): boolean => !keyIds.every((id) => projection?.hasOnlyNulls(id));
    const kindsIn = async (file: TableFile): Promise<AttributeKinds> => {
      const key = fileId(file.source) + (file.projection?.revision ?? '');
      try {
        return await this.#known.loadCancellable(key, () => this.#read(open, file, columns), bytesOf, signal);
      } catch (error) {
        const isDamaged = file.source.kind === 'object' && (error instanceof ParquetError || isFileGone(error));
        if (isDamaged && skipsDamaged) return new Map();
        throw error;
      }
    };
    const found = await pMap(files.filter(mayHaveValues), kindsIn, { concurrency: readsAtOnce });
    const all = new Map<string, number>();
    for (const kinds of found) for (const [name, bits] of kinds) all.set(name, (all.get(name) ?? 0) | bits);
    return all;
  }

  #read(open: OpenFiles, file: TableFile, columns: readonly TableColumn[]): Promise<AttributeKinds> {
    const rename: Rename = (schema) => projectFile(schema, columns, file.projection).schema;
    if (file.source.kind !== 'object') return open.read(file, (copy) => kindsOfFile(copy, rename));
    return namingDamage(file.source, kindsOfFile(objectReader(this.#store, file), rename));
  }
}

/** The field ids of the keys in the attributes' overflow columns. -1 for a column that the catalog doesn't have yet. */
function keyIdsOf({ columns, attributes }: KindsRequest): number[] {
  const names = new Set(attributes.map(({ name }) => overflowColumnOf(name)));
  return columns
    .filter(({ name }) => names.has(name))
    .map(({ field }) => {
      const entry = field && childFields(field.type)[0];
      return (entry && childFields(entry.type).find(({ name }) => name === 'key')?.id) ?? -1;
    });
}

type Rename = (schema: readonly SchemaElement[]) => readonly SchemaElement[];

async function kindsOfFile(file: ByteReader, rename: Rename): Promise<AttributeKinds> {
  const kinds = new Map<string, number>();
  for (const group of await openRowGroups(file, { ...uncached(), rename })) {
    for (const path of group.leaves.keys()) {
      const scope = overflowKey.exec(path)?.[1];
      if (scope !== undefined) await addScope(kinds, group, scope);
    }
  }
  return kinds;
}

async function addScope(kinds: Map<string, number>, group: RowGroup, scope: string): Promise<void> {
  const paths = ['key', 'value'].map((field) => pathOf(`${scope}_overflow`, field));
  const columns = await group.read(paths);
  const [keys, values] = paths.map((path) => columns.get(path));
  if (keys?.values.kind !== 'text' || values?.values.kind !== 'text') return;
  const texts = keys.values;
  for (const [code, bits] of kindsByKey(keys, values, values.values).entries()) {
    if (bits === 0) continue;
    const name = `${scope}.${texts.bytes.toString('utf8', texts.starts[code], texts.ends[code])}`;
    kinds.set(name, (kinds.get(name) ?? 0) | bits);
  }
}

type Texts = Extract<Values, { kind: 'text' }>;

/** The kinds of values for each code of the keys. */
function kindsByKey(keys: Column, values: Column, texts: Texts): Uint8Array {
  const ofValue = Uint8Array.from({ length: texts.count + 1 }, (_, code) => (code === 0 ? 0 : kindOf(texts, code)));
  if (!ofValue.some((bits) => bits !== 0)) return new Uint8Array(0);
  const ofKey = new Uint8Array(keys.values.count + 1);
  const [keyCodes, valueCodes] = [keys.codes, values.codes];
  for (let i = 0; i < keyCodes.length; i++) ofKey[keyCodes[i]!]! |= ofValue[valueCodes[i]!]!;
  return ofKey;
}

/** The kind of a value in OTLP's JSON. Its third character tells the type: `{"intValue":"5"}`. 0 if SQL can't show it. */
function kindOf({ bytes, starts, ends }: Texts, code: number): number {
  const letter = String.fromCharCode(bytes[starts[code]! + 2] ?? 0);
  if (letter === 'i') return ValueKind.integer;
  if (letter === 'd') return ValueKind.double;
  if (letter === 'b')
    return bytes.toString('latin1', starts[code]! + 2, starts[code]! + 6) === 'bool' ? ValueKind.boolean : 0;
  if (letter === 's') {
    const first = String.fromCharCode(bytes[starts[code]! + '{"stringValue":"'.length]!);
    return ValueKind.string | (/[-\d]/.test(first) ? ValueKind.numeral : 0);
  }
  if (letter !== 'a') return 0;
  const elements = bytes.toString('latin1', starts[code]! + '{"arrayValue"'.length, ends[code]);
  if (/"(?:string|bool|bytes|array|kvlist)Value"|\{\}/.test(elements)) return 0;
  if (elements.includes('"doubleValue"')) return ValueKind.doubles;
  return elements.includes('"intValue"') ? ValueKind.integers : 0;
}
