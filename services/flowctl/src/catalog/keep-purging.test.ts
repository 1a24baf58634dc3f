import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { createMemoryStore } from '@signaldb/iceberg/testing/memory-store';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLogger } from '@signaldb/runtime';
import { keepPurging } from './keep-purging.ts';

it('deletes the files of a dropped table once the object store allows it', async () => {
  const options = { store: createMemoryStore(), pointers: createMemoryPointers() };
  const { store } = options;
  const catalog = createCatalog(options);
  const purging = keepPurging({ catalog, options, logger: createLogger({ level: 'silent' }), intervalMs: 1 });
  try {
    await catalog.createNamespace('shop');
    await catalog.createTable('shop', { name: 't', schema: { type: 'struct', 'schema-id': 0, fields: [] } });
    const { delete: deleteNow } = store;
    let refused = 0;
    store.delete = async () => {
      refused++;
      throw new Error('access denied');
    };
    await expect(catalog.dropTable('shop', 't', { purge: true })).rejects.toThrow('access denied');
    while (refused < 3) await pause(1);
    const left = () => [...store.objects.keys()].filter((key) => !key.startsWith('dropped/shop/uuid-'));
    expect(left()).not.toEqual([]);
    store.delete = deleteNow;
    while (left().length > 0) await pause(1);
  } finally {
    purging.close();
  }
});
