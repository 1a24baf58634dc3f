import { quoteIdentifier, quoteLiteral, readParquet } from '@signaldb/duckdb';
import { initialValue, projectNested } from '@signaldb/iceberg';
import { isVersionColumn } from '@signaldb/tables';
import { sqlWords } from '../columns/iceberg-type.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile } from '../files/file-access.ts';
import type { FileColumn } from '../files/file-info.ts';

/** Files that contain the requested columns in the same way, so that one scan can read all of them. */
export interface FileGroup {
  readonly files: readonly LocalFile[];
  /** For each column of the table, the column of these files. Absent if they don't have it, or only nulls in it. */
  readonly columns: ReadonlyMap<string, FoundColumn>;
  /** For columns that the files lack but that aren't null: SQL for the value in each of the files. */
  readonly constants: ReadonlyMap<string, readonly string[]>;
}

interface FoundColumn extends FileColumn {
  /** SQL that converts its value, if nested fields have other names in the table. */
  readonly projected?: string | undefined;
}

/**
 * All columns of a table: first those of its schema, then those that only files have. The latter belong to rows that
 * aren't committed yet. Their commit will add them to the schema.
 */
export function allColumns(columns: readonly TableColumn[], files: readonly LocalFile[]): TableColumn[] {
  const known = new Map(columns.map((column) => [column.name, column]));
  for (const { file, info } of files) {
    if (file.source.kind === 'object') continue;
    for (const { name, type, fieldId } of info.columns.values()) {
      // A column with an id is in the schema, perhaps under another name, or it was dropped from the table.
      if (fieldId === undefined && !known.has(name) && !isVersionColumn(name))
        known.set(name, { name, type, fieldId: undefined });
    }
  }
  return [...known.values()];
}

/** Groups files that have the same columns. The groups are in the order of their first files. */
function groupFiles(files: readonly LocalFile[], columns: readonly TableColumn[]): FileGroup[] {
  const read = files.map((file) => ({ file, ...columnsIn(file, columns) }));
  const shapes = read.map(({ file, found, constants }) =>
    JSON.stringify([
      [...found].map(([name, { name: own, type, isDoubtful, projected }]) => [name, own, type, isDoubtful, projected]),
      // Files of all partitions are read together if the scan can tell which file a row is from.
      constants.size > 0 && hidesOwnColumns(file) ? [...constants] : [...constants.keys()],
      file.wanted && file.path,
    ]),
  );
  let run = 0;
  const groups = Map.groupBy(read, ({ file: { file } }, i) => {
    if (file.keepsPlace && shapes[i] !== shapes[i - 1]) run++;
    return `${run} ${shapes[i]}`;
  });
  return [...groups.values()].map((group) => ({
    files: group.map(({ file }) => file),
    columns: group[0]!.found,
    constants: new Map(
      [...group[0]!.constants.keys()].map((name) => [name, group.map(({ constants }) => constants.get(name)!)]),
    ),
  }));
}

/** The columns of the table that a file has, and SQL for the values of those that it lacks, unless they are null. */
function columnsIn({ file: { projection }, info }: LocalFile, columns: readonly TableColumn[]) {
  const stored = [...info.columns.values()].map(({ field }) => field);
  const byId = new Map((projection?.withFieldIds(stored) ?? stored).map((field) => [field.id, field]));
  const found = new Map<string, FoundColumn>();
  const constants = new Map<string, string>();
  for (const { name, fieldId, field: defined } of columns) {
    const own =
      (fieldId === undefined ? undefined : byId.get(fieldId)) ??
      (projection ? undefined : nameOnly(info.columns.get(name))?.field);
    const column = own && info.columns.get(own.name)!;
    if (column?.isEmpty) continue;
    const field = defined && (projection?.withPartitionValues(defined) ?? defined);
    if (own && column) {
      const projected =
        field && own.children.length > 0 && projectNested(quoteIdentifier(own.name), own, field.type, sqlWords);
      found.set(name, projected ? { ...column, projected } : column);
    } else if (field?.['initial-default'] != null) constants.set(name, initialValue(field, sqlWords));
  }
  return { found, constants };
}

/** Those of some columns that may have a value in any of the files. */
export const columnsWithValues = (files: readonly LocalFile[], columns: readonly TableColumn[]): TableColumn[] =>
  columns.filter((column) =>
    files.some((file) => {
      const { found, constants } = columnsIn(file, [column]);
      return constants.size > 0 || found.get(column.name)?.hasNoValues === false;
    }),
  );

/** Uncommitted files and delete files without field ids are matched by column name. */
function nameOnly(column: FileColumn | undefined): FileColumn | undefined {
  return column?.fieldId === undefined ? column : undefined;
}

/** SQL for a scan of a group's files, for use after FROM. */
function scanOf({ files }: FileGroup, options: readonly string[]): string {
  const paths = files.map(({ path }) => path);
  return readParquet(paths, ...options);
}

/**
 * SQL for a column of a group. If the files don't have it, this is the value of their partition, its default or NULL. If they have it with another
 * type, it is cast. The cast succeeds for all values of committed files, because types can only be widened. A value of
 * a hot file for which it fails will be stored in another place when it is committed. As text, an array is JSON.
 */
export function columnOf(group: FileGroup, { name, type, unreadable }: TableColumn): string {
  const column = group.columns.get(name);
  if (column === undefined) return `(${constantOf(group.constants.get(name)) ?? 'NULL'})::${type}`;
  if (unreadable !== undefined) return `error(${quoteLiteral(unreadable)})::${type}`;
  if (column.projected) return column.projected;
  const quoted = column.isDoubtful ? unpruned(column) : quoteIdentifier(column.name);
  if (column.type === type) return quoted;
  return `TRY_CAST(${type === 'VARCHAR' && column.type.endsWith('[]') ? `to_json(${quoted})` : quoted} AS ${type})`;
}

/** SQL for the value that belongs to a row's file. */
function constantOf(values: readonly string[] = []): string | undefined {
  return new Set(values).size > 1 ? `[${values.join(', ')}][file_index::BIGINT + 1]` : values[0];
}

/** SQL for a column's values that prevents DuckDB from skipping rows, because the file's statistics may be wrong. */
const unpruned = ({ name }: FileColumn): string => `list_transform([${quoteIdentifier(name)}], lambda value: value)[1]`;

/**
 * Columns that identify a row: the number of its file (see {@link numberedFiles}), and its number in the file, from 0.
 */
export const placeColumns = { file: '"signaldb file"', row: '"signaldb row"' } as const;

/**
 * The files in the order of their numbers, which start at 0. {@link readSql} uses the same numbers for the same
 * columns.
 */
export const numberedFiles = (files: readonly LocalFile[], columns: readonly TableColumn[]): LocalFile[] =>
  groupFiles(files, columns).flatMap((group) => group.files);

/**
 * SQL that reads columns of files as one table, with the table's column names. With `withPlaces`, the {@link
 * placeColumns} are added at the end. `where` is a condition on the columns of the files themselves.
 */
export function readSql(
  files: readonly LocalFile[],
  columns: readonly TableColumn[],
  { withPlaces = false, where }: { readonly withPlaces?: boolean; readonly where?: string } = {},
): string {
  const list = (expressions: readonly string[]): string =>
    columns.map(({ name }, i) => `${expressions[i]} AS ${quoteIdentifier(name)}`).join(', ');
  const groups = groupFiles(files, columns);
  if (groups.length === 0) return `SELECT ${list(columns.map(({ type }) => `NULL::${type}`))} WHERE false`;
  let first = 0;
  return groups
    .map((group) => {
      const { places, options } = withPlaces ? placesIn(group, first) : { places: '', options: [] };
      first += group.files.length;
      const conditions = [...(where === undefined ? [] : [where]), ...wantedRows(group).map((sql) => `(${sql})`)];
      const condition = conditions.length === 0 ? '' : ` WHERE ${conditions.join(' AND ')}`;
      return `SELECT ${list(columns.map((column) => columnOf(group, column)))}${places} FROM ${scanOf(group, options)}${condition}`;
    })
    .join(' UNION ALL ');
}

/** A condition by which DuckDB skips row groups and pages. A file with wanted rows is alone in its group. */
function wantedRows({ files: [file] }: FileGroup): string[] {
  if (!file?.wanted || hidesOwnColumns(file)) return [];
  return [file.wanted.map(({ from, to }) => `file_row_number BETWEEN ${from} AND ${to - 1}`).join(' OR ')];
}

/** Columns that DuckDB adds to each scan. If a file has a column with the same name, it hides them. */
const ownColumns = ['file_index', 'file_row_number'];

const hidesOwnColumns = ({ info }: LocalFile): boolean =>
  [...info.columns.keys()].some((name) => ownColumns.includes(name.toLowerCase()));

/** SQL for the place columns of a group, and options for its scan. `first` is the number of the group's first file. */
function placesIn({ files }: FileGroup, first: number): { readonly places: string; readonly options: string[] } {
  const isHidden = files.some(hidesOwnColumns);
  const row = `file_row_number AS ${placeColumns.row}`;
  if (!isHidden) return { places: `, (${first} + file_index)::INTEGER AS ${placeColumns.file}, ${row}`, options: [] };
  // This takes longer. DuckDB refuses the option for files that have a column called file_row_number.
  const paths = files.map(({ path }) => quoteLiteral(path)).join(', ');
  const number = `${first - 1} + list_position([${paths}], ${placeColumns.file})`;
  return {
    places: `, (${number})::INTEGER AS ${placeColumns.file}, ${row}`,
    options: ["filename = 'signaldb file'", 'file_row_number = true'],
  };
}
