import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import { appendFiles, currentSchema, newTableRequest } from '@signaldb/iceberg';
import { callAction, findCopy } from '@signaldb/protocol';
import { purgeAction } from '@signaldb/protocol/admin-actions';
import { until } from '@signaldb/runtime/testing/until';
import { newTableOf, signalTableOf } from '@signaldb/tables';
import { askHotFiles, openStream, spansOf } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { hourMs } from './recent-objects.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await openHarness({ hasCopies: true, now: Date.now });
});
// A writer waits for a moment when it stops.
const closing: Promise<void>[] = [];
afterEach(() => void closing.push(harness.close()));
afterAll(() => Promise.all(closing));

interface SpanFile {
  readonly hoursAgo: number;
  readonly longestHours?: number;
  readonly rows?: number;
}

const nanoseconds = (ms: number) => new Uint8Array(BigInt64Array.of(BigInt(ms) * 1_000_000n).buffer);

/** Commits files as another writer would, and returns their keys. */
async function commit(ns: string, spanFiles: readonly SpanFile[]): Promise<string[]> {
  const { catalog, store } = harness;
  const traces = signalTableOf('traces')!;
  await catalog.createNamespace(ns);
  const { metadata } = await catalog.createTable(ns, newTableRequest(newTableOf(traces)));
  const idOf = (column: string) => currentSchema(metadata).fields.find(({ name }) => name === column)!.id;
  const files = spanFiles.map(({ hoursAgo, longestHours = 0, rows = 200_000 }) => {
    const ms = Date.now() - hoursAgo * hourMs;
    const bounds = new Map([
      [idOf(traces.timeColumn), nanoseconds(ms)],
      [idOf('duration_ns'), nanoseconds(longestHours * hourMs)],
    ]);
    return {
      'file-path': `${metadata.location}/data/time_hour=2020-01-01-00/${randomUUID()}.parquet`,
      'file-size-in-bytes': 1,
      'record-count': rows,
      'split-offsets': [0],
      'lower-bounds': bounds,
      'upper-bounds': bounds,
      partition: [Math.floor(ms / hourMs)],
    };
  });
  const keys = files.map((file) => store.keyOf(file['file-path']));
  for (const key of keys) await store.put(key, Uint8Array.of(1));
  await appendFiles({ catalog, store, ns, table: 'traces', files });
  return keys;
}

async function startWriter() {
  const { client } = await harness.start();
  const has = async (key: string) => (await callAction(client, findCopy, { key })).length > 0;
  return {
    copied: (keys: readonly string[]) => Promise.all(keys.map(has)),
    purge: (tenant: string) => callAction(client, purgeAction, { tenant, table: 'traces', graceMs: 0 }),
  };
}

it.each<[string, SpanFile[], boolean[]]>([
  ['two hours', [{ hoursAgo: 0 }, { hoursAgo: 2 }, { hoursAgo: 2.5 }, { hoursAgo: 50 }], [true, true, false, false]],
  ['the future', [{ hoursAgo: -5 }], [true]],
  ['a tiny table', [{ hoursAgo: 50, rows: 10 }], [true]],
  ['a long span', [{ hoursAgo: 4 }, { hoursAgo: 6, longestHours: 5.5 }, { hoursAgo: 7 }], [true, true, false]],
  ['no span that has ended earlier', [{ hoursAgo: 6, longestHours: 4 }], [false]],
])('keeps the files of %s', async (_, files, expected) => {
  const keys = await commit('a', files);
  const writer = await startWriter();
  await writer.purge('a'); // It updates the tenant's copies first.
  expect(await writer.copied(keys)).toEqual(expected);
});

it('fetches copies after a start, and purges those that have left a tenant’s table', async () => {
  const keys = [...(await commit('a', [{ hoursAgo: 0 }])), ...(await commit('ab', [{ hoursAgo: 0 }]))];
  const writer = await startWriter();
  await until(
    () => writer.copied(keys),
    (found) => found.every(Boolean),
  );
  await harness.catalog.dropTable('a', 'traces');
  await writer.purge('a');
  expect(await writer.copied(keys)).toEqual([false, true]);
});

it.each(['refuse', 'full'] as const)('lists the first rows of a table that can’t be created: %s', async (fault) => {
  const { client, writer } = await harness.start();
  await writer.maintain();
  harness.store.fail(fault);
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  stream.send(spansOf([1]));
  stream.through(1);
  const listed = await askHotFiles(client, { tables: ['traces'], logs: { a: { epoch: 1, lsn: 1 } } });
  expect(listed).toMatchObject({ missing: [], files: [{ lastLsn: 1 }] });
  harness.store.heal();
  await stream.acknowledged(1);
  expect(await harness.files('default', 'traces')).toHaveLength(1);
});
