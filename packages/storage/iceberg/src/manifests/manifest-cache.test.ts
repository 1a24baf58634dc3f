import { expect, it } from '@jest/globals';
import { appendFiles } from '../commit/append-files.ts';
import { expireSnapshots } from '../commit/expire-snapshots.ts';
import { removeFiles } from '../commit/remove-files.ts';
import { planFiles } from '../scan/plan-files.ts';
import { createTestTable, dataFile } from '../testing/fixtures.ts';
import { listedFiles } from './listed-files.ts';
import { createManifestReader } from './manifest-cache.ts';

it('forgets the manifests and lists of expired snapshots, and keeps those that are in use', async () => {
  const test = await createTestTable();
  const table = { ...test, ns: 'default', table: 'traces' };
  const [forgotten, deleted] = [new Set<string>(), new Set<string>()];
  const reader = createManifestReader({
    store: test.store,
    onExpired: (uris) => uris.map((uri) => forgotten.add(uri)),
  });
  async function query() {
    const { metadata } = await test.catalog.loadTable('default', 'traces');
    for (const manifest of await reader.list(metadata.snapshots.at(-1)!, metadata))
      await listedFiles(reader, manifest, metadata);
    return (await planFiles({ metadata, store: test.store, reader })).files.map(({ file }) => file);
  }
  await appendFiles({ ...table, files: [dataFile('stays')] });
  const sizes: number[] = [];
  for (let round = 0; round < 6; round++) {
    await appendFiles({ ...table, files: [dataFile(`goes-${round}`)] });
    await removeFiles({ ...table, remove: (await query()).filter((file) => file['file-path'].includes('goes')) });
    await query();
    const { filesToDelete } = await expireSnapshots({ ...table, olderThanMs: Number.MAX_SAFE_INTEGER });
    for (const uri of filesToDelete) deleted.add(uri);
    const { fetches } = reader;
    await query();
    expect(reader.fetches).toBe(fetches);
    sizes.push(reader.memory.bytes());
  }
  expect(new Set(sizes).size).toBe(1);
  expect([forgotten.size > 12, [...forgotten].filter((uri) => !deleted.has(uri))]).toEqual([true, []]);
});
