// The writer's maintenance and a querier on tables with a file for each hour, in a store that counts the reads.
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ObjectStoreError } from '@signaldb/object-store';
import { createLogger } from '@signaldb/runtime';
import { hoursOfSegment } from '../../packages/storage/side-files/src/day-index/index.ts';
import { parseRoot, rootNameOf } from '../../packages/storage/side-files/src/trace-index/index.ts';
import { epochNs, type TestSpan, traceIdOf, tracesOf } from '../../services/querier/src/testing/spans.ts';
import { TestQuerier, type TestTicket } from '../../services/querier/src/testing/test-querier.ts';
import { TestWorld } from '../../services/querier/src/testing/test-world.ts';
import { eraseFromTable, type MaintenanceStep, maintainTables, writerConfig } from '../../services/writer/src/index.ts';

const hourNs = 3_600_000_000_000n;
const hours = 34;
const offsets = Array.from({ length: hours }, (_, hour) => BigInt(hour) * hourNs);
const range = { start: epochNs, end: epochNs + BigInt(hours) * hourNs };
const [startMs, endMs] = [Number(range.start / 1_000_000n), Number(range.end / 1_000_000n)];

let world: TestWorld;
let reads: string[] = [];
/** A store that has been silent for a second fails all optional reads. */
let isSlow = false;

async function commit(spans: readonly TestSpan[]): Promise<void> {
  await world.write('traces', tracesOf(spans));
  await world.commit();
  await world.forgetHot();
}

beforeAll(async () => {
  world = await TestWorld.open();
  world.hasSeriesIndexes = true;
  const { get } = world.store;
  world.store.uri = (key) => `s3://bucket/${key}`;
  world.store.keyOf = (uri) => uri.slice('s3://bucket/'.length);
  world.store.get = (key, options) => {
    reads.push(key);
    if (isSlow && options?.isOptional) return Promise.reject(new ObjectStoreError('UNAVAILABLE', 'no response'));
    return get(key, options);
  };
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
  const times = offsets.map((at) => ({ timeUnixNano: `${epochNs + at}` }));
  const logRecords = times.map((time, i) => ({ ...time, body: { stringValue: i % 2 ? `declined ${i}` : 'served' } }));
  const metrics = [{ name: 'queue', gauge: { dataPoints: times.map((time, asDouble) => ({ ...time, asDouble })) } }];
  await world.write('logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  await world.write('metrics', { resourceMetrics: [{ resource, scopeMetrics: [{ metrics }] }] });
  await commit(offsets.map((at, hour) => ({ trace: `a${hour}`, id: '1', name: `hour ${hour}.`, at })));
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

/** The keys of all stored objects of the spans' index, of those that it uses, and of the segments that have an hour. */
async function indexWith(hour: number): Promise<{ all: string[]; used: string[]; found: string[] }> {
  const { store } = world;
  const { location, properties } = (await world.catalog.loadTable('default', 'traces')).metadata;
  const folder = `${store.keyOf(location)}/trace-index/`;
  const root = { name: rootNameOf(properties)! };
  const { segments, rollUps = [] } = parseRoot(await store.get(folder + root.name));
  const keysOf = (objects: readonly { name: string }[]) => objects.map(({ name }) => folder + name).sort();
  const all: string[] = [];
  for await (const { key } of store.list(folder)) all.push(key);
  const found = rollUps.filter((segment) => hoursOfSegment(segment).includes(Math.floor(startMs / 3_600_000) + hour));
  return { all: all.sort(), used: keysOf([root, ...segments, ...rollUps]), found: keysOf(found) };
}

it('gives the same results in each language, and opens few files', async () => {
  const q = 'sum(count_over_time({service_name="shop"}[1h]))';
  const tickets: TestTicket[] = [
    names,
    { kind: 'log_metrics', q, ...range, stepNs: hourNs, seriesMax: 9, isPartialAllowed: false },
    { kind: 'promql', q: 'queue', startMs, endMs, stepMs: 3_600_000 },
  ];
  const expected = [];
  for (const ticket of tickets) {
    expected.push(JSON.stringify(await ask(ticket)));
    expect(objectsRead('data')).toBeGreaterThanOrEqual(hours);
  }
  expect([await maintain('roll-ups'), await maintain('roll-ups')]).toEqual([3 * hours, 0]);
  for (const settings of [{}, { engineThreadsMax: 1, engineThreadAfterMs: 0 }])
    for (const [i, ticket] of tickets.entries()) {
      expect(JSON.stringify(await ask(ticket, settings))).toEqual(expected[i]);
      expect([ticket.kind, settings, Math.max(8, objectsRead('data'))]).toEqual([ticket.kind, settings, 8]);
    }
}, 360_000);

it('waits for the roll-ups of a slow store instead of reading all files', async () => {
  isSlow = true;
  const found = await ask(names).finally(() => {
    isSlow = false;
  });
  expect([found.length, objectsRead('data')]).toEqual([hours, 0]);
}, 120_000);

it('finds late rows, does without a damaged or missing segment, and rebuilds it', async () => {
  await commit([{ trace: 'c', id: '1', name: 'late', at: 2n * hourNs }]);
  const { found } = await indexWith(24);
  for (const key of found) await world.store.put(key, (await world.store.get(key)).fill(0, 20));
  expect(await ask(names)).toHaveLength(hours + 1);
  await world.store.delete(found);
  expect(await ask(names)).toHaveLength(hours + 1);
  await maintain('roll-ups');
  expect([(await ask(names)).length, objectsRead('data')]).toEqual([hours + 1, 0]);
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
  const { all, found } = await indexWith(30);
  const leaveCopy = async () =>
    world.store.put(found[0]!.slice(0, -36) + randomUUID(), await world.store.get(found[0]!));
  async function expectGone(hour: number): Promise<void> {
    const left = await indexWith(hour);
    expect([left.found, left.all]).toEqual([[], left.used]);
  }
  await leaveCopy();
  await maintain('orphans', { orphanAgeMsMin: 0 }, () => Date.now() + 60_000);
  expect((await indexWith(30)).all).toEqual(all);
  await leaveCopy();
  await eraseHour(30);
  await expectGone(30);
  await maintain('retention', { retention: '*=24h' });
  await maintain('roll-ups');
  await expectGone(3);

  const [former] = (await indexWith(20)).found as [string];
  const location = `${(await world.catalog.loadTable('default', 'traces')).metadata.location}-moved`;
  await world.catalog.commitTable('default', 'traces', {
    requirements: [],
    updates: [{ action: 'set-location', location }],
  });
  await eraseHour(20);
  await expect(world.store.stat(former)).rejects.toMatchObject({ code: 'NOT_FOUND' });
}, 120_000);
