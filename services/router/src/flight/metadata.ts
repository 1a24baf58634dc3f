import type { SqlMetadata } from '@signaldb/flight-sql';
import { catalogName as catalog } from './call-tenant.ts';
import { sourceOf, type TenantFlights } from './client-tickets.ts';
import { tables } from './querier-sql.ts';

/** The metadata that drivers see for one tenant: a schema in the only catalog. */
export function tenantMetadata(flights: TenantFlights): SqlMetadata {
  const { tenant } = flights;
  return {
    catalogs: async () => [catalog],
    schemas: async () => [{ catalog, schema: tenant }],
    async tables(_filter, context) {
      const found = await tables(sourceOf(flights, context), tenant, context.signal);
      return found.map(({ name, type, columns }) => ({ catalog, schema: tenant, table: name, type, columns }));
    },
    async primaryKeys(wanted, context) {
      const found = await tables(sourceOf(flights, context), tenant, context.signal);
      return found
        .filter(({ name }) => name === wanted.table)
        .flatMap(({ name, primaryKey }) =>
          primaryKey.map((column, i) => ({
            catalog,
            schema: tenant,
            table: name,
            column,
            sequence: i + 1,
            keyName: `${name}_pkey`,
          })),
        );
    },
  };
}
