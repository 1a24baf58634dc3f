import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { openListedTables } from '../../testing/listed-tables.ts';
import { findOrphans } from './orphans.ts';

const bytes = Buffer.from('x');

it('finds the old files that nothing refers to, and no others', async () => {
  await using tables = await openListedTables();
  const { store, catalog, clock } = tables;
  const table = await tables.create('logs');
  const folder = store.keyOf(table.location);
  const orphans = [`bundles/${randomUUID()}`, 'data/lost.parquet', 'data/lost.parquet.words', 'metadata/lost.avro'];
  const used = ['data/live.parquet.words', 'data/former.parquet.words', 'data/deletes.parquet', 'metadata/a.stats'];
  const foreign = ['data/notes.txt', 'exports/data/a.parquet', 'bundles/notes', 'metadata/version-hint.text'];
  for (const name of [...orphans, ...used, ...foreign]) await store.put(`${folder}/${name}`, bytes);
  await store.put(`${folder}2/data/neighbour.parquet`, bytes);
  await table.remove(await table.add([0], () => 'former.parquet'));
  await table.add([0], () => 'live.parquet');
  const deletes = { ...(await table.files())[0]!, 'file-path': `${table.location}/data/deletes.parquet` };
  await addDeleteFile(tables, ['default', 'logs'], { ...deletes, content: 'position-deletes' });
  const statistics = {
    'snapshot-id': (await table.load()).metadata['current-snapshot-id']!,
    'statistics-path': `${table.location}/metadata/a.stats`,
    'file-size-in-bytes': 1,
    'file-footer-size-in-bytes': 1,
    'blob-metadata': [],
  };
  await catalog.commitTable('default', 'logs', {
    requirements: [],
    updates: [{ action: 'set-statistics', statistics }],
  });

  const found = await table.maintain({}, async (context, maintained) => {
    await table.add([0], () => 'committed-meanwhile.parquet');
    clock.hour = 2;
    await store.put(`${folder}/data/young.parquet`, bytes);
    clock.hour = 73;
    return findOrphans(context, maintained);
  });
  expect(found.map(({ key }) => key.slice(folder.length + 1)).sort()).toEqual(orphans);
});

it.each<[string, Record<string, string>, string, number]>([
  ['beside another', {}, 'outer/own2', 1],
  ['that forbids deletions', { 'gc.enabled': 'false' }, 'other', 0],
  ['that contains another', {}, 'outer/own/data/inner', 0],
  ['within another', {}, 'outer', 0],
])('a table %s', async (_, properties, otherFolder, orphans) => {
  await using tables = await openListedTables();
  const table = await tables.create('own', properties, tables.store.uri('default/outer/own'));
  // The catalog rejects overlapping directories, so only the search sees them.
  const other = await (await tables.create('other')).load();
  const moved = { ...other, metadata: { ...other.metadata, location: tables.store.uri(`default/${otherFolder}`) } };
  await tables.store.put('default/outer/own/data/lost.parquet', bytes);
  tables.clock.hour = 73;
  const catalog = Object.create(tables.catalog, {
    listTables: { value: async () => ['own', 'other'] },
    loadTable: { value: async () => moved },
  });
  const found = await table.maintain({}, (context, maintained) => findOrphans({ ...context, catalog }, maintained));
  expect(found).toHaveLength(orphans);
});
