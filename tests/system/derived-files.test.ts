// The day index never changes a result: not while it is partial, outdated or damaged either.
// trace-index.long.test.ts and day-index.long.test.ts count the requests that it saves.
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { epochNs, traceIdOf, tracesOf } from '../../services/querier/src/testing/spans.ts';
import { TestQuerier } from '../../services/querier/src/testing/test-querier.ts';
import { TestWorld } from '../../services/querier/src/testing/test-world.ts';
import { type MaintenanceStep, maintainTables, writerConfig } from '../../services/writer/src/index.ts';
import { rollUpKinds } from '../../services/writer/src/side-files/roll-up-kinds.ts';

const hourNs = 3_600_000_000_000n;
const hours = 68;
const endMs = Number((epochNs + BigInt(hours) * hourNs) / 1_000_000n);
/** A search looks back for a day at most. */
const spanHours = 20;

let world: TestWorld;
let spans: { readonly trace: string; readonly id: string; readonly hour: number }[] = [];
let lastId = 0;

/** Hours that are 40 apart share a trace. */
async function commit(inHours: readonly number[]): Promise<void> {
  const added = inHours.map((hour) => ({ trace: `a${hour % 40}`, id: `${++lastId}`, hour }));
  const durationNs = BigInt(spanHours) * hourNs;
  const spanOf = (span: (typeof added)[number]) => ({
    ...span,
    name: span.id,
    at: BigInt(span.hour) * hourNs + 7n,
    durationNs,
  });
  await world.write('traces', tracesOf(added.map(spanOf)));
  await world.commit();
  await world.forgetHot();
  spans.push(...added);
}

async function maintain(steps: MaintenanceStep[], settings: object = {}, nowMs = endMs): Promise<void> {
  await maintainTables({
    config: writerConfig.parse({ encoderThreads: 0, deleteGraceMs: 0, ...settings }),
    catalog: world.catalog,
    store: world.store,
    logger: createLogger({ level: 'silent' }),
    signal: new AbortController().signal,
    now: () => nowMs,
    steps,
    isDryRun: false,
    report: ({ error }) => expect(error).toBeUndefined(),
  });
}

async function keysLike(pattern: RegExp): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of world.store.list('')) if (pattern.test(key)) keys.push(key);
  return keys;
}
const derivedKeys = () => keysLike(/\/trace-index\//);

/** Asks a querier with empty caches. */
async function expectAllSpans({ readsAllFiles = false } = {}): Promise<void> {
  const querier = new TestQuerier(world, { engineThreadsMax: 0 }, `${world.dir}/${randomUUID()}`);
  await using _ = { [Symbol.asyncDispose]: () => querier.close() };
  const idsOf = (some: typeof spans) => some.map(({ id }) => id).sort();
  for (const trace of ['a0', 'a23', 'a30', 'a31']) {
    const { rows } = await querier.get({ kind: 'trace', traceId: traceIdOf(trace) });
    expect(rows.map(({ name }) => name).sort()).toEqual(idsOf(spans.filter((span) => span.trace === trace)));
  }
  // Only the last span still runs then.
  const start = epochNs + BigInt(spans.at(-1)!.hour + spanHours) * hourNs;
  expect((await querier.get({ kind: 'search', q: '{}', start, end: start + 1n })).rows).toHaveLength(1);
  if (!readsAllFiles) return;
  const { rows } = await querier.get({ kind: 'tag_values', tag: 'name' });
  expect(rows.map(({ value }) => value).sort()).toEqual(idsOf(spans));
}

beforeAll(async () => {
  world = await TestWorld.open();
  world.store.uri = (key) => `s3://bucket/${key}`;
  world.store.keyOf = (uri) => uri.slice('s3://bucket/'.length);
  await commit([...Array(hours).keys()]);
  await maintain(['trace-index', 'roll-ups']);
});
afterAll(() => world.close());

it('keeps them when orphans are deleted', async () => {
  const keys = await derivedKeys();
  // The root, and for each of three days a segment of ids and one of each kind of roll-up.
  expect(keys).toHaveLength(1 + 3 * (1 + rollUpKinds.filter(({ tables }) => tables.includes('traces')).length));
  await maintain(['orphans'], { orphanAgeMsMin: 0 }, Date.now() + 60_000);
  expect(await derivedKeys()).toEqual(keys);
});

it('counts spans from roll-ups, and from files if the steps divide their intervals', async () => {
  const querier = new TestQuerier(world, { engineThreadsMax: 0 }, `${world.dir}/${randomUUID()}`);
  await using _ = { [Symbol.asyncDispose]: () => querier.close() };
  const range = { start: epochNs, end: epochNs + 3n * hourNs - hourNs / 2n, exemplars: 0 };
  const get = jest.spyOn(world.store, 'get');
  for (const step of [hourNs, hourNs / 30n]) {
    const { rows } = await querier.get({ kind: 'metrics', q: '{} | count_over_time() by (name)', ...range, step });
    const totals = rows.map(({ samples }) => [...(samples as number[])].reduce((a, b) => a + b));
    expect([totals.slice(0, 3), get.mock.calls.some(([key]) => key.includes('/data/'))]).toEqual([
      [1, 1, 1],
      step < hourNs,
    ]);
  }
  get.mockRestore();
});

it('finds new spans while none, some or all of their files are indexed', async () => {
  const before = await keysLike(/\/data\//);
  await commit([70, 71]);
  await expectAllSpans({ readsAllFiles: true });
  const added = (await keysLike(/\/data\//)).filter((key) => !before.includes(key));
  const hidden = added.filter((key) => key.startsWith(added[0]!));
  const contents = await Promise.all(hidden.map((key) => world.store.get(key)));
  await world.store.delete(hidden);
  await maintain(['trace-index']);
  await Promise.all(hidden.map((key, i) => world.store.put(key, contents[i]!)));
  await expectAllSpans();
  await maintain(['trace-index']);
  await expectAllSpans();
});

it('follows the removal of files', async () => {
  await maintain(['retention', 'trace-index'], { retention: `*=${hours - 20}h` });
  spans = spans.filter(({ hour }) => hour >= 20);
  await expectAllSpans();
});

it('does without damaged segments', async () => {
  const roots = JSON.stringify((await world.catalog.loadTable('default', 'traces')).metadata.properties);
  for (const key of await derivedKeys())
    if (!roots.includes(key.slice(-36))) await world.store.put(key, (await world.store.get(key)).fill(0xff, 8));
  await expectAllSpans({ readsAllFiles: true });
});

it('deletes the bundles of version 0.5', async () => {
  const updates = { 'signaldb.bundles': `${randomUUID()} 0000000000000/a` };
  const { metadata } = await world.catalog.commitTable('default', 'traces', {
    requirements: [],
    updates: [{ action: 'set-properties', updates }],
  });
  await world.store.put(`${world.store.keyOf(metadata.location)}/bundles/${randomUUID()}`, new Uint8Array(1));
  await maintain(['roll-ups']);
  expect(await keysLike(/\/bundles\//)).toEqual([]);
  expect((await world.catalog.loadTable('default', 'traces')).metadata.properties['signaldb.bundles']).toBeUndefined();
});
