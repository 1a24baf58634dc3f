// Changes to a table's columns that need no change to its files, because files identify columns by field id.
import { type IcebergSchema, type NestedField, walkFields } from '../schema/schema.ts';
import { SchemaError } from '../schema/schema-error.ts';
import type { TableMetadata } from './table-metadata.ts';
import { describeClash, nameClash } from './unique-names.ts';

/** A column's place: behind another one, or, if that is null, before all others. */
export interface ColumnMove {
  readonly name: string;
  readonly after: string | null;
}

/** Columns by name, and by name in lower case. A request may name thousands of columns. */
const columnsOf = new WeakMap<readonly NestedField[], readonly ReadonlyMap<string, NestedField>[]>();

function columnsByName(fields: readonly NestedField[]): readonly ReadonlyMap<string, NestedField>[] {
  const known = columnsOf.get(fields);
  if (known) return known;
  // If several have the same name, the first one counts.
  const reversed = fields.toReversed();
  const maps = [(name: string) => name, (name: string) => name.toLowerCase()].map(
    (keyOf) => new Map(reversed.map((field) => [keyOf(field.name), field])),
  );
  columnsOf.set(fields, maps);
  return maps;
}

/** The column with this name, in whichever case, as in SQL. Throws SchemaError UNKNOWN_COLUMN. */
export function columnNamed({ fields }: Pick<IcebergSchema, 'fields'>, name: string): NestedField {
  const [exact, folded] = columnsByName(fields);
  const found = exact!.get(name) ?? folded!.get(name.toLowerCase());
  if (found) return found;
  const known = fields.map((field) => `"${field.name}"`).join(', ');
  throw new SchemaError('UNKNOWN_COLUMN', `there is no column "${name}"; the table has ${known.slice(0, 1000)}`);
}

/** The schema without some columns. Throws SchemaError for columns that the table needs. */
export function dropColumns(base: TableMetadata, schema: IcebergSchema, names: readonly string[]): IcebergSchema {
  const dropped = new Set(names.map((name) => columnNamed(schema, name)));
  for (const column of dropped) checkUnused(base, schema, column);
  const fields = schema.fields.filter((field) => !dropped.has(field));
  if (fields.length > 0) return { ...schema, fields };
  throw refused('a table needs a column: add another one first, or drop the table');
}

function checkUnused(base: TableMetadata, schema: IcebergSchema, column: NestedField): void {
  const { name } = column;
  const ids = new Set([...walkFields({ type: 'struct', fields: [column] })].map(({ id }) => id));
  if (schema['identifier-field-ids']?.some((id) => ids.has(id)))
    throw refused(`column "${name}" is part of the primary key and can't be dropped: copy the rows to a new table`);
  const uses = (fields: readonly { readonly 'source-id': number; readonly transform: string }[]) =>
    fields.some((field) => ids.has(field['source-id']) && field.transform !== 'void');
  for (const { 'spec-id': id, fields } of base['partition-specs']) {
    if (!uses(fields)) continue;
    if (id === base['default-spec-id'])
      throw refused(
        `the table is partitioned by column "${name}": change its partition spec before you drop the column`,
      );
    throw refused(
      `older files are partitioned by column "${name}", as the table was before: the column can be dropped when they have been written anew or removed`,
    );
  }
  if (base['sort-orders'].some((order) => uses(order.fields)))
    throw refused(
      `the table has a sort order with column "${name}": other engines couldn't open it without the column`,
    );
}

/** The schema with other names for columns. All names change at once, so two columns can exchange theirs. Throws SchemaError. */
export function renameColumns(schema: IcebergSchema, names: Readonly<Record<string, string>>): IcebergSchema {
  const renamed = new Map(Object.entries(names).map(([from, to]) => [columnNamed(schema, from), to]));
  const changed = {
    ...schema,
    fields: schema.fields.map((field) => ({ ...field, name: renamed.get(field) ?? field.name })),
  };
  const clash = nameClash(changed, [schema]);
  if (clash === undefined) return changed;
  const byName = Map.groupBy(changed.fields, ({ name }) => name.toLowerCase());
  for (const [{ id, name }, to] of renamed) {
    const other = byName.get(to.toLowerCase())?.find((field) => field.id !== id);
    if (other)
      throw new SchemaError(
        'DUPLICATE_NAME',
        `column "${name}" can't be renamed to "${to}": the table has a column "${other.name}" already`,
      );
  }
  throw new SchemaError('DUPLICATE_NAME', `the table would have ${describeClash(clash)}`);
}

/** The schema with columns that may be null. Throws SchemaError for columns of the primary key. */
export function makeNullable(schema: IcebergSchema, names: readonly string[]): IcebergSchema {
  const nullable = new Set(names.map((name) => columnNamed(schema, name)));
  for (const { id, name } of nullable)
    if (schema['identifier-field-ids']?.includes(id))
      throw refused(`column "${name}" is part of the primary key and can't be null`);
  const fields = schema.fields.map((field) => (nullable.has(field) ? { ...field, required: false } : field));
  return { ...schema, fields };
}

/** The schema with other comments for columns; null removes one. Throws SchemaError. */
export function commentColumns(
  schema: IcebergSchema,
  comments: Readonly<Record<string, string | null>>,
): IcebergSchema {
  const commented = new Map(Object.entries(comments).map(([name, comment]) => [columnNamed(schema, name), comment]));
  const fields = schema.fields.map((field) => {
    const comment = commented.get(field);
    if (comment === undefined) return field;
    const { doc: _, ...plain } = field;
    return comment === null ? plain : { ...plain, doc: comment };
  });
  return { ...schema, fields };
}

/** The schema with its columns in another order. Throws SchemaError. */
export function moveColumns(schema: IcebergSchema, moves: readonly ColumnMove[]): IcebergSchema {
  let { fields } = schema;
  for (const { name, after } of moves) {
    const moved = columnNamed(schema, name);
    const before = after === null ? undefined : columnNamed(schema, after);
    if (moved === before) throw refused(`column "${name}" can't come after itself`);
    const others = fields.filter((field) => field !== moved);
    fields = others.toSpliced(before ? others.indexOf(before) + 1 : 0, 0, moved);
  }
  return { ...schema, fields };
}

const refused = (message: string): SchemaError => new SchemaError('INCOMPATIBLE_CHANGE', message);
