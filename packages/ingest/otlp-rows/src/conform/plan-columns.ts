import { Field, Schema } from 'apache-arrow';
import { fullNames, scopeOf } from '../attributes/attribute-name.ts';
import { sameType } from './same-type.ts';

export interface ColumnPlan {
  /** The table's schema, followed by the columns to add, all of which are nullable. */
  readonly schema: Schema;
  /** The attribute columns that don't get a column in the table. `conformBatch` moves them to the overflow. */
  readonly folded: readonly string[];
}

/**
 * Decides which columns of a batch a table gets: the existing ones, and new ones as long as there are at most
 * `attributeColumnsMax` attribute columns. An attribute is moved to the overflow if there is no room, if its column has
 * another type, or if one of its full names is already in use, regardless of case.
 */
export function planColumns(
  table: Schema,
  batch: Schema,
  { attributeColumnsMax }: { readonly attributeColumnsMax: number },
): ColumnPlan {
  const columns = new Map(table.fields.map((field) => [field.name, field]));
  const taken = new Set(takenNames(table));
  const added: Field[] = [];
  const folded: string[] = [];
  let room = attributeColumnsMax - table.fields.filter((field) => scopeOf(field.name, table)).length;
  for (const field of batch.fields) {
    const there = columns.get(field.name);
    const isAttribute = scopeOf(field.name, batch) !== undefined;
    const names = there ? [] : fullNames(field);
    if (there || names.some((name) => taken.has(name))) {
      if (isAttribute && !(there && sameType(there.type, field.type))) folded.push(field.name);
    } else if (isAttribute && room <= 0) folded.push(field.name);
    else {
      const column = new Field(field.name, field.type, true);
      columns.set(field.name, column);
      for (const name of names) taken.add(name);
      added.push(column);
      if (isAttribute) room--;
    }
  }
  return { schema: added.length === 0 ? table : new Schema([...table.fields, ...added], table.metadata), folded };
}

const namesOfTables = new WeakMap<Schema, readonly string[]>();

/** The full names in a table. They are cached, because every batch needs them. */
function takenNames(table: Schema): readonly string[] {
  let names = namesOfTables.get(table);
  if (names === undefined) {
    names = table.fields.flatMap(fullNames);
    namesOfTables.set(table, names);
  }
  return names;
}
