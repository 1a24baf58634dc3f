import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { damagedFilesOf, planFiles } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { holdOf } from '@signaldb/tables';
import { guardSignals } from '../catalog/guard-signals.ts';
import { type BackupSite, damage, faults, keysIn, openBackupSite } from '../testing/backup-site.ts';
import { Progress } from './progress.ts';

let site: BackupSite;
beforeEach(async () => {
  site = await openBackupSite();
});
afterEach(() => site.close());

const propertiesOf = async (tenant: string) => (await site.catalog.loadTable(tenant, 'orders')).metadata.properties;
const noted = async () => damagedFilesOf(await propertiesOf('acme'));

it.each([...faults.map((fault) => [/parquet$/, fault] as const), [/\/(?!snap)[^/]*avro$/, 'flipped'] as const])(
  'a file %s that is %s is found and repaired, and newer rows stay',
  async (pattern, fault) => {
    await site.addFile('acme', 'orders', 'a');
    const [key] = await keysIn(site.store, pattern);
    await site.backup();
    await site.addFile('acme', 'orders', 'b');
    await damage(site.store, key!, fault);
    await expect(site.verify()).rejects.toThrow(/acme.orders.*--repair/);
    expect(await noted()).toEqual([site.store.uri(key!)]);
    await site.backup({ keep: 1 }).catch(() => '');
    expect(await site.repair()).toContain(`repaired ${site.store.uri(key!)}`);
    expect([await site.files('acme', 'orders'), await noted()]).toEqual([['a', 'b'], []]);
  },
);

it.each([/parquet$/, /avro$/, /metadata.json$/])(
  'a flipped bit in the copy %s fails a restore, until the next backup',
  async (pattern) => {
    await site.addFile('acme', 'orders', 'a');
    await site.backup();
    const [key] = await keysIn(site.place, pattern);
    await damage(site.place, key!, 'flipped');
    await expect(site.verifyBackup()).rejects.toThrow('acme.orders');
    await expect(site.restore({ into: 'copy' })).rejects.toThrow(key);
    await site.backup({ tenant: 'acme' });
    await damage(site.place, 'signaldb-backup.json', 'flipped');
    await site.restore({ into: 'copy' });
    expect(await site.files('copy', 'orders')).toEqual(['a']);
  },
);

it('a backup finds changes in a file without checksums, on either side', async () => {
  const bytes = readFileSync(new URL('testdata/snappy-v1.parquet', import.meta.resolve('@signaldb/columns')));
  const key = site.store.keyOf(await site.addFile('acme', 'orders', 'a', {}, bytes));
  await site.backup();
  await damage(site.store, key, 'flipped');
  expect(await site.verify()).toContain('1 of them have no checksum');
  await site.restore();
  expect(bytes.equals(await site.store.get(key))).toBe(true);
  await damage(site.place, (await keysIn(site.place, /parquet$/))[0]!, 'flipped');
  await expect(site.restore({ into: 'copy' })).rejects.toThrow('it has changed since it was backed up');
  await site.place.delete(await keysIn(site.place, /checksums$/));
  await expect(site.backup()).rejects.toThrow('differs from its copy');
});

it('repairs a table that was renamed since the backup', async () => {
  const uri = await site.addFile('acme', 'orders', 'a');
  await site.backup();
  await site.catalog.renameTable({ namespace: 'acme', name: 'orders' }, { namespace: 'acme', name: 'sales' });
  await damage(site.store, site.store.keyOf(uri), 'lost');
  await site.repair();
  expect(await site.files('acme', 'sales')).toEqual(['a']);
});

it('discards only damaged files, and only with a confirmation', async () => {
  await site.addFile('acme', 'orders', 'a');
  await damage(site.store, site.store.keyOf(await site.addFile('acme', 'orders', 'b')), 'flipped');
  await expect(site.verify({ confirmDiscard: () => Promise.reject(new Error('no')) })).rejects.toThrow();
  expect(await site.verify({ confirmDiscard: async () => {} })).toContain('discarded 1 files with 1 rows');
  expect(await site.files('acme', 'orders')).toEqual(['a']);
});

it('retention spares a copy for good, and a table in its own tenant for a week', async () => {
  const { size: bytes } = await site.store.stat(site.store.keyOf(await site.addFile('acme', 'orders', 'a')));
  await site.backup();
  await site.catalog.dropTable('acme', 'orders');
  for (const into of ['acme', 'copy']) await site.restore({ into, now: () => 0 });
  expect(holdOf(await propertiesOf('acme'), 0)).toEqual({ bytes, untilMs: 7 * 86_400_000 });
  expect(holdOf(await propertiesOf('copy'), 0)).toEqual({ bytes, untilMs: Infinity });
  const updates = [{ action: 'set-properties' as const, updates: await propertiesOf('copy') }];
  const setting = guardSignals(site.catalog, site.store).commitTable('acme', 'orders', { requirements: [], updates });
  await expect(setting).rejects.toThrow('Only a restore sets');
});

it('prints its progress every few seconds', async () => {
  for (const name of 'abc') await site.addFile('acme', 'orders', name);
  const { metadata } = await site.catalog.loadTable('acme', 'orders');
  const lines: string[] = [];
  const startMs = performance.now();
  const progress = new Progress('orders', metadata, (line) => lines.push(line));
  for (const [i, { file }] of (await planFiles({ metadata, store: site.store })).files.entries())
    progress.add({ key: '', sharedKey: '', entry: file }, 10, startMs + (i > 0 ? 60_000 : 0));
  expect(lines).toEqual([expect.stringContaining('orders: 2 of 3 data files, 20')]);
});

it('a backup of version 0.5 is verified and restored', async () => {
  const backup = createLocalStore({ dir: fileURLToPath(new URL('../../testdata/backup-0.5', import.meta.url)) });
  expect(await site.verifyBackup({ backup })).toContain('No file is damaged');
  await site.restore({ backup });
  expect(await site.files('acme', 'orders')).toEqual(['a,b']);
});
