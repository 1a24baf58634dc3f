// Encodes the rows of a cut again, without those of writes that another writer has committed in the meantime.
import { currentSchema } from '@signaldb/iceberg';
import type { Encoder } from '@signaldb/parquet';
import { readFileFooter } from '@signaldb/parquet';
import { versionFields } from '@signaldb/tables';
import { rowNumber, rowsOfFiles } from '../files/foreign-files.ts';
import type { Cut } from '../rows/cut.ts';
import { arrowFieldsOf, queryRows } from '../rows/hot-rows.ts';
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
    const rows = rowsOfFiles([{ path, footer: await readFileFooter(path) }], schema, { withNumbers: true });
    queries.push(
      `SELECT * EXCLUDE (${rowNumber}) FROM (${rows}) WHERE get_bit('${bits}'::BIT, ${rowNumber}::INTEGER) = 1`,
    );
  }
  const batches = await queryRows(queries, arrowFieldsOf(schema));
  const rowsRead = batches.reduce((sum, batch) => sum + batch.numRows, 0);
  if (rowsRead !== rowsKept) throw new Error(`read ${rowsRead} rows from the hot files instead of ${rowsKept}`);
  return (await layout.encode(encoder, batches)).parts.map(encodedSource);
}
