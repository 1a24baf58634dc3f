// The writer's maintenance and a querier on tables with a file for each hour, in a store that counts the reads.
import { randomBytes, randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { bundleRootOf, parseBundlePart, parseBundleRoot } from '../../packages/storage/side-files/src/bundle.ts';
import { epochNs, type TestSpan, traceIdOf, tracesOf } from '../../services/querier/src/testing/spans.ts';
import { TestQuerier, type TestTicket } from '../../services/querier/src/testing/test-querier.ts';
import { TestWorld } from '../../services/querier/src/testing/test-world.ts';
import { eraseFromTable, type MaintenanceStep, maintainTables, writerConfig } from '../../services/writer/src/index.ts';

const hourNs = 3_600_000_000_000n;
/** Four bundles, and the files of the last hours. */
const [hours, unbundled] = [260, 4];
const offsets = Array.from({ length: hours }, (_, hour) => BigInt(hour) * hourNs);
const range = { start: epochNs, end: epochNs + BigInt(hours) * hourNs };
const [startMs, endMs] = [Number(range.start / 1_000_000n), Number(range.end / 1_000_000n)];

let world: TestWorld;
let reads: string[] = [];

async function commit(spans: readonly TestSpan[]): Promise<void> {
  await world.write('traces', tracesOf(spans));
  await world.commit();
  await world.forgetHot();
}

beforeAll(async () => {
  world = await TestWorld.open();
  world.hasSeriesIndexes = true;
  const { get } = world.store;
  // Only remote stores get bundles.
  world.store.uri = (key) => `s3://bucket/${key}`;
  world.store.keyOf = (uri) => uri.slice('s3://bucket/'.length);
  world.store.get = (key, options) => {
    reads.push(key);
    return get(key, options);
  };
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
  const times = offsets.map((at) => ({ timeUnixNano: `${epochNs + at}` }));
  const logRecords = times.map((time, i) => ({ ...time, body: { stringValue: i % 2 ? `declined ${i}` : 'served' } }));
  const metrics = [{ name: 'queue', gauge: { dataPoints: times.map((time, asDouble) => ({ ...time, asDouble })) } }];
  await world.write('logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  await world.write('metrics', { resourceMetrics: [{ resource, scopeMetrics: [{ metrics }] }] });
  // One file is larger than its excerpt.
  const large = {
    trace: 'b',
    id: '1',
    name: 'large',
    at: 9n * hourNs,
    attributes: { text: randomBytes(99_000).toString('hex') },
  };
  await commit([large, ...offsets.map((at, hour) => ({ trace: `a${hour}`, id: '1', name: `hour ${hour}.`, at }))]);
}, 180_000);
afterAll(() => world.close());

const storedData = (settings: object = {}) => ({
  config: writerConfig.parse({ encoderThreads: 0, deleteGraceMs: 0, ...settings }),
  catalog: world.catalog,
  store: world.store,
  logger: createLogger({ level: 'silent' }),
  signal: new AbortController().signal,
  now: () => endMs,
});

/** Returns the step's count in all tables. */
async function maintain(
  step: MaintenanceStep,
  settings: object = {},
  now = () => endMs,
  table?: string,
): Promise<number> {
  const results: { count: number; error?: Error }[] = [];
  await maintainTables({
    ...storedData(settings),
    now,
    table,
    steps: [step],
    isDryRun: false,
    report: (one) => results.push(one),
  });
  expect(results.filter(({ error }) => error)).toEqual([]);
  return results.reduce((sum, { count }) => sum + count, 0);
}

/** Asks a querier with empty caches. */
async function ask(ticket: TestTicket, settings: object = {}) {
  const querier = new TestQuerier(world, { engineThreadsMax: 0, ...settings }, `${world.dir}/${randomUUID()}`);
  reads = [];
  return (await querier.get(ticket).finally(() => querier.close())).rows;
}

const objectsRead = (folder: string): number => new Set(reads.filter((key) => key.includes(`/${folder}/`))).size;
const names: TestTicket = { kind: 'tag_values', tag: 'name', limit: 999 };

/** The keys of all stored objects of the bundles of spans, and those of the bundles that have a text. */
async function bundlesWith(text: string): Promise<{ all: string[]; found: string[]; listed: number }> {
  const { store } = world;
  const { location, properties } = (await world.catalog.loadTable('default', 'traces')).metadata;
  const folder = `${store.keyOf(location)}/bundles/`;
  const bundles = parseBundleRoot(await store.get(folder + bundleRootOf(properties)!.name));
  const found: string[] = [];
  for (const { name, parts } of bundles)
    for (const part of parts)
      for (const { bytes } of parseBundlePart(await store.get(folder + name, { range: part })).values())
        if (Buffer.from(bytes).includes(text)) found.push(folder + name);
  const all: string[] = [];
  for await (const { key } of store.list(folder)) all.push(key);
  return { all, found, listed: bundles.length };
}

it('gives the same results in each language, with few requests', async () => {
  const q = 'count_over_time({service_name="shop"} |= "declined" [1h])';
  const tickets: TestTicket[] = [
    names,
    { kind: 'log_metrics', q, ...range, stepNs: hourNs, seriesMax: 9, isPartialAllowed: false },
    { kind: 'promql', q: 'queue', startMs, endMs, stepMs: 3_600_000 },
    { kind: 'sql', sql: 'SELECT name FROM traces ORDER BY 1' },
  ];
  const expected = [];
  for (const ticket of tickets) {
    expected.push(JSON.stringify(await ask(ticket)));
    expect(objectsRead('data')).toBeGreaterThanOrEqual(hours);
  }
  expect([await maintain('bundles'), await maintain('bundles')]).toEqual([3 * (hours - unbundled), 0]);
  for (const [i, ticket] of tickets.entries()) {
    expect(JSON.stringify(await ask(ticket))).toEqual(expected[i]);
    // Up to five files of each part may be opened before it is fetched.
    expect(objectsRead('data')).toBeLessThanOrEqual(2 * (unbundled + 4 * 5));
  }
  expect(JSON.stringify(await ask(names, { engineThreadsMax: 1, engineThreadAfterMs: 0 }))).toEqual(expected[0]);
  expect(objectsRead('bundles')).toBe(1 + 4);
}, 120_000);

it('fetches only the root for one file, and nothing for the last hours', async () => {
  expect([(await ask({ kind: 'trace', traceId: traceIdOf('a30') })).length, objectsRead('bundles')]).toEqual([1, 1]);
  expect([(await ask({ ...names, start: range.end - hourNs })).length, objectsRead('bundles')]).toEqual([1, 0]);
});

it('finds late rows, does without a damaged or missing bundle, and rebuilds it', async () => {
  await commit([{ trace: 'c', id: '1', name: 'late', at: 30n * hourNs }]);
  const [key] = (await bundlesWith('hour 100.')).found as [string];
  await world.store.put(key, (await world.store.get(key)).fill(0, 200));
  expect(await ask(names)).toHaveLength(hours + 2);
  await world.store.delete([key]);
  expect(await ask(names)).toHaveLength(hours + 2);
  expect([await maintain('bundles'), (await ask(names)).length]).toEqual([2 * 64 + 1, hours + 2]);
}, 120_000);

it('rebuilds the bundle of a side file that is built again', async () => {
  const keys: string[] = [];
  for await (const { key } of world.store.list('')) if (key.endsWith('.words')) keys.push(key);
  // Whichever they are, one of them is in a bundle.
  await world.store.delete(keys.slice(0, unbundled + 1));
  await maintain('compaction', { compactFileBytesMax: 1, mergedHoursBytesMax: 0 }, () => endMs, 'logs');
  expect(await maintain('bundles')).toBeGreaterThanOrEqual(64);
}, 120_000);

async function eraseHour(hour: number): Promise<void> {
  const countRows = async () => (await ask({ kind: 'trace', traceId: traceIdOf(`a${hour}`) })).length;
  await eraseFromTable({
    ...storedData(),
    where: `name = 'hour ${hour}.'`,
    countRows,
    tenant: 'default',
    table: 'traces',
  });
}

it('keeps no orphan, and nothing of erased or expired rows', async () => {
  const { all, found } = await bundlesWith('hour 150.');
  const leaveCopy = async () =>
    world.store.put(found[0]!.slice(0, -36) + randomUUID(), await world.store.get(found[0]!));
  async function expectGone(text: string): Promise<void> {
    const left = await bundlesWith(text);
    expect([left.found, left.all.length]).toEqual([[], 1 + left.listed]);
  }
  await leaveCopy();
  await maintain('orphans', { orphanAgeMsMin: 0 }, () => Date.now() + 1000);
  expect((await bundlesWith('hour 150.')).all).toEqual(all);
  await leaveCopy();
  await eraseHour(150);
  await expectGone('hour 150.');
  await maintain('retention', { retention: '*=250h' });
  await maintain('bundles');
  await expectGone('hour 3.');

  const [former] = (await bundlesWith('hour 100.')).found as [string];
  const location = `${(await world.catalog.loadTable('default', 'traces')).metadata.location}-moved`;
  await world.catalog.commitTable('default', 'traces', {
    requirements: [],
    updates: [{ action: 'set-location', location }],
  });
  await eraseHour(100);
  await expect(world.store.stat(former)).rejects.toMatchObject({ code: 'NOT_FOUND' });
}, 120_000);
