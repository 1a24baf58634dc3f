import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { type Catalog, columnRevisionOf, currentSchema, retiredColumns, UnfilledColumns } from '@signaldb/iceberg';
import { openStream, spansOf } from '../../testing/acceptor.ts';
import { type Harness, openHarness } from '../../testing/harness.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
});
afterEach(() => harness.close());

const load = async () => (await harness.catalog.loadTable('default', 'traces')).metadata;
const attributes = async () =>
  currentSchema(await load())
    .fields.filter(({ name }) => name.startsWith('span.'))
    .map(({ name, type }) => `${name} ${type}`);
const withKeys = (lsn: number, values: Record<string, object>, hour?: number) =>
  spansOf([lsn], {
    attributes: Object.entries(values).map(([key, value]) => ({ key, value })),
    ...(hour && { hour }),
  });
const [text, integer] = [{ stringValue: 'v' }, { intValue: '1' }];

it('retires only the column whose type is in the way, and only when no snapshot has its values', async () => {
  const { client, writer } = await harness.start({ retention: '*=1d', snapshotAgeMsMax: 0 });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  const hour = Math.floor(Date.now() / 3_600_000);
  const commit = async (lsn: number, values: Record<string, object>, at = hour) => {
    stream.send(withKeys(lsn, values, at));
    stream.through(lsn);
    await stream.acknowledged(lsn);
  };
  const tag = (updates: object) =>
    harness.catalog.commitTable('default', 'traces', { requirements: [], updates: [updates] } as never);
  await commit(1, { status: text, unused: text }, hour - 100);
  await tag({
    action: 'set-snapshot-ref',
    'ref-name': 'kept',
    type: 'tag',
    'snapshot-id': (await load())['current-snapshot-id'],
  });
  await commit(2, { status: integer });
  await writer.maintain();
  expect(await harness.files('default', 'traces')).toHaveLength(1);
  expect(await attributes()).toEqual(['span.status string', 'span.unused string']);

  await tag({ action: 'remove-snapshot-ref', 'ref-name': 'kept' });
  await commit(3, { status: integer });
  await writer.maintain();
  expect([...retiredColumns(await load())]).toEqual([['span.status', 'string']]);
  await commit(4, { status: integer });
  expect(await attributes()).toEqual(['span.unused string', 'span.status long']);
  expect(retiredColumns(await load()).size).toBe(0);
});

it.each(['add-schema', 'add-snapshot'])(
  'loses no value if another writer retires a new column at its %s',
  async (at) => {
    let isRetired = false;
    const retire = () => {
      isRetired = true;
      const target = { catalog: harness.catalog, store: harness.store, ns: 'default', table: 'traces' };
      return new UnfilledColumns().retire(target, (name) => name === 'span.k');
    };
    const catalog: Catalog = {
      ...Object.fromEntries(Object.keys(harness.catalog).map((name) => [name, harness.catalog[name as keyof Catalog]])),
      async commitTable(...args) {
        const isDue = !isRetired && args[2].updates.some(({ action }) => action === at);
        if (isDue && at === 'add-snapshot') await retire();
        const result = await harness.catalog.commitTable(...args);
        return isDue && at === 'add-schema' ? retire() : result;
      },
    } as Catalog;
    const { client } = await harness.start({}, { catalog });
    const send = (epoch: number) => {
      const stream = openStream(client, { logId: 'a', epoch });
      stream.send(spansOf([1]));
      stream.through(1);
      return stream.acknowledged(1);
    };
    await expect(send(1)).rejects.toThrow(/was retired meanwhile/);
    await send(2);
    expect(await attributes()).toEqual(['span.k string']);
    const target = { catalog, store: harness.store, ns: 'default', table: 'traces' };
    await new UnfilledColumns().retire(target, (name) => name === 'span.k');
    expect(await attributes()).toEqual(['span.k string']);
  },
);

/** Gives the table the column `span.k`, which no file fills. Then one key takes the last room, and another gets none. */
async function crowd(catalog?: Catalog) {
  const { client, writer } = await harness.start({ attributeColumnsMax: 3 }, catalog && { catalog });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  const commit = (lsn: number, values: Record<string, object>) => {
    stream.send(withKeys(lsn, values));
    stream.through(lsn);
    return stream.acknowledged(lsn);
  };
  await commit(1, { first: text });
  await change((fields, id) => [...fields, { id, name: 'span.k', type: 'string', required: false }]);
  await commit(2, { first: text });
  return { writer, commit };
}

async function change(fieldsOf: (fields: readonly object[], nextId: number) => object[]) {
  const metadata = await load();
  const schema = { type: 'struct', fields: fieldsOf(currentSchema(metadata).fields, metadata['last-column-id'] + 1) };
  const updates = [
    { action: 'add-schema', schema },
    { action: 'set-current-schema', 'schema-id': -1 },
  ];
  await harness.catalog.commitTable('default', 'traces', { requirements: [], updates } as never);
}

it('keeps the columns that its own running commit has added', async () => {
  const { writer, commit } = await crowd();
  const { put } = harness.store;
  let round: Promise<void> | undefined;
  harness.store.put = async (key, ...rest) => {
    if (key.endsWith('.parquet') && !round) {
      round = writer.maintain();
      await round;
    }
    return put(key, ...rest);
  };
  await commit(3, { second: text, third: text });
  expect([...retiredColumns(await load()).keys()]).toEqual(['span.k']);
  expect(await attributes()).toContain('span.second string');
});

it("leaves the table's revision as it is, also after another engine has dropped a column", async () => {
  const { writer, commit } = await crowd();
  await commit(3, { second: text, third: text });
  await change((fields) => fields.filter((field) => (field as { name: string }).name !== 'span.first'));
  const revision = columnRevisionOf(await load());
  await writer.maintain();
  expect([revision === '', [...retiredColumns(await load()).keys()]]).toEqual([false, ['span.k']]);
  expect(columnRevisionOf(await load())).toBe(revision);
});
