import { type Catalog, currentSnapshot } from '@signaldb/iceberg';
import type { StoredTable } from '@signaldb/protocol/admin-actions';
import { retentionProperty, signalTableOf } from '@signaldb/tables';
import { limitsOf, parseRetentionRules } from '../retention-rules.ts';

/** The tables of all tenants, with the size of their current snapshots and the limits that maintenance applies. */
export async function* storedTables(catalog: Catalog, retention: string): AsyncIterable<StoredTable> {
  const rules = parseRetentionRules(retention);
  for (const tenant of await catalog.listNamespaces()) {
    for (const table of await catalog.listTables(tenant)) {
      try {
        const { metadata } = await catalog.loadTable(tenant, table);
        const snapshot = currentSnapshot(metadata);
        const total = (name: string) => {
          const text = snapshot ? snapshot.summary?.[name] : '0';
          return text === undefined ? null : Number(text);
        };
        const named = { tenant, name: table, isSignal: signalTableOf(table) !== undefined };
        yield {
          tenant,
          table,
          rows: total('total-records'),
          files: total('total-data-files'),
          bytes: total('total-files-size'),
          lastCommit: snapshot ? new Date(snapshot['timestamp-ms']).toISOString() : null,
          retention: limitsOf(rules, named, metadata.properties[retentionProperty]),
        };
      } catch (error) {
        const problem = (error as Error).message;
        yield { tenant, table, rows: null, files: null, bytes: null, lastCommit: null, retention: {}, problem };
      }
    }
  }
}
