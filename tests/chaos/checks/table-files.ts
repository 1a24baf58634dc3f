import { join } from 'node:path';
import { openDatabase } from '@signaldb/duckdb';
import { createRestCatalogClient, currentSnapshot, planFiles } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import type { Cluster } from '../../system/cluster.ts';
import { type CheckedTable, whereSent } from './database.ts';

const namespace = 'default';

function catalogOf(cluster: Cluster) {
  const catalogs = [...cluster.processes.keys()].filter((name) => /^(signaldb|flowctl(-\d+)?)$/.test(name));
  const uris = catalogs.map((name) => `http://${cluster.addressOf(name)}:${cluster.portsOf(name).flowctlHttp}`);
  return createRestCatalogClient({ uri: uris.join() });
}

/** The number of rows in the current snapshot of a table. */
export async function committedRows(cluster: Cluster, { name }: CheckedTable): Promise<number> {
  const { metadata } = await catalogOf(cluster).loadTable(namespace, name);
  return Number(currentSnapshot(metadata)?.summary['total-records'] ?? 0);
}

/**
 * How often each id is in the files of an Iceberg table. Reads them as another engine would, without any of SignalDB's
 * processes except the catalog. Undefined if no folder has the files.
 */
export async function idsInFiles(cluster: Cluster, table: CheckedTable): Promise<Map<string, number> | undefined> {
  const folder = cluster.storeFolder;
  if (!folder) return undefined;
  const files = createLocalStore({ dir: folder });
  // The files are named by their location in the cluster, and are read from the local folder.
  const keyOf = (uri: string) =>
    uri.startsWith(cluster.store) ? uri.slice(cluster.store.length + 1) : files.keyOf(uri);
  const store = { ...files, keyOf };
  const { metadata } = await catalogOf(cluster).loadTable(namespace, table.name);
  const plan = await planFiles({ metadata, store });
  if (plan.unsupported.length > 0) throw new Error(`the table can't be read: ${plan.unsupported.join(', ')}`);
  const counts = new Map<string, number>();
  if (plan.files.length === 0) return counts;
  const paths = plan.files.map(({ file }) => `'${join(folder, keyOf(file['file-path'])).replaceAll("'", "''")}'`);
  const database = openDatabase({ threads: 1 });
  const connection = database.connect();
  try {
    const rows = `read_parquet([${paths.join(', ')}]) ${whereSent(table)}`;
    const sql = `SELECT ${table.idColumn} AS id, count(*) AS n FROM ${rows} GROUP BY 1`;
    for await (const batch of await connection.query(sql)) {
      const [ids, numbers] = [batch.getChild('id')!, batch.getChild('n')!];
      for (let i = 0; i < batch.numRows; i++) counts.set(ids.get(i), Number(numbers.get(i)));
    }
    return counts;
  } finally {
    await connection.close();
    await database.close();
    await store.close();
  }
}
