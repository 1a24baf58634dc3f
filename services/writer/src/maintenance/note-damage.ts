import { noteDamagedFiles } from '@signaldb/iceberg';
import { DamagedFileError } from '@signaldb/parquet';
import type { MaintainedTable } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';

/** If an error names a damaged file, this notes it for `signaldb status`. Never rejects. */
export async function noteDamage(
  { catalog, logger }: MaintenanceContext,
  table: MaintainedTable,
  error: unknown,
): Promise<void> {
  if (!(error instanceof DamagedFileError)) return;
  await noteDamagedFiles(catalog, table, [error.uri]).catch((err) =>
    logger.warn({ err }, 'a damaged file cannot be noted'),
  );
}
