// Which row of a key is the newest: columns that files of primary-key tables have beside those of their table.
import { Schema } from 'apache-arrow';

const prefix = '_signaldb_';

/**
 * The names of these columns. A row is newer than another one of the same key if its `time`, `lsn` and `row`, compared in this order, are greater.
 * Rows without them were written by other engines, and are older than all others.
 */
export const versionColumns = {
  /** When the row was accepted (milliseconds since 1970), times 65,536, plus a number that stands for the write-ahead log. */
  time: `${prefix}time`,
  lsn: `${prefix}lsn`,
  /** The row's place in its batch. */
  row: `${prefix}row`,
  /** The row says that its key was deleted. */
  deleted: `${prefix}deleted`,
} as const;

/**
 * The columns as fields of an Iceberg schema. No table's schema has them, so other engines don't see them. Their ids are in
 * the range that Iceberg reserves for metadata columns, because ClickHouse refuses files with any other unknown id.
 */
export const versionFields = [
  { id: 2_147_483_451, name: versionColumns.time, required: false, type: 'long' },
  { id: 2_147_483_452, name: versionColumns.lsn, required: false, type: 'long' },
  { id: 2_147_483_453, name: versionColumns.row, required: false, type: 'int' },
  { id: 2_147_483_454, name: versionColumns.deleted, required: false, type: 'boolean' },
] as const;

/** The ids that these columns have in files of version 0.1, in the same order. */
export const formerVersionIds: readonly number[] = [2_147_400_001, 2_147_400_002, 2_147_400_003, 2_147_400_004];

/** A column of a file with the id that `versionFields` has for it, if it is one of these. */
export function withVersionId<T extends { readonly id: number | undefined }>(column: T): T {
  const field = versionFields[formerVersionIds.indexOf(column.id ?? 0)];
  return field ? { ...column, id: field.id } : column;
}

/** Whether a column is one of these. Users' tables can't have columns with such names. */
export const isVersionColumn = (name: string): boolean => name.startsWith(prefix);

/** The columns that a table has of a batch. */
export function withoutVersion(schema: Schema): Schema {
  const fields = schema.fields.filter(({ name }) => !isVersionColumn(name));
  return fields.length === schema.fields.length ? schema : new Schema(fields);
}
