// Views that users create with SQL. Their queries are checked whenever a view is read, because any Iceberg client can
// create views.

import { type Catalog, currentVersion, sqlTypesProperty, storeColumns } from '@signaldb/iceberg';
import { type CreateViewRequest, schemaOfText } from '@signaldb/protocol';
import { invalid, orGrpcError, orInvalid } from './table-errors.ts';
import { alreadyTaken, findTaken } from './taken-names.ts';
import { creationKeyProperty, existingName, makeNamespace, newTableName } from './user-tables.ts';

/** The dialect of SignalDB's own SQL. */
const dialect = 'duckdb';

/** @throws GrpcError ALREADY_EXISTS if a table has this name, or if a view has it that isn't to be replaced */
export async function createView(catalog: Catalog, tenant: string, request: CreateViewRequest): Promise<void> {
  const name = newTableName(tenant, request.name);
  // The columns for other engines, and the SQL types that Iceberg lacks.
  const { schema, sqlTypes } = orInvalid(() => storeColumns(schemaOfText(request.schemaIpc)));
  const key = request.idempotencyKey;
  const version = {
    'version-id': 1,
    'schema-id': schema['schema-id'],
    'timestamp-ms': Date.now(),
    summary: {
      [sqlTypesProperty]: JSON.stringify(sqlTypes),
      ...(key !== undefined && { [creationKeyProperty]: key }),
    },
    representations: [{ type: 'sql' as const, sql: request.sql, dialect }],
    'default-namespace': [tenant],
  };
  await orGrpcError(async () => {
    await makeNamespace(catalog, tenant);
    const taken = await findTaken(catalog, tenant, name);
    if (taken?.kind === 'table') throw alreadyTaken(taken);
    if (taken === undefined) {
      await catalog.createView(tenant, { name, schema, 'view-version': version });
      return;
    }
    const { metadata } = await catalog.loadView(tenant, taken.name);
    const { summary, representations } = currentVersion(metadata);
    if (key !== undefined && summary[creationKeyProperty] === key) return; // an earlier attempt of this request has created it
    if (request.orReplace !== true) throw alreadyTaken(taken);
    const others = representations.map((one) => one.dialect).filter((one) => one.toLowerCase() !== dialect);
    if (others.length > 0)
      throw invalid(
        `the view ${taken.name} also has a query for other engines (${others.join(', ')}), which would stay as it is; drop the view first, or replace it with an Iceberg client`,
      );
    await catalog.commitView(tenant, taken.name, {
      requirements: [{ type: 'assert-view-uuid', uuid: metadata['view-uuid'] }],
      updates: [
        { action: 'add-schema', schema },
        { action: 'add-view-version', 'view-version': { ...version, 'schema-id': -1 } },
        { action: 'set-current-view-version', 'view-version-id': -1 },
      ],
    });
  });
}

/** @throws GrpcError NOT_FOUND */
export async function dropView(catalog: Catalog, tenant: string, name: string): Promise<void> {
  await orGrpcError(async () => catalog.dropView(tenant, existingName(tenant, name, await catalog.listViews(tenant))));
}
