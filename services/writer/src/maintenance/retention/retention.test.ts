import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { sortedFileName } from '@signaldb/tables';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import { firstHour, openListedTables } from '../../testing/listed-tables.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { findExpired, removeExpired } from './retention.ts';
import { TableSizes } from './table-sizes.ts';

/** Applies the retention, and returns the hours of the files that it has removed. */
async function expire(context: MaintenanceContext, table: MaintainedTable): Promise<number[]> {
  const expired = await findExpired(context, table, context.now());
  if (expired.files.length > 0) await removeExpired(context, table, expired);
  return expired.files.map(({ partition }) => Number(partition[0]) - firstHour).sort((a, b) => a - b);
}

// At the hour 10, a table has a file of 1 kB for each of the hours 1 to 5. They weren't committed in that order.
it.each<[table: string, settings: object, property: string, removed: number[]]>([
  ['logs', {}, '', []],
  ['logs', { retention: '*=7h' }, '', [1, 2]],
  ['logs', { retention: '*=421m' }, '', [1]],
  ['logs', { retention: 'other/*=1h, */traces=1h' }, '', []],
  ['logs', { retention: '*=1h, default/logs=8h' }, '', [1]],
  ['logs', { retention: '*=1h, */logs=8h where severity_number >= 17' }, '', [1]],
  ['logs', { retention: '*/logs=1h where severity_number < 9' }, '', []],
  ['logs', { retention: '*=8h' }, '7h', [1, 2]],
  ['logs', { retention: '*=7h' }, '8h', [1, 2]],
  ['logs', { retentionBytesMax: 5000 }, '', []],
  ['logs', { retentionBytesMax: 3000 }, '', [1, 2]],
  ['logs', { retentionBytesMax: 2999 }, '', [1, 2, 3]],
  ['logs', { retentionBytesMax: 4000 }, '3000B', [1, 2]],
  ['logs', { retentionBytesMax: 3000, retention: '*=8h' }, '', [1, 2]],
  ['logs', { retentionBytesMax: 3000, retention: '*=7h' }, '', [1, 2]],
  ['orders', { retentionBytesMax: 1000 }, '', []],
  ['orders', { retention: '*=1h, default/*=1h' }, '', []],
  ['orders', { retention: 'default/orders=7h' }, '', [1, 2]],
  ['orders', { retentionBytesMax: 1000 }, '4000B', [1]],
])('%s with %j and the property %j loses the hours %j', async (name, settings, property, removed) => {
  await using tables = await openListedTables();
  const table = await tables.create(name, property ? { 'signaldb.retention': property } : {});
  await table.add([5, 1, 4]);
  await table.add([3, 2]);
  tables.clock.hour = 10;
  expect(await table.maintain(settings, expire)).toEqual(removed);
  expect(await table.files()).toHaveLength(5 - removed.length);
});

it('counts the age of rows with an impossible time from their arrival', async () => {
  await using tables = await openListedTables();
  const table = await tables.create('logs');
  await table.add([-firstHour, 20, 1000]);
  tables.clock.hour = 4;
  expect(await table.maintain({ retention: '*=5h' }, expire)).toEqual([]);
  tables.clock.hour = 6;
  expect(await table.maintain({ retention: '*=5h' }, expire)).toEqual([-firstHour, 1000]);
});

it('removes a sorted run whole, by the time of its newest file', async () => {
  await using tables = await openListedTables();
  const table = await tables.create('metrics_sum');
  const run = randomUUID();
  await table.add([1, 3], (index) => sortedFileName(run, index));
  await table.add([2, 4]);
  expect(await table.maintain({ retentionBytesMax: 3000 }, expire)).toEqual([2]);
  expect(await table.maintain({ retentionBytesMax: 2000 }, expire)).toEqual([1, 3]);
});

it('removes the oldest rows of an hour first, even if compaction has committed them last', async () => {
  await using tables = await openListedTables();
  const table = await tables.create('logs');
  const newer = await table.add([1], undefined, [20]);
  await table.add([1], undefined, [10]);
  await table.maintain({ retentionBytesMax: 1000 }, expire);
  expect((await table.files()).map((file) => file['file-path'])).toEqual(newer);
});

it('divides the total limit among the signals, and takes from the largest tables first', async () => {
  await using tables = await openListedTables();
  const orders = await tables.create('orders');
  await orders.add([1, 2, 3]);
  for (const [name, files] of Object.entries({ logs: 10, metrics_sum: 1, traces: 4 }))
    await (await tables.create(name)).add(Array(files).fill(1));
  async function shareOf(context: MaintenanceContext): Promise<number> {
    const sizes = new TableSizes(context);
    await sizes.survey();
    return sizes.share;
  }
  const shares = { 0: 0, 1500: 500, 7000: 3000, 12000: 7000, 20000: 15_000 };
  for (const [total, share] of Object.entries(shares))
    expect(await orders.maintain({ retentionBytesMax: Number(total) }, shareOf)).toBe(share);
});

it.each([-100, 100])(
  'a writer removes only what is old by its own clock and by one that is %d hours ahead',
  async (aheadHours) => {
    await using tables = await openListedTables({ controlPlaneAheadMs: aheadHours * 3_600_000 });
    const table = await tables.create('orders');
    const earlierHour = Math.floor(Date.now() / 3_600_000) - firstHour + Math.min(0, aheadHours);
    const [, kept] = await table.add([earlierHour - 20, earlierHour - 5]);
    const { writer } = await tables.start({ retention: 'default/orders=10h' });
    await writer.membership.clock.known;
    await writer.maintain();
    expect((await table.files()).map((file) => file['file-path'])).toEqual([kept]);
  },
);
