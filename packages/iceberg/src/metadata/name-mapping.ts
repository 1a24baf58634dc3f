import { childFields, type IcebergSchema, type IcebergType, type NestedField } from '../schema/schema.ts';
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
export function nameMapping(type: IcebergType): MappedField[] {
  return childFields(type).map((field) => mapped(field, undefined));
}

/**
 * Updates a mapping for a changed schema. New fields are added, and names that older files may use are kept. If a name
 * now belongs to another field of the same level, it is removed from the old one.
 */
export function updateNameMapping(mapping: readonly MappedField[], type: IcebergType): MappedField[] {
  const fields = childFields(type);
  const owner = new Map(fields.map((field) => [field.name, field.id]));
  const updated = fields.map((field) =>
    mapped(
      field,
      mapping.find((old) => old['field-id'] === field.id),
      owner,
    ),
  );
  const present = new Set(fields.map((field) => field.id));
  const dropped = mapping.filter((old) => old['field-id'] === undefined || !present.has(old['field-id']));
  const free = dropped.map((old) => ({ ...old, names: old.names.filter((name) => !owner.has(name)) }));
  return [...updated, ...free.filter((old) => old.names.length > 0)];
}

/** The name mapping of a table that gets another schema. If the existing one is unreadable, a new one is created. */
export function changedNameMapping(base: TableMetadata, schema: IcebergSchema): MappedField[] {
  const own = nameMapping(currentSchema(base));
  const mapping = base.properties[nameMappingProperty];
  try {
    return updateNameMapping(mapping === undefined ? own : JSON.parse(mapping), schema);
  } catch {
    return updateNameMapping(own, schema);
  }
}

/** The id of the column that has this name, or had it before it was renamed or dropped. */
export function fieldIdNamed(metadata: TableMetadata, name: string): number | undefined {
  const schema = currentSchema(metadata);
  const found = schema.fields.find((field) => field.name === name);
  if (found) return found.id;
  return changedNameMapping(metadata, schema).find(({ names }) => names.includes(name))?.['field-id'];
}

function mapped(field: NestedField, old: MappedField | undefined, owner?: ReadonlyMap<string, number>): MappedField {
  const kept = (old?.names ?? []).filter((name) => name !== field.name && (owner?.get(name) ?? field.id) === field.id);
  const children = updateNameMapping(old?.fields ?? [], field.type);
  const names = [field.name, ...kept];
  return { 'field-id': field.id, names, ...(children.length > 0 ? { fields: children } : {}) };
}
