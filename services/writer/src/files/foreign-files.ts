// Reads data files of other engines. Their columns may be in another order, have other physical types, or have no field
// ids.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import {
  type IcebergSchema,
  type IcebergType,
  isDecimal,
  isList,
  isMap,
  isStruct,
  type NestedField,
  projectNested,
} from '@signaldb/iceberg';
import { type FileField, type FileMetaData, fileFields, ParquetError } from '@signaldb/parquet';

/** SQL that converts a file's column to the table's type. */
function storedValue(column: FileField, type: IcebergType): string {
  const name = quoteIdentifier(column.name);
  const cast = (value: string, to: IcebergType): string => `${value}::${sqlType(to)}`;
  return projectNested(name, column, type, { quoteIdentifier, quoteLiteral, cast }) ?? cast(name, type);
}

/** A column that files may have: one of their table, or another one with a fixed id. */
export type StoredColumn = Pick<NestedField, 'id' | 'name' | 'type'>;

/** Finds the column in a file. Files without field ids are matched by name. */
export const storedColumn = (columns: readonly FileField[], { id, name }: StoredColumn): FileField | undefined =>
  columns.find((one) => one.id === id) ?? columns.find((one) => one.id === undefined && one.name === name);

/** SQL for columns of a file in the table's types. Columns that the file lacks are NULL. */
export function expressionsOf(footer: FileMetaData, wanted: readonly StoredColumn[]): string[] {
  const columns = fileFields(footer.schema);
  return wanted.map((one) => {
    const column = storedColumn(columns, one);
    return column ? storedValue(column, one.type) : `NULL::${sqlType(one.type)}`;
  });
}

/**
 * SQL for the rows of a file for which a condition is true. The condition can use all columns of the table. Those that
 * the file lacks are null.
 * @param rows SQL for the file's rows, see `rowsOfFiles`
 */
export function rowsWhere(rows: string, condition: string, footer: FileMetaData, { fields }: IcebergSchema): string {
  const columns = fileFields(footer.schema);
  const lacking = fields.filter(
    ({ id, name }) => !columns.some((one) => (one.id === undefined ? one.name === name : one.id === id)),
  );
  const nulls = lacking.map(({ name, type }) => `, NULL::${sqlType(type)} AS ${quoteIdentifier(name)}`).join('');
  const names = lacking.map(({ name }) => quoteIdentifier(name)).join(', ');
  // The line break ends a comment at the end of the condition.
  return `SELECT *${names && ` EXCLUDE (${names})`} FROM (SELECT *${nulls} FROM (${rows})) WHERE (${condition}\n)`;
}

/** The column with a row's number in its file, from 0. It exists only if it is requested. */
export const rowNumber = '"signaldb row"';

interface FileToRead {
  readonly path: string;
  readonly footer: FileMetaData;
}

/**
 * SQL for the rows of several files, with the columns that the table has and in its types. Field ids say which column is
 * which, because PyIceberg replaces dots in names and columns may have been renamed. Files without them go by names.
 * With `withNumbers`, the last column is {@link rowNumber}.
 */
export function rowsOfFiles(
  files: readonly FileToRead[],
  { fields }: IcebergSchema,
  { withNumbers = false } = {},
): string {
  const ids = new Map(fields.map((field) => [field.id, field]));
  const names = new Map(fields.map((field) => [field.name, field]));
  const opened = files.map(({ path, footer }) => ({
    path,
    columns: fileFields(footer.schema).map((column) => {
      const field = column.id === undefined ? names.get(column.name) : ids.get(column.id);
      return { name: column.name, field, sql: field && storedValue(column, field.type) };
    }),
  }));
  // Files in which the same names mean the same columns are read together.
  const groups = Map.groupBy(opened, ({ columns }) =>
    JSON.stringify(
      columns
        .flatMap(({ name, field, sql }) =>
          field?.name === name && sql === `${quoteIdentifier(name)}::${sqlType(field.type)}`
            ? []
            : [[name, field?.id, sql]],
        )
        .sort(),
    ),
  );
  const rowsOf = (group: typeof opened): string => {
    const present = new Map(group.flatMap(({ columns }) => columns.map((column) => [column.name, column])));
    const columns = [...present.values()].flatMap(({ field, sql }) =>
      field ? [`${sql} AS ${quoteIdentifier(field.name)}`] : [],
    );
    // Even if all columns of these files were dropped, their rows still exist.
    if (columns.length === 0) columns.push(`NULL::${sqlType(fields[0]!.type)} AS ${quoteIdentifier(fields[0]!.name)}`);
    if (withNumbers) columns.push(`file_row_number AS ${rowNumber}`);
    const paths = group.map(({ path }) => quoteLiteral(path)).join(', ');
    const options = `union_by_name = true${withNumbers ? ', file_row_number = true' : ''}`;
    return `SELECT ${columns.join(', ')} FROM read_parquet([${paths}], ${options})`;
  };
  return [...groups.values()].map(rowsOf).join(' UNION ALL BY NAME ');
}

const sqlTypes: Readonly<Record<string, string>> = {
  boolean: 'BOOLEAN',
  int: 'INTEGER',
  long: 'BIGINT',
  float: 'FLOAT',
  double: 'DOUBLE',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
  timestamptz: 'TIMESTAMPTZ',
  string: 'VARCHAR',
  binary: 'BLOB',
  uuid: 'UUID',
};

/** DuckDB's name for a type. Throws ParquetError if it doesn't have the type. */
export function sqlType(type: IcebergType): string {
  if (isStruct(type))
    return `STRUCT(${type.fields.map((field) => `${quoteIdentifier(field.name)} ${sqlType(field.type)}`).join(', ')})`;
  if (isList(type)) return `${sqlType(type.element)}[]`;
  if (isMap(type)) return `MAP(${sqlType(type.key)}, ${sqlType(type.value)})`;
  const known = sqlTypes[type] ?? (isDecimal(type) ? type : type.startsWith('fixed') ? 'BLOB' : undefined);
  if (known === undefined) throw new ParquetError(`columns of type ${type} are not written anew`);
  return known;
}
