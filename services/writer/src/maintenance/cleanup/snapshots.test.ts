import { expect, it } from '@jest/globals';
import { readerPropertyPrefix } from '@signaldb/protocol';
import { withMemory, writerConfig } from '../../config.ts';
import { openListedTables } from '../../testing/listed-tables.ts';
import { countExpiring, expireOldSnapshots } from './snapshots.ts';

const hourMs = 3_600_000;
const reader = (name: string, firstSnapshot: number) => ({ [readerPropertyPrefix + name]: String(firstSnapshot) });

/** Six snapshots are 5.5 to 0.5 hours old. By default here, they expire after an hour. */
const cases: [settings: object, properties: Record<string, string>, kept: number][] = [
  [{}, {}, 1],
  [{ snapshotAgeMsMax: 3 * hourMs }, {}, 3],
  [{ snapshotsMin: 4, snapshotsMax: 2 }, {}, 4],
  [{ snapshotAgeMsMax: 9 * hourMs, snapshotsMax: 2 }, {}, 2],
  [{ snapshotsMax: 2 }, { 'history.expire.min-snapshots-to-keep': '5' }, 5],
  [{ snapshotsMax: 2 }, { 'history.expire.max-snapshot-age-ms': `${4 * hourMs}` }, 4],
  [{ snapshotAgeMsMax: 3 * hourMs }, { 'history.expire.max-snapshot-age-ms': '0' }, 3],
  [{ snapshotsMax: 2 }, { ...reader('fast', 5), ...reader('slow', 3) }, 4],
  [{ snapshotsHeldMax: 4 }, { ...reader('slow', 3), ...reader('lost', 2) }, 4],
];

it('keeps the snapshots that settings, properties and pipelines ask for', async () => {
  await using tables = await openListedTables();
  const table = await tables.create('orders');
  for (; tables.clock.hour < 6; tables.clock.hour++) await table.add([0]);
  const { metadata } = await table.load();
  const nowMs = metadata['last-updated-ms'] + hourMs / 2;
  const found = cases.map(([settings, properties]) => {
    const config = withMemory(writerConfig.parse({ snapshotsMin: 1, ...settings }));
    return [
      settings,
      properties,
      6 - countExpiring({ metadata: { ...metadata, properties }, signal: undefined }, config, nowMs),
    ];
  });
  expect(found).toEqual(cases);
});

it('keeps a staged snapshot for as long as an uncommitted file', async () => {
  await using tables = await openListedTables();
  const table = await tables.create('orders');
  await table.add([0]);
  const published = (await table.load()).metadata;
  await table.add([0]);
  const last = (await table.load()).metadata.snapshots.at(-1)!;
  const metadata = {
    ...published,
    snapshots: [...published.snapshots, { ...last, summary: { ...last.summary, 'wap.id': '1' } }],
  };
  const expiringAfter = (hours: number) =>
    countExpiring(
      { metadata, signal: undefined },
      withMemory(writerConfig.parse({})),
      metadata['last-updated-ms'] + hours * hourMs,
    );
  expect([71, 73].map(expiringAfter)).toEqual([0, 1]);
});

it('deletes only the files that no snapshot lists, after the grace period', async () => {
  await using tables = await openListedTables();
  const table = await tables.create('orders');
  const names = ['gone', 'imported-again', 'of-a-snapshot', 'live'];
  const uris = await table.add([0, 0, 0, 0], (i) => `${names[i]}.parquet`);
  await table.remove(uris.slice(0, 2));
  await table.remove(uris.slice(2, 3));
  tables.clock.hour = 9;
  const dataFiles = async () => new Set((await tables.storedUris()).filter((uri) => uri.endsWith('.parquet')));
  await table.maintain({ snapshotsMin: 2, deleteGraceMs: hourMs }, async (context, maintained) => {
    await expireOldSnapshots(context, maintained);
    await context.deletions.run(context.stopping);
    await context.deletions.run(context.stopping, hourMs / 2);
    expect(await dataFiles()).toEqual(new Set(uris));
    await table.add([0], () => 'imported-again.parquet');
    await context.deletions.run(context.stopping, 0);
  });
  expect(await dataFiles()).toEqual(new Set(uris.slice(1)));
  expect(await table.files()).toHaveLength(2);
});

it.each([
  ['logs', {}, 0],
  ['logs', { snapshotsMin: 10 }, 2],
  ['orders', {}, 2],
])('leaves the quiet table %s, with the settings %j, %i of its removed files', async (name, settings, left) => {
  await using tables = await openListedTables();
  const table = await tables.create(name);
  await table.remove(await table.add([0, 0]));
  tables.clock.hour = 2;
  await table.maintain(settings, async (context, maintained) => {
    await expireOldSnapshots(context, maintained);
    await context.deletions.run(context.stopping, 0);
  });
  expect((await tables.storedUris()).filter((uri) => uri.endsWith('.parquet'))).toHaveLength(left);
});
