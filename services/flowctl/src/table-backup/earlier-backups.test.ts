import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { type BackupSite, damage, keysIn, openBackupSite } from '../testing/backup-site.ts';
import { readBackups } from './backup-index.ts';

let site: BackupSite;
beforeEach(async () => {
  site = await openBackupSite();
});
afterEach(() => site.close());

// Each backup has a file of its own, named by its position. The last one runs with --keep.
it.each<[history: string, keep: number, backups: number, files: string]>([
  ['complete complete', 2, 2, '01'],
  ['complete complete complete', 2, 2, '12'],
  ['complete incomplete incomplete complete', 2, 4, '03'],
  ['incomplete complete complete', 2, 2, '12'],
  ['complete incomplete', 1, 2, '0'],
  ['complete killed complete', 1, 1, '2'],
  ['damaged complete', 1, 1, '1'],
  ['complete damaged complete', 2, 3, '012'],
])('%s, with --keep %i: %i backups stay, with the files %s', async (history, keep, backups, files) => {
  const { store, place } = site;
  const others = ['acme/notes.txt', 'acme/other-backup/signaldb-backup.json'];
  for (const key of others) await place.put(key, Buffer.from('mine'));
  const kinds = history.split(' ');
  for (const [i, kind] of kinds.entries()) {
    const uri = await site.addFile('acme', 'orders', String(i));
    if (kind === 'incomplete') await damage(store, store.keyOf(uri), 'lost');
    const before = await keysIn(place);
    const put: typeof place.put = (key, body) =>
      kind === 'killed' && key.endsWith('.json') ? Promise.reject(new Error('killed')) : place.put(key, body);
    await site.backup({ backup: { ...place, put }, keep: i === kinds.length - 1 ? keep : undefined }).catch(() => '');
    const added = (await keysIn(place, /avro$/)).filter((key) => !before.includes(key));
    if (kind === 'damaged') await damage(place, added[0]!, 'flipped');
    await site.removeFile('acme', 'orders', String(i));
  }
  expect((await readBackups(place)).indexes).toHaveLength(backups);
  expect((await keysIn(place, /parquet$/)).map((key) => key.split('/data/')[1]![0]).join('')).toBe(files);
  expect(await keysIn(place)).toEqual(expect.arrayContaining(others));
});
