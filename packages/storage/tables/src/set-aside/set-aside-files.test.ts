import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createLocalStore } from '@signaldb/object-store';
import { createFaultyStore, type FaultyStore } from '@signaldb/object-store/testing/faulty-store';
import {
  Field,
  Int32,
  makeData,
  RecordBatch,
  RecordBatchReader,
  Schema,
  Struct,
  tableFromArrays,
  vectorFromArray,
} from 'apache-arrow';
import { encodeSetAside, type SetAsideRows, setAsideKey } from './set-aside-file.ts';
import { SetAsideFiles } from './set-aside-files.ts';

let dir: string;
let store: FaultyStore;
let files: SetAsideFiles;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'set-aside-'));
  store = createFaultyStore(createLocalStore({ dir }));
  files = new SetAsideFiles(store);
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const about: SetAsideRows = {
  tenant: 'shop',
  table: 'orders',
  tableUuid: 'u1',
  logId: 'log-1',
  firstLsn: 1,
  lastLsn: 2,
  rows: 3,
  acceptedMs: 1_770_000_000_000,
  reason: 'damaged',
  isUncertain: false,
};
async function write(rows: SetAsideRows, columns: readonly string[] = ['n']): Promise<string> {
  const { batches } = tableFromArrays(Object.fromEntries(columns.map((name) => [name, [1, 2, 3]])));
  await store.put(setAsideKey(rows), await encodeSetAside(rows, batches, [[1, 3]]));
  return setAsideKey(rows);
}

it.each<[string, Partial<SetAsideRows>, (readonly string[])?]>([
  ['of a user’s table', {}, ['n']],
  ['of a signal’s table', { table: 'traces', tableUuid: undefined, isUncertain: true }, ['n']],
  ['of a table with an odd and long name', { table: `../ü/${'x'.repeat(300)}` }, ['n']],
  ['with many columns', {}, Array.from({ length: 2000 }, (_, i) => `column ${i}`)],
])('rows %s are known by their file’s description', async (_name, special, columns) => {
  const rows = { ...about, ...special };
  const key = await write(rows, columns);
  await files.refresh();
  expect(files.all()).toEqual([{ ...rows, key, bytes: (await store.get(key)).length, writtenMs: expect.any(Number) }]);
  const { table, tableUuid, reason, isUncertain } = rows;
  expect(files.missingFor('shop')).toEqual([{ table, tableUuid, rows: 3, reason, isUncertain }]);
  expect(files.missingFor('other')).toEqual([]);
});

it('rows keep the field ids of their columns, which may have other names when they go into their table', async () => {
  const field = new Field('n', new Int32(), true, new Map([['PARQUET:field_id', '7']]));
  const data = vectorFromArray([1, 2, 3], new Int32()).data[0]!;
  const rows = makeData({ type: new Struct([field]), length: 3, nullCount: 0, children: [data] });
  const bytes = await encodeSetAside(about, [new RecordBatch(new Schema([field]), rows)], [[1, 3]]);
  const [found] = RecordBatchReader.from(bytes).open().schema.fields;
  expect(found!.metadata.get('PARQUET:field_id')).toBe('7');
});

it('files of one table are summed up, and gone when somebody has deleted or moved them', async () => {
  const keys = [await write(about), await write({ ...about, firstLsn: 5, lastLsn: 5, reason: 'still damaged' })];
  await files.refresh();
  expect(files.missingFor('shop')).toMatchObject([{ rows: 6, reason: 'still damaged' }]);
  await files.delete([keys[0]!]);
  expect(files.missingFor('shop')).toMatchObject([{ rows: 3 }]);
  await store.put(`${keys[1]}.kept`, await store.get(keys[1]!));
  await store.delete([keys[1]!]);
  await files.refresh();
  expect(files.missingFor('shop')).toEqual([]);
});

it.each([0, 3, 40, 200])(
  'a file of which %d bytes are left still counts, and an operator has to decide',
  async (length) => {
    const key = await write(about);
    await store.put(key, (await store.get(key)).subarray(0, length));
    await files.refresh();
    const reason = expect.stringContaining('the file with the rows is damaged');
    expect(files.missingFor('shop')).toEqual([{ table: 'orders', rows: 0, reason, isUncertain: true }]);
  },
);

it('a listing that fails changes nothing, and the next one is complete', async () => {
  await write(about);
  await files.refresh();
  await write({ ...about, table: 'others' });
  store.fail('refuse');
  await expect(files.refresh()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(files.all()).toHaveLength(1);
  store.heal();
  await files.refreshAfter(0);
  expect(files.all()).toHaveLength(2);
});
