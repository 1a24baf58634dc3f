import { expect, it } from '@jest/globals';
import { createManifestReader } from '../manifests/manifest-cache.ts';
import type { NewDataFile } from '../metadata/data-file.ts';
import { planFiles, planManifests } from '../scan/plan-files.ts';
import { createTestTable, dataFile } from '../testing/fixtures.ts';
import { commitOneManifest } from '../testing/one-manifest.ts';
import { appendFiles } from './append-files.ts';
import { replaceFiles } from './replace-files.ts';

const firstHour = 490_000;

async function createTable() {
  const test = await createTestTable();
  const clock = { hour: firstHour };
  const target = {
    ...test,
    ns: 'default',
    table: 'traces',
    reader: createManifestReader(test),
    now: () => clock.hour * 3_600_000,
  };
  let serial = 0;
  const filesOf = (hour: number, length: number): NewDataFile[] =>
    Array.from({ length }, () => dataFile(`${serial++}`, 1, hour));
  async function read(from = 0, to = 2 * firstHour) {
    const { metadata } = await test.catalog.loadTable('default', 'traces');
    const where = [{ column: 'hour', min: BigInt(from * 3_600_000_000), max: BigInt(to * 3_600_000_000) }];
    const manifests = (await planManifests({ ...target, metadata, where })).map(({ manifest }) => manifest);
    const entries = manifests.reduce((sum, one) => sum + one['added-files-count'] + one['existing-files-count'], 0);
    const { files } = await planFiles({ ...target, metadata, where });
    return { metadata, manifests: manifests.length, entries, files: files.map(({ file }) => file) };
  }
  return { target, clock, filesOf, read };
}

it('keeps hours apart through commits, compaction, late rows and wrong clocks', async () => {
  const { target, clock, filesOf, read } = await createTable();
  for (; clock.hour < firstHour + 40; clock.hour++) {
    const { hour } = clock;
    const strays = [0, hour - 5, hour + 9000].flatMap((other) => filesOf(other, 1));
    await appendFiles({ ...target, files: [...filesOf(hour, 60), ...strays] });
    const remove = (await read(hour, hour)).files.slice(0, 20);
    await replaceFiles({ ...target, remove, add: filesOf(hour, 2) });
    expect((await read(hour, hour)).entries).toBe(42);
  }
  const all = await read();
  expect(new Set(all.files.map((file) => file['file-path'])).size).toBe(40 * 45);
  expect(all.entries).toBe(40 * 45);
  expect(all.manifests).toBeLessThan(50);
  expect((await read(firstHour + 3, firstHour + 3)).entries).toBeLessThan(1024);
});

it('merges the manifests of compactions that no append follows', async () => {
  const { target, filesOf, read } = await createTable();
  await appendFiles({ ...target, files: filesOf(firstHour, 30) });
  for (const file of (await read()).files)
    await replaceFiles({ ...target, remove: [file], add: filesOf(firstHour, 1) });
  const { manifests, entries } = await read();
  expect([manifests <= 17, entries]).toEqual([true, 30]);
});

it('divides a manifest of all times, as earlier releases wrote it', async () => {
  const { target, filesOf, read } = await createTable();
  const files = [0, firstHour, firstHour - 30, firstHour - 20].flatMap((hour) => filesOf(hour, 300));
  await commitOneManifest(target, files);
  await appendFiles({ ...target, files: [] });
  for (const hour of [0, firstHour, firstHour - 30]) expect((await read(hour, hour)).entries).toBe(300);
  expect((await read()).files).toHaveLength(1200);
});
