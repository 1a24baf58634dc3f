import pMap from 'p-map';
import { currentSnapshot, type Properties } from '../metadata/table-metadata.ts';
import type { Catalog } from './catalog.ts';

/**
 * A table's size in the object store, according to its current snapshot. Some engines, such as DuckDB, leave a number out
 * of their snapshots. It is `null` from then on.
 */
export interface TableSummary {
  readonly tenant: string;
  readonly table: string;
  readonly rows: number | null;
  readonly files: number | null;
  readonly bytes: number | null;
  /** ISO 8601; `null` if nothing has been committed. */
  readonly lastCommit: string | null;
  /** Why the table's metadata can't be read. The numbers are then 0. */
  readonly problem?: string;
}

/** Tables whose metadata is read at the same time. */
const readsAtOnce = 8;

/** Summarises all tables of all tenants. A table whose metadata can't be read has no properties. */
export async function summarizeTables(catalog: Catalog): Promise<{ summary: TableSummary; properties?: Properties }[]> {
  const names: (readonly [tenant: string, table: string])[] = [];
  for (const tenant of await catalog.listNamespaces())
    for (const table of await catalog.listTables(tenant)) names.push([tenant, table]);
  return pMap(names, (name) => summaryOf(catalog, ...name), { concurrency: readsAtOnce });
}

async function summaryOf(catalog: Catalog, tenant: string, table: string) {
  try {
    const { metadata } = await catalog.loadTable(tenant, table);
    const snapshot = currentSnapshot(metadata);
    const total = (name: string) => {
      const text = snapshot ? snapshot.summary?.[name] : '0';
      return text === undefined ? null : Number(text);
    };
    const summary = {
      tenant,
      table,
      rows: total('total-records'),
      files: total('total-data-files'),
      bytes: total('total-files-size'),
      lastCommit: snapshot ? new Date(snapshot['timestamp-ms']).toISOString() : null,
    };
    return { summary, properties: metadata.properties };
  } catch (error) {
    const problem = (error as Error).message;
    return { summary: { tenant, table, rows: 0, files: 0, bytes: 0, lastCommit: null, problem } };
  }
}
