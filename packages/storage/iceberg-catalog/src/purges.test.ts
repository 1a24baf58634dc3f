import { expect, it } from '@jest/globals';
import { createTestCatalog } from '@signaldb/iceberg/testing/fixtures';
import { continuePurges } from './purges.ts';
import { createCatalog } from './server-catalog.ts';

const schema = { type: 'struct', 'schema-id': 0, fields: [] } as const;

it('deletes nothing of a new table in the same directory if another process has finished the purge in the meantime', async () => {
  const { store, pointers, catalog } = await createTestCatalog();
  const location = store.uri('default/custom');
  await catalog.createTable('default', { name: 'old', schema, location });
  const [begun, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const formerStore = {
    ...store,
    async *list(prefix: string) {
      if (prefix === 'default/custom/') {
        begun.resolve();
        await allowed.promise;
      }
      yield* store.list(prefix);
    },
  };
  const former = createCatalog({ store: formerStore, pointers });
  const purge = former.dropTable('default', 'old', { purge: true });
  await begun.promise;
  await continuePurges(catalog, { store, pointers });
  const created = await catalog.createTable('default', { name: 'new', schema, location });
  allowed.resolve();
  await purge;
  expect(store.objects.has(store.keyOf(created['metadata-location']!))).toBe(true);
});

it('stops between two batches once the process no longer serves the catalog, and another one continues', async () => {
  const { store, pointers, catalog } = await createTestCatalog();
  const { metadata } = await catalog.createTable('default', { name: 't', schema });
  const folder = store.keyOf(metadata.location);
  for (let i = 0; i < 1200; i++) await store.put(`${folder}/data/${i}.parquet`, Buffer.from('rows'));
  const left = () => [...store.objects.keys()].filter((key) => key.startsWith(folder)).length;
  let isServing = true;
  const formerStore = {
    ...store,
    async delete(keys: readonly string[]) {
      await store.delete(keys);
      isServing = false;
    },
  };
  const failures: unknown[] = [];
  const former = createCatalog({
    store: formerStore,
    pointers,
    isServing: () => isServing,
    onPurgeFailure: (...failure) => void failures.push(failure),
  });
  await former.dropTable('default', 't', { purge: true });
  expect(left()).toBe(701);
  expect(failures).toEqual([]);
  await continuePurges(catalog, { store, pointers });
  expect(left()).toBe(0);
});
