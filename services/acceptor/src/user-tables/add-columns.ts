// New columns of a table, and wider types for existing ones.

import {
  evolveSchema,
  type IcebergSchema,
  type NestedField,
  sqlTypesOf,
  sqlTypesProperty,
  storeColumns,
  type TableMetadata,
  userColumns,
} from '@signaldb/iceberg';
import type { TableChanges } from '@signaldb/protocol';

import { DataType, Field, Schema } from 'apache-arrow';
import { invalid, orInvalid } from './table-errors.ts';
import { parseColumns } from './user-tables.ts';

/** The columns in the form in which they are stored. */
interface WantedColumns {
  readonly fields: readonly Field[];
  /** The SQL types of columns that are stored as another type, by name. */
  readonly sqlTypes: Readonly<Record<string, string>>;
}

/** Reads the columns in `schema_json` of a request. @throws GrpcError INVALID_ARGUMENT */
export function wantedColumns({
  schemaJson,
  schemaIpc,
}: Pick<TableChanges, 'schemaJson' | 'schemaIpc'>): WantedColumns {
  const json = schemaJson ?? (schemaIpc === undefined ? undefined : { schema_ipc: schemaIpc });
  if (json === undefined) return { fields: [], sqlTypes: {} };
  const added = parseColumns(json, 'schema_json');
  const { schema, sqlTypes } = orInvalid(() => storeColumns(added));
  const byName: Record<string, string> = {};
  for (const [id, type] of Object.entries(sqlTypes)) {
    const field = schema.fields.find((each) => each.id === Number(id));
    if (!field)
      throw invalid('a nested column of a type that Iceberg lacks can’t be added; create another table with it');
    byName[field.name] = type;
  }
  return { fields: userColumns(schema, {}).stored.fields, sqlTypes: byName };
}

/**
 * Adds new columns, which may be null, and gives existing ones a wider type. `properties` gets the types that only SQL
 * has.
 * @throws GrpcError INVALID_ARGUMENT, SchemaError
 */
export function addColumns(base: TableMetadata, schema: IcebergSchema, { fields, sqlTypes }: WantedColumns) {
  const known = sqlTypesOf(base.properties);
  const types: Record<string, string> = { ...known };
  const wanted = new Map<string, Field>();
  for (const field of fields) {
    const column = presentColumn(schema, field.name);
    const [before, after] = [column && known[column.id], sqlTypes[field.name]];
    if (column && before !== after) {
      if (!isWholeNumber(before, after, field.type))
        throw invalid(`the type of column "${field.name}" can't be changed`);
      delete types[column.id];
    }
    if (!column || before === undefined || before !== after) wanted.set(field.name, field);
  }
  const kept = userColumns(schema, {}).stored.fields.map((field) => {
    const type = wanted.get(field.name)?.type ?? field.type;
    wanted.delete(field.name);
    return new Field(field.name, type, field.nullable, field.metadata);
  });
  const added = [...wanted.values()].map(({ name, type, metadata }) => new Field(name, type, true, metadata));
  const evolved = evolveSchema(schema, new Schema([...kept, ...added]), base['last-column-id']);
  for (const { id, name } of evolved.schema.fields) if (wanted.has(name) && sqlTypes[name]) types[id] = sqlTypes[name];
  const isSame = JSON.stringify(types) === JSON.stringify(known);
  const properties: Record<string, string> = isSame ? {} : { [sqlTypesProperty]: JSON.stringify(types) };
  return { ...evolved, properties };
}

/** The table's column with this name. @throws GrpcError INVALID_ARGUMENT if the table has it in another case */
function presentColumn({ fields }: IcebergSchema, name: string): NestedField | undefined {
  const column = fields.find((field) => field.name.toLowerCase() === name.toLowerCase());
  if (!column || column.name === name) return column;
  throw invalid(`the columns "${column.name}" and "${name}" have the same name in SQL, which ignores case`);
}

/** The number of bits of SQL's small integers in their stored form. */
const storedBits: Readonly<Record<string, number>> = {
  TINYINT: 32,
  SMALLINT: 32,
  UTINYINT: 32,
  USMALLINT: 32,
  UINTEGER: 64,
};

/**
 * Whether a column of small integers becomes INTEGER or BIGINT. Other types that only SQL has are stored in another
 * form, so they can't become wider.
 */
const isWholeNumber = (before: string | undefined, after: string | undefined, type: DataType): boolean =>
  before !== undefined &&
  after === undefined &&
  DataType.isInt(type) &&
  type.bitWidth >= (storedBits[before] ?? Number.POSITIVE_INFINITY);
