// The writer's maintenance and a querier on one table of spans, whose store counts the reads.
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { appendFiles, planFiles, removeFiles } from '@signaldb/iceberg';
import { createLogger } from '@signaldb/runtime';
import { hashOfTraceId } from '../../packages/storage/side-files/src/trace-index/trace-hashes.ts';
import { epochNs, type TestSpan, traceIdOf, tracesOf } from '../../services/querier/src/testing/spans.ts';
import { TestQuerier, type TestTicket } from '../../services/querier/src/testing/test-querier.ts';
import { TestWorld } from '../../services/querier/src/testing/test-world.ts';
import { eraseFromTable, type MaintenanceStep, maintainTables, writerConfig } from '../../services/writer/src/index.ts';

const hourNs = 3_600_000_000_000n;
/** More files than a search lists at once. */
const [days, filesPerHour] = [12, 4];
const hours = 24 * days;
const nowMs = Number((epochNs + BigInt(hours) * hourNs) / 1_000_000n);

let world: TestWorld;
let reads: string[] = [];

async function commit(spans: readonly TestSpan[]): Promise<void> {
  await world.write('traces', tracesOf(spans));
  await world.commit();
  await world.forgetHot();
}

beforeAll(async () => {
  world = await TestWorld.open();
  const { get } = world.store;
  world.store.get = (key, options) => {
    reads.push(key);
    return get(key, options);
  };
  // Each hour has one trace, with a span in each of its files.
  for (let day = 0; day < days; day++) {
    for (let i = 1; i <= filesPerHour; i++) {
      const spanOf = (hour: number): TestSpan => ({
        ...{ trace: `a${hour}`, id: `${i}`, at: BigInt(hour) * hourNs + BigInt(i), attributes: { [`day${day}`]: 1 } },
        ...(i > 1 && { parent: '1', status: i === 2 ? 2 : 0 }),
      });
      await world.write('traces', tracesOf(Array.from({ length: 24 }, (_, hour) => spanOf(24 * day + hour))));
    }
    await commit(day === 4 ? [{ trace: 'b', id: '1', name: 'job', at: 115n * hourNs, durationNs: 20n * hourNs }] : []);
  }
}, 180_000);
afterAll(() => world.close());

const storedData = (settings: object = {}) => ({
  config: writerConfig.parse({ encoderThreads: 0, deleteGraceMs: 0, ...settings }),
  catalog: world.catalog,
  store: world.store,
  logger: createLogger({ level: 'silent' }),
  signal: new AbortController().signal,
  now: () => nowMs,
});

/** Returns the step's count. */
async function maintain(step: MaintenanceStep, settings: object = {}, now = () => nowMs): Promise<number> {
  const results: { count: number; error?: Error }[] = [];
  await maintainTables({
    ...storedData(settings),
    now,
    steps: [step],
    isDryRun: false,
    report: (one) => results.push(one),
  });
  if (results[0]!.error) throw results[0]!.error;
  return results[0]!.count;
}

/** Asks a querier with empty caches. */
async function ask(ticket: TestTicket, settings: object = { engineThreadsMax: 0 }) {
  const querier = new TestQuerier(world, settings);
  reads = [];
  return (await querier.get(ticket).finally(() => querier.close())).rows;
}

const spansOf = async (traceId: string) => (await ask({ kind: 'trace', traceId })).map((row) => Number(row.span_id));
const filesRead = (suffix: string): number => new Set(reads.filter((key) => key.endsWith(suffix))).size;
const loadTable = async () => (await world.catalog.loadTable('default', 'traces')).metadata;
const target = () => ({ catalog: world.catalog, store: world.store, ns: 'default', table: 'traces' });

async function indexKeys(): Promise<string[]> {
  const folder = `${world.store.keyOf((await loadTable()).location)}/trace-index/`;
  const keys: string[] = [];
  for await (const { key } of world.store.list(folder)) keys.push(key);
  return keys;
}

/** The objects of the index that have the hash of a trace's id. */
async function keysWith(trace: string): Promise<string[]> {
  const hash = Buffer.from(BigUint64Array.of(hashOfTraceId(traceIdOf(trace))).buffer, 2);
  const keys = await indexKeys();
  const contents = await Promise.all(keys.map((key) => world.store.get(key)));
  return keys.filter((_, i) => Buffer.from(contents[i]!).includes(hash));
}

it('indexes stored files, and then reads one range for each day', async () => {
  expect([await spansOf('a30'), filesRead('.trace-filter')]).toEqual([[1, 2, 3, 4], hours * filesPerHour + 1]);
  expect([await maintain('trace-index'), await maintain('trace-index')]).toEqual([hours * filesPerHour + 1, 0]);
  expect(await indexKeys()).toHaveLength(days + 1);
  expect([await spansOf('a30'), filesRead('.trace-filter'), filesRead('.avro')]).toEqual([[1, 2, 3, 4], 4, 2]);
  const sql = `SELECT span_id FROM traces WHERE trace_id IN ('${traceIdOf('a30')}', '${traceIdOf('a99')}')`;
  expect([(await ask({ kind: 'sql', sql })).length, filesRead('.trace-filter')]).toEqual([8, 8]);
  // The manifest list, the root and the segments.
  expect([await spansOf('f'), reads.length]).toEqual([[], 2 + days]);
});

it.each(['{ status = error }', '{} > { status = error }'])('reads only the newest files for %s', async (q) => {
  const rows = await ask({ kind: 'search', q, limit: 3 });
  expect(rows.map((row) => [row.trace_id, JSON.parse(row.service_stats_json as string).shop.spanCount])).toEqual(
    [1, 2, 3].map((age) => [traceIdOf(`a${hours - age}`), filesPerHour]),
  );
  expect(Math.max(filesRead('.parquet'), filesRead('.trace-filter'))).toBeLessThan(40);
  expect(await ask({ kind: 'search', q, limit: 3 }, { engineThreadsMax: 1, engineThreadAfterMs: 0 })).toEqual(rows);
});

it('searches only the files of the traces that a condition names', async () => {
  const q = `{ status = error && (trace:id = "a30" || trace:id = "${traceIdOf('a99')}") }`;
  const rows = await ask({ kind: 'search', q });
  expect([rows.map((row) => row.trace_id), filesRead('.parquet')]).toEqual([['a99', 'a30'].map(traceIdOf), 8]);
  expect(await ask({ kind: 'search', q: '{ trace:id = "a30" || status = error }', limit: 3 })).toHaveLength(3);
});

it('finds a long span in a manifest of the day before, and names of attributes without all footers', async () => {
  const start = epochNs + 134n * hourNs;
  const rows = await ask({ kind: 'search', q: '{ name = "job" }', start, end: start + 1n });
  expect(rows.map((row) => row.trace_id)).toEqual([traceIdOf('b')]);
  expect([(await ask({ kind: 'tags', scope: 'span' })).length, filesRead('.parquet')]).toEqual([days, 256]);
});

it('finds late spans, before and after they are indexed', async () => {
  await commit([30n, 200n].map((hour, i) => ({ trace: 'a30', id: `${5 + i}`, at: hour * hourNs + 9n })));
  expect(await spansOf('a30')).toEqual([1, 2, 3, 4, 5, 6]);
  expect([await maintain('trace-index'), await spansOf('a30')]).toEqual([2, [1, 2, 3, 4, 5, 6]]);
  expect(await indexKeys()).toHaveLength(days + 1);
});

it("follows another engine's removals, files and rollbacks", async () => {
  const metadata = await loadTable();
  const where = [{ column: 'start_time', min: epochNs + 40n * hourNs, max: epochNs + 40n * hourNs + 1n }];
  const { file } = (await planFiles({ metadata, store: world.store, where })).files[0]!;
  const expectSpans = async (ids: readonly number[], unindexed: number) =>
    expect([await spansOf('a40'), await maintain('trace-index'), await spansOf('a40')]).toEqual([ids, unindexed, ids]);
  await removeFiles({ ...target(), remove: [file] });
  await expectSpans([2, 3, 4], 0);
  const copy = `${metadata.location}/data/imported.parquet`;
  await world.store.put(world.store.keyOf(copy), await world.store.get(world.store.keyOf(file['file-path'])));
  await appendFiles({ ...target(), files: [{ ...file, 'file-path': copy }] });
  await expectSpans([1, 2, 3, 4], 1);
  const back = { action: 'set-snapshot-ref', 'ref-name': 'main', ...metadata.refs.main! } as const;
  await world.catalog.commitTable('default', 'traces', { requirements: [], updates: [back] });
  await expectSpans([1, 2, 3, 4], 1);
});

it('does without a damaged or missing segment, and rebuilds it', async () => {
  const [key] = (await keysWith('a50')) as [string];
  await world.store.put(key, (await world.store.get(key)).fill(0, 2000));
  expect(await spansOf('a50')).toEqual([1, 2, 3, 4]);
  await world.store.delete([key]);
  expect(await spansOf('a50')).toEqual([1, 2, 3, 4]);
  expect(await maintain('trace-index')).toBe(24 * filesPerHour);
  expect([await spansOf('a50'), filesRead('.trace-filter')]).toEqual([[1, 2, 3, 4], 4]);
});

it('drops the segments of expired days, and follows compaction', async () => {
  await maintain('retention', { retention: '*=4h' });
  await maintain('trace-index');
  expect([await keysWith('a50'), await spansOf('a50'), (await indexKeys()).length]).toEqual([[], [], 2]);
  expect(await maintain('compaction', { compactFilesMin: 2, mergedHoursBytesMax: 0 })).toBeGreaterThan(0);
  expect(await spansOf('a285')).toEqual([1, 2, 3, 4]);
  await maintain('trace-index');
  expect([await spansOf('a285'), filesRead('.trace-filter')]).toEqual([[1, 2, 3, 4], 1]);
}, 120_000);

it('leaves no unused object after the search for orphans, and no hash of an erased trace', async () => {
  const used = await indexKeys();
  const [key] = (await keysWith('a285')) as [string];
  const leaveCopy = async () => world.store.put(key.slice(0, -36) + crypto.randomUUID(), await world.store.get(key));
  await leaveCopy();
  await maintain('orphans', { orphanAgeMsMin: 0 }, () => Date.now() + 1000);
  expect(await indexKeys()).toEqual(used);
  await leaveCopy();
  const erasure = { where: `trace_id = '${traceIdOf('a285')}'`, countRows: async () => (await spansOf('a285')).length };
  await eraseFromTable({ ...storedData(), ...erasure, tenant: 'default', table: 'traces' });
  expect([await keysWith('a285'), await spansOf('a286'), filesRead('.trace-filter')]).toEqual([[], [1, 2, 3, 4], 1]);
}, 120_000);
