import { type Catalog, summarizeTables } from '@signaldb/iceberg';
import type { StoredTable } from '@signaldb/protocol/admin-actions';
import { retentionProperty, signalTableOf } from '@signaldb/tables';
import { limitsOf, parseRetentionRules } from '../retention-rules.ts';

/** The tables of all tenants, with the size of their current snapshots and the limits that maintenance applies. */
export async function* storedTables(catalog: Catalog, retention: string): AsyncIterable<StoredTable> {
  const rules = parseRetentionRules(retention);
  for (const { summary, properties } of await summarizeTables(catalog)) {
    const { tenant, table: name } = summary;
    const named = { tenant, name, isSignal: signalTableOf(name) !== undefined };
    try {
      yield { ...summary, retention: properties ? limitsOf(rules, named, properties[retentionProperty]) : {} };
    } catch (error) {
      yield { ...summary, retention: {}, problem: (error as Error).message };
    }
  }
}
