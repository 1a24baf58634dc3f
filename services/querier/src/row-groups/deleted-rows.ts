import type { DuckPool } from '../duckdb/duck-pool.ts';
import type { FileAccess } from '../files/file-access.ts';
import { localDeletes } from '../files/local-deletes.ts';
import type { TableFile } from '../files/table-file.ts';
import { deletedRowsSql } from '../tables/current-rows.ts';

export interface DeletedRowsDeps {
  readonly access: FileAccess;
  readonly duck: Pick<DuckPool, 'rows'>;
}

/** The numbers of the deleted rows in a tenant's file, according to its delete files. In ascending order. */
export async function deletedRows(
  { access, duck }: DeletedRowsDeps,
  tenant: string,
  file: TableFile,
): Promise<Uint32Array> {
  const { deletes = [] } = file;
  if (deletes.length === 0) return new Uint32Array(0);
  const open = access.open(tenant, 'engine');
  try {
    const isByValue = deletes.some(({ equalColumns }) => equalColumns !== undefined);
    const sql = deletedRowsSql(file, await localDeletes(open, [file]), isByValue ? await open.local([file]) : []);
    const numbers = (await duck.rows(sql, {})).map((batch) => batch.getChildAt(0)!.toArray() as Uint32Array);
    const rows = new Uint32Array(numbers.reduce((sum, { length }) => sum + length, 0));
    let at = 0;
    for (const some of numbers) {
      rows.set(some, at);
      at += some.length;
    }
    return rows;
  } finally {
    open.close();
  }
}
