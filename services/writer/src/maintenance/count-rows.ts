// Counts the rows of a stored file that meet a condition, from the columns that the condition names.
import { currentSchema, FileProjection, type IcebergSchema, type PlannedFile } from '@signaldb/iceberg';
import { ParquetError } from '@signaldb/parquet';
import { Semaphore } from '@signaldb/runtime/async';
import { type FileToRead, openDataFile, rowsOfFiles, rowsWhere } from '../files/foreign-files.ts';
import { ScratchFiles } from '../files/scratch-files.ts';
import { fetchColumns } from '../keys/fetch-columns.ts';
import type { MaintainedTable } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';

/** SQL that reads columns without naming them. */
const unnamed = /\bcolumns\b|#\s*\d|unnamed_subquery/;

/** The table with at least the columns that a condition reads. */
function schemaFor(where: string, { state }: MaintainedTable): IcebergSchema {
  const schema = currentSchema(state.metadata);
  const text = where.toLowerCase();
  if (unnamed.test(text)) return schema;
  const fields = schema.fields.filter(({ name }) => text.includes(name.toLowerCase().replaceAll('"', '""')));
  return { ...schema, fields: fields.length > 0 ? fields : schema.fields.slice(0, 1) };
}

/**
 * How many rows of a file the condition is true for.
 * @param turns lets several calls fetch at the same time, while one uses the database's memory
 */
export async function countRowsOf(
  context: MaintenanceContext,
  table: MaintainedTable,
  { file }: Pick<PlannedFile, 'file'>,
  where: string,
  semaphore = new Semaphore(),
): Promise<number> {
  const { 'file-path': uri, 'file-format': format } = file;
  if (format !== 'PARQUET') throw new ParquetError(`${uri} is a file of the format ${format}, not Parquet`);
  const { metadata } = table.state;
  const schema = schemaFor(where, table);
  await using scratch = new ScratchFiles(context);
  const path = scratch.newPath();
  await fetchColumns(context.store, uri, path, schema.fields, context.stopping, new FileProjection(metadata, file));
  return await semaphore.run(async () => countIn(context, schema, await openDataFile(path, metadata, file), where));
}

/** Counts the matching rows of a local file. */
export async function countIn(
  context: MaintenanceContext,
  schema: IcebergSchema,
  file: FileToRead,
  where: string,
): Promise<number> {
  const found = rowsWhere(rowsOfFiles([file], schema), where, file, schema);
  await using connection = context.database.connect();
  const counted = await connection.query(`SELECT count(*) FROM (${found})`, { signal: context.stopping });
  const [count = 0] = (await counted.batches()).flatMap((batch) => [...batch].map((row) => Number(row.toArray()[0])));
  return count;
}
