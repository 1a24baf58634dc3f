import { fieldIdOf } from '@signaldb/iceberg';
import { type Field, type RecordBatch, Schema } from 'apache-arrow';

/** Batches in which columns with the same name have the same type, and all of their columns. */
export interface SchemaGroup {
  readonly schema: Schema;
  readonly batches: readonly RecordBatch[];
}

/**
 * Returns as few groups as possible: usually one. There are more if a column has several types, for which the table may
 * become wider.
 */
export function groupByTypes(batches: readonly RecordBatch[]): SchemaGroup[] {
  const groups: { fields: Map<string, Field>; batches: RecordBatch[] }[] = [];
  for (const batch of batches) {
    const { fields } = batch.schema;
    let group = groups.find((known) => fields.every((field) => fits(field, known.fields.get(field.name))));
    if (!group) {
      group = { fields: new Map(), batches: [] };
      groups.push(group);
    }
    for (const field of fields) if (!group.fields.has(field.name)) group.fields.set(field.name, field);
    group.batches.push(batch);
  }
  return groups.map((group) => ({ schema: new Schema([...group.fields.values()]), batches: group.batches }));
}

/**
 * Returns as few schemas as possible that together have all fields of the given ones. None has a column twice, under
 * its former and its new name.
 */
export function unionFields(schemas: readonly Schema[]): Schema[] {
  const unions: { readonly byName: Map<string, Field>; readonly names: Map<number | undefined, string> }[] = [];
  for (const { fields } of schemas) {
    let union = unions.find(({ byName, names }) =>
      fields.every(
        (field) => fits(field, byName.get(field.name)) && (names.get(fieldIdOf(field)) ?? field.name) === field.name,
      ),
    );
    if (!union) {
      union = { byName: new Map(), names: new Map() };
      unions.push(union);
    }
    for (const field of fields) {
      if (union.byName.has(field.name)) continue;
      union.byName.set(field.name, field);
      const id = fieldIdOf(field);
      if (id !== undefined) union.names.set(id, field.name);
    }
  }
  return unions.map(({ byName }) => new Schema([...byName.values()]));
}

/** If the table was changed in between, columns with the same name may be different ones. Their field ids show this. */
const fits = (field: Field, known: Field | undefined): boolean =>
  known === undefined ||
  known === field ||
  (known.nullable === field.nullable &&
    String(known.type) === String(field.type) &&
    fieldIdOf(known) === fieldIdOf(field));
