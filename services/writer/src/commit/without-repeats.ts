// Encodes the rows of a cut again, without those of writes that another writer has committed in the meantime.
import { openDatabase } from '@signaldb/duckdb';
import { currentSchema, icebergToArrowSchema } from '@signaldb/iceberg';
import type { Encoder } from '@signaldb/parquet';
import { versionFields } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';
import { footerOf } from '../files/file-reader.ts';
import { rowNumber, rowsOfFiles } from '../files/foreign-files.ts';
import type { Cut } from '../rows/cut.ts';
import { withFixedWidths } from '../rows/hot-rows.ts';
import type { Run } from '../rows/runs.ts';
import type { TableVersion } from '../table/table-state.ts';
import { encodedSource, type Source } from './sources.ts';

/**
 * The files for the rows of a cut that belong to none of the repeated runs. The table must have the cut's columns.
 * Throws unless exactly these rows could be read.
 */
export async function sourcesWithout(
  { layout, metadata }: TableVersion,
  encoder: Encoder,
  { files, stored }: Cut,
  repeated: ReadonlySet<Run>,
): Promise<Source[]> {
  const rowsKept = stored.runs.reduce((sum, run) => sum + (repeated.has(run) ? 0 : run.rows), 0);
  if (rowsKept === 0) return [];
  const isKept = stored.runs.map((run) => (repeated.has(run) ? '0' : '1').repeat(run.rows)).join('');
  const table = currentSchema(metadata);
  const schema = { ...table, fields: [...table.fields, ...versionFields] };
  const queries: string[] = [];
  for (const [i, { path }] of files.entries()) {
    const bits = Array.from(stored.sourceRows[i]!, (row) => isKept[row]).join('');
    const rows = rowsOfFiles([{ path, footer: await footerOf(path) }], schema, { withNumbers: true });
    queries.push(
      `SELECT * EXCLUDE (${rowNumber}) FROM (${rows}) WHERE get_bit('${bits}'::BIT, ${rowNumber}::INTEGER) = 1`,
    );
  }
  const types = new Map(icebergToArrowSchema(schema, { fieldIds: false }).fields.map((field) => [field.name, field]));
  const batches = (await runQueries(queries)).map((batch) => withFixedWidths(batch, types));
  const rowsRead = batches.reduce((sum, batch) => sum + batch.numRows, 0);
  if (rowsRead !== rowsKept) throw new Error(`read ${rowsRead} rows from the hot files instead of ${rowsKept}`);
  return (await layout.encode(encoder, batches)).parts.map(encodedSource);
}

async function runQueries(queries: readonly string[]): Promise<RecordBatch[]> {
  const database = openDatabase({ memoryLimit: '256MB', threads: 1 });
  try {
    const connection = database.connect();
    try {
      const batches: RecordBatch[] = [];
      for (const sql of queries) batches.push(...(await (await connection.query(sql)).batches()));
      return batches;
    } finally {
      await connection.close();
    }
  } finally {
    await database.close();
  }
}
