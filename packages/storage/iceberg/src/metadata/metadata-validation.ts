import { badRequest, invalid } from '../catalog-error.ts';
import {
  childFields,
  columnByName,
  fieldById,
  type IcebergSchema,
  type IcebergType,
  isList,
  isMap,
  isStruct,
  walkFields,
} from '../schema/schema.ts';
import { parseTransform, takesType } from '../schema/transforms.ts';
import type { PartitionSpec } from './partition-spec.ts';
import type { SortOrder } from './sort-order.ts';
import { describeClash, nameClash } from './unique-names.ts';

/**
 * Whether two lists of JSON values are equal, regardless of the order of keys. `texts` keeps their texts, for a caller
 * that compares the same lists again and again.
 */
export function sameFields(
  a: readonly unknown[],
  b: readonly unknown[],
  texts = new WeakMap<readonly unknown[], string>(),
): boolean {
  const textOf = (fields: readonly unknown[]): string => {
    const text = texts.get(fields) ?? canonical(fields);
    texts.set(fields, text);
    return text;
  };
  return a.length === b.length && textOf(a) === textOf(b);
}

const canonical = (value: unknown): string =>
  JSON.stringify(value, (_key, part) => {
    if (typeof part === 'bigint') return `${part}n`;
    return part !== null && typeof part === 'object' && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part;
  });

const primitive =
  /^(boolean|int|long|float|double|date|time|timestamp|timestamptz|string|uuid|binary|fixed\[\d+\]|decimal\(\d+,\s*\d+\))$/;
/**
 * Engines can't open a table with decimals of more than 38 digits or with more decimal places than digits, or with lengths
 * that aren't 32-bit integers.
 */
function isPrimitive(type: string): boolean {
  const [size = 1, scale = 0] = (type.match(/\d+/g) ?? []).map(Number);
  const isSized = type.startsWith('decimal') ? size >= 1 && size <= 38 && scale <= size : size <= 0x7fff_ffff;
  return isSized && primitive.test(type);
}

/** Types that format version 3 adds. */
const newerPrimitive = /^(timestamp_ns|timestamptz_ns|unknown|variant|(geometry|geography)(\(.*\))?)$/;

/**
 * The number of columns that a table can have, with all nested fields. Arrow Flight accepts no larger schemas. Signals'
 * tables stay below it with any setting.
 */
const fieldsMax = 16_384;

/**
 * Throws BadRequestException for a schema with a type or default values that the format version doesn't have, a duplicate
 * id, too many fields, full names that engines can't distinguish, or identifier fields that can't be such. A number of
 * fields, names that differ only in case, identifier fields and default values are accepted if one of the table's `known`
 * schemas already has them.
 */
export function checkSchema(schema: IcebergSchema, version: number, known: readonly IcebergSchema[] = []): void {
  const found: FoundFields = { ids: new Set(), nameCharacters: 0 };
  checkType({ ...schema, type: 'struct' }, '', version, found);
  const { size } = found.ids;
  if (size > fieldsMax && !known.some((other) => [...walkFields(other)].length >= size))
    throw badRequest(`Invalid schema: it has ${size} columns and nested fields, and a table can have ${fieldsMax}`);
  const clash = nameClash(schema, known);
  if (clash !== undefined) throw badRequest(`Invalid schema: ${describeClash(clash)}`);
  for (const id of schema['identifier-field-ids'] ?? []) {
    const problem = identifierProblem(schema, id);
    const isKnown = (other: IcebergSchema) =>
      other['identifier-field-ids']?.includes(id) && identifierProblem(other, id) !== undefined;
    if (problem && !known.some(isKnown))
      throw badRequest(`Invalid schema: field ${id} can't be an identifier field, because it ${problem}`);
  }
  const defaults = version < 3 ? fieldsWithDefault({ ...schema, type: 'struct' }) : [];
  if (defaults.length === 0) return;
  // PyIceberg gives columns default values in any version. A table with such a column can still be changed.
  const accepted = new Set(known.flatMap((other) => fieldsWithDefault(other).map(({ id }) => id)));
  const added = defaults.find(({ id }) => !accepted.has(id));
  if (added) throw badRequest(`Invalid initial default for ${added.at}: tables of format version ${version} have none`);
}

/** The ids and full names of the fields that have an initial default. */
function fieldsWithDefault(type: IcebergType, parent = ''): { readonly id: number; readonly at: string }[] {
  return childFields(type).flatMap((field) => {
    const at = `${parent}${field.name}`;
    const own = field['initial-default'] == null ? [] : [{ id: field.id, at }];
    return [...own, ...fieldsWithDefault(field.type, `${at}.`)];
  });
}

/** https://iceberg.apache.org/spec/#identifier-field-ids */
function identifierProblem(schema: IcebergSchema, id: number): string | undefined {
  const field = fieldById(schema, id);
  if (!field) return "doesn't exist";
  if (!field.required) return 'is optional';
  if (typeof field.type !== 'string') return 'is nested';
  if (field.type === 'float' || field.type === 'double') return `is of type ${field.type}`;
  return field.isRepeated ? 'lies inside a list or map' : undefined;
}

/** What was found in a schema so far. */
interface FoundFields {
  readonly ids: Set<number>;
  /** The length of all full names together. */
  nameCharacters: number;
}

/**
 * The full name of a field contains the names of all fields around it. Without a limit, a small schema could have names of
 * many gigabytes.
 */
const nameCharactersMax = 10_000_000;

function checkType(type: unknown, path: string, version: number, found: FoundFields): void {
  if (typeof type === 'string' && (isPrimitive(type) || (version >= 3 && newerPrimitive.test(type)))) return;
  const nested = type as IcebergType;
  const isKnown =
    (isStruct(nested) && Array.isArray(nested.fields)) ||
    (isList(nested) && 'element' in nested) ||
    (isMap(nested) && 'key' in nested && 'value' in nested);
  if (type === null || !isKnown) {
    throw badRequest(
      `Invalid schema: type ${JSON.stringify(type)} of ${path || 'the table'} isn't supported in format version ${version}`,
    );
  }
  for (const field of childFields(nested)) {
    if (typeof field?.name !== 'string')
      throw badRequest(`Invalid schema: a field of ${path || 'the table'} has no name`);
    const at = path === '' ? field.name : `${path}.${field.name}`;
    // No SQL statement can contain it, so nobody could read or change such a column.
    if (field.name.includes('\0')) throw badRequest(`Invalid schema: a name of a field has the character NUL`);
    if (!Number.isSafeInteger(field.id) || field.id < 0)
      throw badRequest(`Invalid schema: field ${at} has no valid id`);
    if (found.ids.has(field.id)) throw badRequest(`Invalid schema: multiple fields for id ${field.id}`);
    found.ids.add(field.id);
    found.nameCharacters += at.length;
    if (found.nameCharacters > nameCharactersMax)
      throw badRequest('Invalid schema: the fields are nested too deeply, or their names are too long');
    checkType(field.type, at, version, found);
  }
}

/** Throws ValidationException if a spec doesn't fit the schema. */
export function checkSpec(spec: PartitionSpec, schema: IcebergSchema): void {
  const names = new Set<string>();
  for (const field of spec.fields) {
    const source = fieldById(schema, field['source-id']);
    const { name: transform } = parseTransform(field.transform);
    if (!source && transform !== 'void') throw invalid(`Cannot find source column for partition field ${field.name}`);
    if (source && !(typeof source.type === 'string' && takesType(field.transform, source.type))) {
      const type = typeof source.type === 'string' ? source.type : source.type.type;
      throw invalid(`Invalid source type ${type} for transform ${field.transform} of partition field ${field.name}`);
    }
    if (source?.isRepeated) throw invalid(`Cannot partition by ${source.path.join('.')}: it lies inside a list or map`);
    if (names.has(field.name)) throw invalid(`Several partition fields have the name ${field.name}`);
    names.add(field.name);
    const column = columnByName(schema, field.name);
    if (column && !(transform === 'identity' && column.id === field['source-id'])) {
      throw invalid(`Cannot create partition field ${field.name}: a column has that name`);
    }
  }
}

/** Throws ValidationException if a sort order uses columns that the schema doesn't contain. */
export function checkSortOrder(order: SortOrder, schema: IcebergSchema): void {
  for (const field of order.fields) {
    if (!fieldById(schema, field['source-id']))
      throw invalid(`Cannot find source column for sort field ${field['source-id']}`);
  }
}
