import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createManifestReader } from '@signaldb/iceberg';
import { createLogger } from '@signaldb/runtime';
import { withMemory, writerConfig } from '../config.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { allTables } from './all-tables.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
});
afterEach(() => harness.close());

it('lists the tables of the other tenants when one is deleted at the same time', async () => {
  const { catalog, store } = harness;
  const schema = { type: 'struct' as const, 'schema-id': 0, fields: [] };
  for (const tenant of ['a', 'b', 'c']) {
    await catalog.createNamespace(tenant);
    if (tenant !== 'b') await catalog.createTable(tenant, { name: 'own', schema });
  }
  const context = {
    catalog,
    store,
    reader: createManifestReader({ store }),
    config: withMemory(writerConfig.parse({})),
    logger: createLogger({ level: 'silent' }),
    stopping: new AbortController().signal,
  };
  const found: string[] = [];
  for await (const { tenant } of allTables(context)) {
    found.push(tenant);
    if (tenant === 'a') await catalog.dropNamespace('b');
  }
  expect(found).toEqual(['a', 'c']);
});
