import { type Catalog, loadTable, summarizeTables } from '@signaldb/iceberg';
import type { StoredTable, TableRetention } from '@signaldb/protocol/admin-actions';
import { retainedSignalOf, retentionProperty, signalTables } from '@signaldb/tables';
import { agesOf, limitsOf, parseRetentionRules } from '../retention-rules.ts';

/** The tables of all tenants, with the size of their current snapshots and the limits that maintenance applies. */
export async function* storedTables(catalog: Catalog, retention: string): AsyncIterable<StoredTable> {
  const rules = parseRetentionRules(retention);
  for (const { summary, properties } of await summarizeTables(catalog)) {
    const { tenant, table: name } = summary;
    const named = { tenant, name, isSignal: retainedSignalOf(name, properties ?? {}) !== undefined };
    try {
      yield { ...summary, retention: properties ? limitsOf(rules, named, properties[retentionProperty]) : {} };
    } catch (error) {
      yield { ...summary, retention: {}, problem: (error as Error).message };
    }
  }
}

/** The limits of a tenant's tables of signals, including those that its first rows would create. */
export async function* signalRetention(
  catalog: Catalog,
  retention: string,
  tenant: string,
): AsyncIterable<TableRetention> {
  const rules = parseRetentionRules(retention);
  for (const { name } of signalTables) {
    const property = (await loadTable(catalog, tenant, name))?.properties[retentionProperty];
    const table = { tenant, name, isSignal: true };
    const { ageMsMax, bytesMax } = limitsOf(rules, table, property);
    const ages = agesOf(rules, table);
    // The table's property limits every age.
    const limited = (ageMs: number) => (ageMs < (ageMsMax ?? Infinity) ? ageMs : ageMsMax);
    const conditions = ages.rules
      .filter(({ onlyKeeps }) => !onlyKeeps)
      .map(({ where, ageMs }) => ({ condition: where, ageMsMax: limited(ageMs) }));
    const byRow = conditions.length > 0 && { defaultAgeMsMax: limited(ages.defaultMs), conditions };
    yield { table: name, ageMsMax, bytesMax, ...byRow };
  }
}
