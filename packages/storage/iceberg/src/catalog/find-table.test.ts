import { describe, expect, it } from '@jest/globals';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { CatalogError } from '../catalog-error.ts';
import { createMemoryStore } from '../testing/memory-store.ts';
import type { Catalog } from './catalog.ts';
import { findTable } from './find-table.ts';

const schema = {
  type: 'struct' as const,
  'schema-id': 0,
  fields: [{ id: 1, name: 'n', required: false, type: 'long' }],
};

async function catalogWith(...names: string[]) {
  const catalog = createCatalog({ store: createMemoryStore(), pointers: createMemoryPointers() });
  await catalog.createNamespace('t');
  const uuids: string[] = [];
  for (const name of names) uuids.push((await catalog.createTable('t', { name, schema })).metadata['table-uuid']);
  return { catalog, uuids };
}

describe('a table is found by its UUID', () => {
  it('under the name that it has now', async () => {
    const { catalog, uuids } = await catalogWith('a', 'b', 'c');
    await catalog.renameTable({ namespace: 't', name: 'b' }, { namespace: 't', name: 'z' });
    expect(await findTable(catalog, 't', uuids[1]!)).toMatchObject({ name: 'z' });
  });

  it('not once it was dropped, nor where there is no namespace', async () => {
    const { catalog, uuids } = await catalogWith('a', 'b');
    await catalog.dropTable('t', 'b');
    await catalog.createTable('t', { name: 'b', schema });
    expect(await findTable(catalog, 't', uuids[1]!)).toBeUndefined();
    expect(await findTable(catalog, 'nobody', uuids[1]!)).toBeUndefined();
  });

  it('also when it is renamed while it is looked for', async () => {
    const { catalog, uuids } = await catalogWith('x', 'y');
    let renamed: Promise<void> | undefined;
    const moving: Catalog = {
      ...catalog,
      async loadTable(ns, name) {
        renamed ??= catalog.renameTable({ namespace: 't', name: 'y' }, { namespace: 't', name: 'a' });
        await renamed;
        return catalog.loadTable(ns, name);
      },
    };
    expect(await findTable(moving, 't', uuids[1]!)).toMatchObject({ name: 'a' });
  });

  it.each(['ServiceUnavailableException', 'NoSuchTableException'] as const)(
    'or it is unknown whether there is one: a table that is listed answers %s',
    async (code) => {
      const { catalog, uuids } = await catalogWith('a', 'b');
      const broken: Catalog = {
        ...catalog,
        loadTable: async (ns, name) => {
          if (name === 'b') throw new CatalogError(code, 'broken');
          return catalog.loadTable(ns, name);
        },
      };
      await expect(findTable(broken, 't', uuids[1]!)).rejects.toMatchObject({ code });
    },
  );
});
