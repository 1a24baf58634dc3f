// A derived table follows the types of the rows that it gets. DuckDB says which type holds both the old and the new
// values. Iceberg widens few types in place, so for the others the column is replaced: see `replacedName`.
import { quoteIdentifier } from '@signaldb/duckdb/syntax';
import {
  type CommitRequest,
  changeSchema,
  currentSchema,
  evolveSchema,
  type NestedField,
  sameColumns,
  sqlTypesOf,
  storeColumns,
  type TableMetadata,
  userColumns,
} from '@signaldb/iceberg';
import { noRows } from '@signaldb/pipeline';
import { replacedName, retentionColumnProperty, successorIdOf } from '@signaldb/tables';
import { DataType, Field, Float64, List, Precision, Schema, Struct } from 'apache-arrow';
import { isQueryFault, type Queries } from './query.ts';

/** Marks a table that a pipeline has created. The types of other tables are their owners' choice. */
export const derivedProperty = 'signaldb.derived';

/** Whether a column is that of an attribute, whose type depends on the values that have arrived. */
export const isAttribute = (name: string): boolean => /^(span|log|metric|resource|scope)\./.test(name);

/** A column of a table, and the column of the rows for it, whose type differs. */
export interface Mismatch {
  readonly stored: Field;
  readonly given: Field;
}

export function mismatchesOf(metadata: TableMetadata, schema: Schema): Mismatch[] {
  const { shown } = userColumns(currentSchema(metadata), sqlTypesOf(metadata.properties));
  const columns = new Map(shown.fields.map((field) => [field.name.toLowerCase(), field]));
  return schema.fields.flatMap((given) => {
    const stored = columns.get(given.name.toLowerCase());
    return stored && String(stored.type) !== String(given.type) ? [{ stored, given }] : [];
  });
}

/**
 * The column with a type that holds the values of both. Undefined if there is no such type.
 * @param hasUncommitted whether values for the stored column are on their way, which a query doesn't find
 */
export async function commonColumn(
  queries: Queries,
  table: string,
  { stored, given }: Mismatch,
  { hasUncommitted = false } = {},
): Promise<Field | undefined> {
  const name = quoteIdentifier(stored.name);
  const inputs = { 'stored rows': noRows(new Schema([stored])), 'new rows': noRows(new Schema([given])) };
  try {
    // A column of which a source has seen no value yet is created as a string column.
    const isUnused =
      DataType.isUtf8(stored.type) &&
      !hasUncommitted &&
      (await queries.isEmpty(`SELECT ${name} FROM ${quoteIdentifier(table)} WHERE ${name} IS NOT NULL`));
    const sql = `${isUnused ? '' : 'FROM "stored rows" UNION ALL '}FROM "new rows"`;
    const [{ type, metadata }] = (await queries.all({ sql, inputs })).schema.fields as [Field];
    // For DuckDB, FLOAT holds all integers.
    const isSingle = DataType.isFloat(type) && type.precision === Precision.SINGLE;
    const common = DataType.isUtf8(stored.type) && !isUnused ? stored.type : withStrings(type, given.type);
    return new Field(stored.name, isSingle ? new Float64() : common, true, metadata);
  } catch (error) {
    if (!isQueryFault(error)) throw error;
    return undefined;
  }
}

/** For DuckDB, a struct or a list holds strings too, since it would parse them. */
function withStrings(common: DataType, given: DataType | undefined): DataType {
  if (!given || !common.children?.length) return common;
  if (DataType.isUtf8(given)) return given;
  const childOf = (child: Field, other: Field | undefined) =>
    child.clone({ type: withStrings(child.type, other?.type) });
  if (DataType.isList(common)) return new List(childOf(common.valueField, given.children?.[0]));
  if (!DataType.isStruct(common)) return common;
  const fields = new Map(given.children?.map((field) => [field.name, field]));
  return new Struct(common.children.map((child) => childOf(child, fields.get(child.name))));
}

/**
 * The commit that puts a column of another type in the place of one. Undefined if the table's key, partitions or
 * retention depend on that column, or if Iceberg lacks the type.
 */
export function replaceColumn(base: TableMetadata, column: Field): CommitRequest | undefined {
  const schema = currentSchema(base);
  const old = schema.fields.find(({ name }) => name === column.name);
  const stored = storeColumns(new Schema([column]));
  if (!old || isStructural(base, old) || Object.keys(stored.sqlTypes).length > 0) return undefined;
  const alone = { ...schema, fields: [], 'identifier-field-ids': [] };
  const wanted = new Schema([new Field(column.name, column.type, true)]);
  const { schema: added, lastColumnId } = evolveSchema(alone, wanted, base['last-column-id']);
  const [successor] = added.fields as [NestedField];
  const replace = (field: NestedField) => ({ ...field, name: replacedName(field, successor.id), required: false });
  const fields = schema.fields.map((field) =>
    field === old ? successor : successorIdOf(field.name) === old.id ? replace(field) : field,
  );
  const updates = changeSchema(base, { ...schema, fields: [...fields, replace(old)] }, lastColumnId);
  return { requirements: sameColumns(base), updates };
}

const isStructural = (base: TableMetadata, { id, name }: NestedField): boolean =>
  currentSchema(base)['identifier-field-ids']?.includes(id) === true ||
  base['partition-specs'].some(({ fields }) => fields.some((field) => field['source-id'] === id)) ||
  base.properties[retentionColumnProperty] === name;
