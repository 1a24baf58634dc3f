import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import { Outcome } from '../query/outcome.ts';
import { tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';
import { allGroups, type ScanContext, scanTables } from './scan-tables.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeEach(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
});
afterEach(async () => {
  await querier.close();
  await world.close();
});

/** Puts the writer on another machine. It lists its files, but is unavailable when they are fetched. */
function closeWriterAtFetch(beforeFailure: () => Promise<void>): void {
  world.cluster.addService('writer', 'writer-1', {
    hot_files: ({ tenant, tables }) => [
      { files: world.hotFiles(tenant, tables).map((file) => ({ ...file, path: `/elsewhere/${file.name}` })) },
    ],
    async fetch_hot_file() {
      await beforeFailure();
      throw new GrpcError(Status.UNAVAILABLE, 'connection refused');
    },
  });
}

it.each([
  { kind: 'trace', traceId: 'a' },
  { kind: 'sql', sql: 'SELECT span_id FROM traces' },
] as const)('a query of the kind $kind starts again if a writer commits and closes during it', async (ticket) => {
  await world.write('traces', tracesOf([{ trace: 'a', id: '1' }]));
  let committed: Promise<void> | undefined;
  closeWriterAtFetch(() => (committed ??= world.commit()));
  const { rows, outcome } = await querier.get(ticket);
  expect([committed !== undefined, rows.length, outcome.status]).toEqual([true, 1, 'COMPLETE']);
});

it('a query fails with the reason if a writer stays unavailable', async () => {
  await world.write('traces', tracesOf([{ trace: 'a', id: '1' }]));
  closeWriterAtFetch(async () => {});
  await expect(querier.get({ kind: 'search', q: '{}' })).rejects.toMatchObject({
    code: Status.UNAVAILABLE,
    details: expect.stringMatching(/a writer became unavailable.*connection refused/),
  });
  expect(world.cluster.asked.filter(({ type }) => type === 'hot_files')).toHaveLength(3);
});

it('opens 96 files at a time, of all tenants together', async () => {
  const files = Array.from({ length: 50 }, () => ({ source: { kind: 'object' } }));
  const listed = { tables: new Map([['logs', { name: 'logs', files }]]) };
  const context = {
    reader: { use: (_: unknown, __: unknown, work: (open: object[]) => unknown) => work([listed, listed]) },
    rowGroups: { fetchBatches: async () => new Map() },
  } as unknown as ScanContext;
  let opening = 0;
  const ofFile = async () => {
    const atOnce = ++opening;
    await nextTurn();
    opening--;
    return [atOnce];
  };
  const requests = ['a', 'b'].map((tenant) => ({ tenant, tables: ['logs'], times: {} }));
  const run = { outcome: new Outcome(), signal: new AbortController().signal };
  const opened = await scanTables(context, requests, run, (tenants) =>
    Promise.all(tenants.map(({ open }) => open({ ofBatch: () => [], ofFile }))),
  );
  const counts = opened.flatMap(allGroups);
  expect([counts.length, Math.max(...counts)]).toEqual([100, 96]);
});
