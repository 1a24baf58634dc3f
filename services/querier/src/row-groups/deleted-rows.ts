import { disposable } from '@signaldb/runtime/async';
import { Table } from 'apache-arrow';
import type { OwnDatabase } from '../duckdb/own-database.ts';
import type { FileAccess } from '../files/file-access.ts';
import { localDeletes } from '../files/local-deletes.ts';
import type { TableFile } from '../files/table-file.ts';
import { deletedRowsSql } from '../tables/current-rows.ts';

export interface DeletedRowsDeps {
  readonly access: FileAccess;
  readonly duck: Pick<OwnDatabase, 'rows'>;
}

/** The numbers of the deleted rows in a tenant's file, according to its delete files. In ascending order. */
export async function deletedRows(
  { access, duck }: DeletedRowsDeps,
  tenant: string,
  file: TableFile,
): Promise<Uint32Array> {
  const { deletes = [] } = file;
  if (deletes.length === 0) return new Uint32Array(0);
  await using open = disposable(access.open(tenant, 'engine'));
  const isByValue = deletes.some(({ equalColumns }) => equalColumns !== undefined);
  const sql = deletedRowsSql(file, await localDeletes(open, [file]), isByValue ? await open.local([file]) : []);
  return new Table(await duck.rows(sql, {})).getChildAt(0)?.toArray() ?? new Uint32Array(0);
}
