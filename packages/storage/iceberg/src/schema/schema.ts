/**
 * `boolean`, `int`, `long`, `float`, `double`, `date`, `time`, `timestamp`, `timestamptz`, `string`, `uuid`, `binary`, `fixed[L]`, `decimal(P, S)`; in
 * format version 3 also `timestamp_ns`, `timestamptz_ns`, `unknown`, `variant`, `geometry(C)`, `geography(C, A)`.
 */
export type PrimitiveType = string;

/** Whether a type is a decimal in the form of the specification. */
export const isDecimal = (type: PrimitiveType): boolean => /^decimal\(\d+,\s*\d+\)$/.test(type);

export interface ListType {
  readonly type: 'list';
  readonly 'element-id': number;
  readonly element: IcebergType;
  readonly 'element-required': boolean;
}

export interface MapType {
  readonly type: 'map';
  readonly 'key-id': number;
  readonly key: IcebergType;
  readonly 'value-id': number;
  readonly value: IcebergType;
  readonly 'value-required': boolean;
}

export interface StructType {
  readonly type: 'struct';
  readonly fields: readonly NestedField[];
}

/** A type in the JSON form of the specification's Appendix C. */
export type IcebergType = PrimitiveType | ListType | MapType | StructType;

export interface NestedField {
  readonly id: number;
  readonly name: string;
  readonly required: boolean;
  readonly type: IcebergType;
  readonly doc?: string;
  /** In format version 3, the value in rows from before the field was added, as JSON. https://iceberg.apache.org/spec/#default-values */
  readonly 'initial-default'?: unknown;
}

/** A table schema: a struct with an id. https://iceberg.apache.org/spec/#schemas */
export interface IcebergSchema extends StructType {
  readonly 'schema-id': number;
  readonly 'identifier-field-ids'?: readonly number[];
}

/** A field anywhere in a schema, with the names that lead to it (`element`, `key` and `value` for lists and maps). */
export interface FieldAt {
  readonly id: number;
  readonly path: readonly string[];
  readonly type: IcebergType;
  readonly required: boolean;
  /** Whether it lies inside a list or map. */
  readonly isRepeated: boolean;
}

export const isStruct = (type: IcebergType): type is StructType => typeof type === 'object' && type?.type === 'struct';
export const isList = (type: IcebergType): type is ListType => typeof type === 'object' && type?.type === 'list';
export const isMap = (type: IcebergType): type is MapType => typeof type === 'object' && type?.type === 'map';

/** The children of a type. Primitive types have none. */
export function childFields(type: IcebergType): readonly NestedField[] {
  if (isStruct(type)) return type.fields;
  if (isList(type)) {
    return [{ id: type['element-id'], name: 'element', required: type['element-required'], type: type.element }];
  }
  if (isMap(type)) {
    return [
      { id: type['key-id'], name: 'key', required: true, type: type.key },
      { id: type['value-id'], name: 'value', required: type['value-required'], type: type.value },
    ];
  }
  return [];
}

/** All fields of a type, parents before their children. */
export function* walkFields(
  type: IcebergType,
  path: readonly string[] = [],
  isWithinRepeated = false,
): Generator<FieldAt> {
  const isRepeated = isWithinRepeated || !isStruct(type);
  for (const field of childFields(type)) {
    const at = [...path, field.name];
    yield { id: field.id, path: at, type: field.type, required: field.required, isRepeated };
    yield* walkFields(field.type, at, isRepeated);
  }
}

/** The fields of schemas by their ids, because specs and sort orders look for many of them. */
const fieldsOf = new WeakMap<StructType, ReadonlyMap<number, FieldAt>>();

export function fieldById(schema: StructType, id: number): FieldAt | undefined {
  const fields = fieldsOf.get(schema) ?? new Map([...walkFields(schema)].map((field) => [field.id, field]));
  fieldsOf.set(schema, fields);
  return fields.get(id);
}

/** The top-level column with this name. */
export function columnByName(schema: StructType, name: string): NestedField | undefined {
  return schema.fields.find((field) => field.name === name);
}

/** The highest field id in use, or 0 if there is none. */
export function highestFieldId(schema: StructType): number {
  let highest = 0;
  for (const { id } of walkFields(schema)) highest = Math.max(highest, id);
  return highest;
}

/**
 * The columns that together name a row. Empty if the schema names none, as after another engine's change, or if one of them is within a struct: the
 * others alone don't name a row.
 */
export function identifierFields(schema: IcebergSchema): NestedField[] {
  const ids = schema['identifier-field-ids'] ?? [];
  const columns = schema.fields.filter(({ id }) => ids.includes(id));
  return columns.length === new Set(ids).size ? columns : [];
}
