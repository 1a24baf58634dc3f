// Reads data files of other engines. Their columns may be in another order, have other physical types, or have no field
// ids.

import { quoteIdentifier, quoteLiteral, readParquet } from '@signaldb/duckdb';
import {
  currentSchema,
  droppedColumns,
  duckDbTypeOf,
  FileProjection,
  type IcebergSchema,
  type IcebergType,
  initialValue,
  type NestedField,
  type NewDataFile,
  projectNested,
  type SqlWords,
  type TableMetadata,
} from '@signaldb/iceberg';
import {
  type FileField,
  type FileMetaData,
  fileFields,
  fileNameOf,
  ParquetError,
  readFileFooter,
} from '@signaldb/parquet';
import { withVersionId } from '@signaldb/tables';

const sqlWords: SqlWords = { quoteIdentifier, quoteLiteral, cast: (value, to) => `${value}::${sqlType(to)}` };

/** A column that files may have: one of their table, or another one with a fixed id. */
export type StoredColumn = Pick<NestedField, 'id' | 'name' | 'type' | 'initial-default'>;

export interface FileToRead {
  readonly path: string;
  readonly footer: FileMetaData;
  /** Absent for delete files. Their columns without field ids are matched by name. */
  readonly projection?: FileProjection | undefined;
}

/** Reads the footer of a local copy of a data file. A file that no manifest lists yet must have field ids. */
export const openDataFile = async (path: string, metadata: TableMetadata, file?: NewDataFile): Promise<FileToRead> => ({
  path,
  footer: await readFileFooter(path),
  projection: file && new FileProjection(metadata, file),
});

/** A file has values that a new file with its rows might lack. */
export class NotRewritableError extends ParquetError {
  readonly uri: string;

  constructor(uri: string, reason: string) {
    super(`the file ${uri} can't be rewritten: ${reason}`);
    this.uri = uri;
  }
}

/** Call this before a file is replaced by the rows that are read from it. Throws NotRewritableError. */
export function expectRewritable({ footer, projection }: FileToRead): void {
  const reason = projection?.whyNotRewritable(fileFields(footer.schema).map(withVersionId));
  if (reason !== undefined) throw new NotRewritableError(projection!.uri, reason);
}

/** The columns that an equality delete file compares, as far as the table has or had them. */
export const comparedColumns = (metadata: TableMetadata, ids: readonly number[]): StoredColumn[] =>
  [...currentSchema(metadata).fields, ...droppedColumns(metadata)].filter(({ id }) => ids.includes(id));

/** For each of the wanted columns, the column of the file that has its values. */
export function storedColumns(
  { footer, projection }: Omit<FileToRead, 'path'>,
  wanted: readonly StoredColumn[],
): (FileField | undefined)[] {
  const stored = fileFields(footer.schema).map(withVersionId);
  const columns = new Map((projection?.withFieldIds(stored) ?? stored).map((one) => [one.id ?? one.name, one]));
  return wanted.map(({ id, name }) => columns.get(id) ?? columns.get(name));
}

/** SQL for columns of a file in the table's types. Undefined for those that it lacks, if they are null then. */
function valuesOf(file: FileToRead, wanted: readonly StoredColumn[]): (string | undefined)[] {
  return storedColumns(file, wanted).map((column, i) => {
    const field = file.projection?.withPartitionValues(wanted[i]!) ?? wanted[i]!;
    if (column === undefined) return field['initial-default'] == null ? undefined : initialValue(field, sqlWords);
    const name = quoteIdentifier(column.name);
    return projectNested(name, column, field.type, sqlWords) ?? sqlWords.cast(name, field.type);
  });
}

/** SQL for columns of a file in the table's types, whether it has them or not. */
export const expressionsOf = (file: FileToRead, wanted: readonly StoredColumn[]): string[] =>
  valuesOf(file, wanted).map((sql, i) => sql ?? sqlWords.cast('NULL', wanted[i]!.type));

/**
 * SQL for the rows of a file for which a condition is true. The condition can use all columns of the table.
 * @param rows SQL for the file's rows, see `rowsOfFiles`
 */
export function rowsWhere(rows: string, condition: string, file: FileToRead, { fields }: IcebergSchema): string {
  const values = valuesOf(file, fields);
  // See `rowsOfFiles` for the first column.
  const lacking = fields.filter((_, i) => values[i] === undefined).slice(values.some(Boolean) ? 0 : 1);
  const nulls = lacking.map(({ name, type }) => `, NULL::${sqlType(type)} AS ${quoteIdentifier(name)}`).join('');
  const names = lacking.map(({ name }) => quoteIdentifier(name)).join(', ');
  // The line break ends a comment at the end of the condition.
  return `SELECT *${names && ` EXCLUDE (${names})`} FROM (SELECT *${nulls} FROM (${rows})) WHERE (${condition}\n)`;
}

/** The column with a row's number in its file, from 0. It exists only if it is requested. */
export const rowNumber = '"signaldb row"';

/**
 * SQL for the rows of several files, with the table's names and types. Columns are left out if all files lack them and
 * they are null then. With `withNumbers`, the last column is {@link rowNumber}.
 */
export function rowsOfFiles(
  files: readonly FileToRead[],
  { fields }: IcebergSchema,
  { withNumbers = false } = {},
): string {
  const usual = fields.map(({ name }) => fileNameOf(name));
  // Two fields may have the same name in different files, such as `a.b` and `a_x2Eb`. DuckDB ignores the case.
  const alike = Map.groupBy(usual, (name) => name.toLowerCase());
  const isUsual = (sql: string, i: number) =>
    alike.get(usual[i]!.toLowerCase())!.length === 1 &&
    sql === sqlWords.cast(quoteIdentifier(usual[i]!), fields[i]!.type);
  const opened = files.map((file) => ({ ...file, values: valuesOf(file, fields) }));
  // One scan reads our own files, as long as the same names mean the same columns in them.
  const groups = Map.groupBy(opened, ({ path, footer, values }) => {
    if (!isOwnFile(footer)) return path;
    const read = new Set(storedColumns({ footer }, fields).map((column) => column?.name));
    return JSON.stringify([
      values.flatMap((sql, i) => (sql === undefined || isUsual(sql, i) ? [] : [[i, sql]])),
      fileFields(footer.schema).flatMap(({ name }) => (read.has(name) ? [] : [name])),
    ]);
  });
  const rowsOf = (group: typeof opened): string => {
    const columns = fields.flatMap(({ name }, i) => {
      const sql = group.find(({ values }) => values[i] !== undefined)?.values[i];
      return sql === undefined ? [] : [`${sql} AS ${quoteIdentifier(name)}`];
    });
    // Even if all columns of these files were dropped, their rows still exist.
    if (columns.length === 0) columns.push(`NULL::${sqlType(fields[0]!.type)} AS ${quoteIdentifier(fields[0]!.name)}`);
    if (withNumbers) columns.push(`file_row_number AS ${rowNumber}`);
    const paths = group.map(({ path }) => path);
    const options = `union_by_name = true${withNumbers ? ', file_row_number = true' : ''}`;
    return `SELECT ${columns.join(', ')} FROM ${readParquet(paths, options)}`;
  };
  return [...groups.values()].map(rowsOf).join(' UNION ALL BY NAME ');
}

/** Whether SignalDB has written a file of a table. */
export const isOwnFile = ({ created_by: createdBy, schema }: FileMetaData): boolean =>
  (createdBy?.startsWith('signaldb ') ?? false) && schema[1]?.field_id !== undefined;

/** DuckDB's name for a type. Throws ParquetError for a type of format version 3. */
export const sqlType = (type: IcebergType): string =>
  duckDbTypeOf(type, (newer) => {
    throw new ParquetError(`columns of type ${newer} are not written anew`);
  });
