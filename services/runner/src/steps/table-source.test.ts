import { expect, it } from '@jest/globals';
import { appendFiles, expireSnapshots } from '@signaldb/iceberg';
import { createTestTable, dataFile } from '@signaldb/iceberg/testing/fixtures';
import { tableSource } from './table-source.ts';

/** A source of a table that gets a commit before it is opened, one after, and one while its hold is on its way. */
async function firstRound(from: 'now' | 'beginning', { isEmpty = false, expires = false } = {}) {
  const { catalog, store } = await createTestTable();
  let count = 0;
  const commit = () => appendFiles({ catalog, store, ns: 'default', table: 'traces', files: [dataFile(`${count++}`)] });
  const load = () => catalog.loadTable('default', 'traces');
  const expire = () =>
    expireSnapshots({ catalog, store, ns: 'default', table: 'traces', olderThanMs: Number.POSITIVE_INFINITY });
  const host = {
    catalog: {
      loadTable: load,
      async commitTable(...args: Parameters<typeof catalog.commitTable>) {
        await commit();
        if (expires) await expire();
        return catalog.commitTable(...args);
      },
    },
    controlPlane: { tableLocations: async () => new Map([['traces', (await load())['metadata-location']]]) },
  };
  const step = { id: 's', config: tableSource.config.parse({ table: 'traces', from }) };
  const context = { tenant: 'default', pipeline: { name: 'p', steps: [] } };
  if (!isEmpty) await commit();
  const source = await tableSource.open(step as never, context as never, host as never);
  await source.poll(undefined);
  await commit();
  const position = await source.read({ from: undefined, to: undefined, rowsMax: 1 }, async () => {});
  return { position: JSON.parse(position), hold: (await load()).metadata.properties['signaldb.reader.p.s'] };
}

it('holds the commits after its opening before the first round is recorded', async () => {
  expect(await firstRound('now')).toMatchObject({ position: { sequence: 1 }, hold: '2' });
});

it('reads the old rows from the snapshot that is current when its hold takes effect', async () => {
  expect(await firstRound('beginning')).toMatchObject({ position: { sequence: 3, filesDone: 0 }, hold: '2' });
});

it('follows the commits of a table that was empty at its opening', async () => {
  const { position, hold } = await firstRound('now', { isEmpty: true });
  expect([position.sequence, position.filesDone, hold]).toEqual([0, undefined, '1']);
});

it.each(['now', 'beginning'] as const)(
  'reads all rows of a table that was empty at its opening, and whose first snapshot expires before the hold (from %s)',
  async (from) => {
    const round = await firstRound(from, { isEmpty: true, expires: true });
    expect(round).toMatchObject({ position: { sequence: 2, filesDone: 0 }, hold: '1' });
  },
);
