import { fieldIdOf } from '@signaldb/iceberg';
import { type Field, Schema } from 'apache-arrow';

/** Batches in which columns with the same name have the same type, and all of their columns. */
export interface SchemaGroup<T> {
  readonly schema: Schema;
  readonly batches: readonly T[];
}

/**
 * Returns as few groups as possible: usually one. There are more if a column has several types, for which the table may
 * become wider. None has a column twice, under its former and its new name.
 */
export function groupByTypes<T extends { readonly schema: Schema }>(batches: readonly T[]): SchemaGroup<T>[] {
  const groups: { byName: Map<string, Field>; ids: Set<number | undefined>; batches: T[] }[] = [];
  for (const batch of batches) {
    const { fields } = batch.schema;
    let group = groups.find(({ byName, ids }) =>
      fields.every((field) => {
        const known = byName.get(field.name);
        return known ? fits(field, known) : !ids.has(fieldIdOf(field));
      }),
    );
    if (!group) {
      group = { byName: new Map(), ids: new Set(), batches: [] };
      groups.push(group);
    }
    for (const field of fields) {
      if (group.byName.has(field.name)) continue;
      group.byName.set(field.name, field);
      const id = fieldIdOf(field);
      if (id !== undefined) group.ids.add(id);
    }
    group.batches.push(batch);
  }
  return groups.map((group) => ({ schema: new Schema([...group.byName.values()]), batches: group.batches }));
}

/** Returns as few schemas as possible that together have all fields of the given ones. */
export const unionFields = (schemas: readonly Schema[]): Schema[] =>
  groupByTypes(schemas.map((schema) => ({ schema }))).map(({ schema }) => schema);

/** If the table was changed in between, columns with the same name may be different ones. Their field ids show this. */
const fits = (field: Field, known: Field): boolean =>
  known === field ||
  (known.nullable === field.nullable &&
    String(known.type) === String(field.type) &&
    fieldIdOf(known) === fieldIdOf(field));
