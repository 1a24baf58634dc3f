import { childFields, fieldById, type IcebergSchema, type IcebergType, type NestedField } from '../schema/schema.ts';
import { currentSchema, type TableMetadata } from './table-metadata.ts';

/**
 * The names for each field id, with which files without field ids are read.
 * https://iceberg.apache.org/spec/#column-projection
 */
export interface MappedField {
  readonly 'field-id'?: number;
  readonly names: readonly string[];
  readonly fields?: readonly MappedField[];
}

export const nameMappingProperty = 'schema.name-mapping.default';

/** The mapping in which each field has only its own name. */
export const nameMapping = (type: IcebergType): MappedField[] => updateNameMapping([], type);

export interface MappingUpdate {
  /** Whether a field was added or renamed. The others get no name that their entry lacks. Default: all were. */
  readonly isNamedAnew?: (field: NestedField) => boolean;
  /** Whether the name of a field stays with the other entry that has it. Default: no name does. */
  readonly isKept?: (field: NestedField, holder: MappedField) => boolean;
}

/**
 * Updates a mapping for a changed schema. New fields are added, and names that older files may use are kept. If a name
 * now belongs to another field of the same level, it is removed from the old one.
 */
export function updateNameMapping(
  mapping: readonly MappedField[],
  type: IcebergType,
  update: MappingUpdate = {},
): MappedField[] {
  const { isNamedAnew = () => true, isKept = () => false } = update;
  const fields = childFields(type);
  const entries = new Map(mapping.map((entry) => [entry['field-id'], entry]));
  const holders = entriesByName(mapping);
  const getsName = (field: NestedField): boolean => {
    const holder = holders.get(field.name);
    if (holder) return holder['field-id'] === field.id || !isKept(field, holder);
    return !entries.has(field.id) || isNamedAnew(field);
  };
  const taken = new Set(fields.filter(getsName).map(({ name }) => name));
  const namesLeft = (entry: MappedField | undefined) => entry?.names.filter((name) => !taken.has(name)) ?? [];
  const updated = fields.map(({ id, name, type: inner }) => {
    const entry = entries.get(id);
    const children = updateNameMapping(entry?.fields ?? [], inner, update);
    const names = taken.has(name) ? [name, ...namesLeft(entry)] : namesLeft(entry);
    return { 'field-id': id, names, ...(children.length > 0 && { fields: children }) };
  });
  const present = new Set<number | undefined>(fields.map(({ id }) => id));
  const dropped = mapping.filter((entry) => !present.has(entry['field-id']));
  const remaining = dropped.map((entry) => ({ ...entry, names: namesLeft(entry) }));
  return [...updated, ...remaining.filter(({ names }) => names.length > 0)];
}

const namedEntries = new WeakMap<readonly MappedField[], ReadonlyMap<string, MappedField>>();

/** The entries of one level of a mapping, by each of their names. */
export function entriesByName(mapping: readonly MappedField[]): ReadonlyMap<string, MappedField> {
  const entries =
    namedEntries.get(mapping) ?? new Map(mapping.flatMap((entry) => entry.names.map((name) => [name, entry] as const)));
  namedEntries.set(mapping, entries);
  return entries;
}

/** The mapping in a table's properties. Undefined if there is none, or if it is invalid. */
export function storedNameMapping({ properties }: TableMetadata): MappedField[] | undefined {
  try {
    return parseEntries(JSON.parse(properties[nameMappingProperty] ?? ''));
  } catch {
    return undefined;
  }
}

function parseEntries(json: unknown): MappedField[] {
  return (json as readonly MappedField[]).map(({ 'field-id': id, names, fields }) => ({
    ...(typeof id === 'number' && { 'field-id': id }),
    names: (names ?? []).map(String),
    ...(fields?.length && { fields: parseEntries(fields) }),
  }));
}

/** A table's name mapping. Without a valid one, each field has the names that it had in the table's schemas. */
export function tableNameMapping(metadata: TableMetadata): MappedField[] {
  return (
    storedNameMapping(metadata) ??
    [...metadata.schemas, currentSchema(metadata)].reduce<MappedField[]>(
      (mapping, schema) => updateNameMapping(mapping, schema),
      [],
    )
  );
}

/**
 * The name mapping of a table that gets another schema. By default, only fields that were added or renamed take a name
 * from another entry.
 */
export function changedNameMapping(
  base: TableMetadata,
  schema: IcebergSchema,
  isKept?: MappingUpdate['isKept'],
): MappedField[] {
  const before = currentSchema(base);
  const isNamedAnew = ({ id, name }: NestedField) => fieldById(before, id)?.path.at(-1) !== name;
  return updateNameMapping(tableNameMapping(base), schema, {
    isNamedAnew,
    isKept: isKept ?? ((field) => !isNamedAnew(field)),
  });
}

/** The id of the column that has this name, or had it before it was renamed or dropped. */
export function fieldIdNamed(metadata: TableMetadata, name: string): number | undefined {
  const found = currentSchema(metadata).fields.find((field) => field.name === name);
  return found?.id ?? entriesByName(tableNameMapping(metadata)).get(name)?.['field-id'];
}
