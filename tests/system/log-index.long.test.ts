// The writer's maintenance and a querier on a table of logs with a file for each hour, in a store that counts the reads.
import { hash, randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { parsePromqlResult } from '../../packages/protocol/src/index.ts';
import { TestQuerier, type TestTicket } from '../../services/querier/src/testing/test-querier.ts';
import { TestWorld } from '../../services/querier/src/testing/test-world.ts';
import { maintainTables, writerConfig } from '../../services/writer/src/index.ts';

const [hours, hourNs] = [40, 3_600_000_000_000n];
const timeOf = (hour: number): bigint => 1_735_689_600_000_000_000n + BigInt(hour * 3600e9);
const idOf = (hour: number): string => hash('md5', String(hour));
const all = { q: '{service_name=~".+"}', start: timeOf(0), end: timeOf(hours) };
let world: TestWorld;
const filesRead = new Set<string>();

/** A line for each time, of the service `batch` in the hour 3. */
async function write(times: readonly number[]): Promise<void> {
  const resourceLogs = times.map((hour) => ({
    resource: {
      attributes: [
        { key: 'team', value: { stringValue: 'red' } },
        { key: 'service.name', value: { stringValue: Math.floor(hour) === 3 ? 'batch' : 'shop' } },
      ],
    },
    scopeLogs: [{ logRecords: [{ timeUnixNano: `${timeOf(hour)}`, body: { stringValue: `id=${idOf(hour)}` } }] }],
  }));
  await world.write('logs', { resourceLogs });
}

const rollUp = () =>
  maintainTables({
    config: writerConfig.parse({ encoderThreads: 0, deleteGraceMs: 0 }),
    catalog: world.catalog,
    store: world.store,
    logger: createLogger({ level: 'silent' }),
    signal: new AbortController().signal,
    now: Date.now,
    steps: ['roll-ups'],
    isDryRun: false,
    report: ({ error }) => expect(error).toBeUndefined(),
  });

const newQuerier = () => new TestQuerier(world, { engineThreadsMax: 0 }, `${world.dir}/${randomUUID()}`);

/** Returns the result, and the number of data files of which a querier with empty caches has read anything. */
async function ask(ticket: TestTicket): Promise<[result: string, files: number]> {
  const querier = newQuerier();
  filesRead.clear();
  const { rows } = await querier.get(ticket).finally(() => querier.close());
  return [JSON.stringify(rows, (_, value) => (typeof value === 'bigint' ? String(value) : value)), filesRead.size];
}

const search = (q: string): TestTicket => ({ kind: 'log_search', ...all, q, limit: 9, direction: 'backward' });
const count = (logs: string): TestTicket => {
  const q = `sum by (service_name) (count_over_time(${logs} [1h]))`;
  return { kind: 'log_metrics', ...all, q, stepNs: hourNs, seriesMax: 9, isPartialAllowed: false };
};

beforeAll(async () => {
  world = await TestWorld.open();
  await write(Array.from({ length: 2 * hours }, (_, i) => i / 2));
  // Only a search in a large table asks for the ids.
  world.claimedRows = 2_000_000;
  await world.commit();
  await world.forgetHot();
  const { get } = world.store;
  world.store.get = (key, options) => {
    if (key.includes('/data/')) filesRead.add(key.replace(/\.[^/]*$/, ''));
    return get(key, options);
  };
}, 120_000);
afterAll(() => world.close());

it('gives the same results from few files', async () => {
  const cases: [TestTicket, files: number][] = [
    [count(all.q), 0],
    [{ kind: 'log_label_values', ...all, label: 'service_name', start: timeOf(3.75) }, 0],
    [count('{service_name="batch"} |= "id"'), 1],
    [{ ...count(all.q), restrictions: [{ tenant: 'default', selectors: ['{service_name="batch"}'] }] }, 0],
    // This attribute isn't a stream label.
    [{ ...count(all.q), restrictions: [{ tenant: 'default', selectors: ['{team="red"}'] }] }, hours],
    // The first window doesn't wait for the index.
    [search('{service_name="batch"}'), 7 + 1],
    [search(`${all.q} |= "${idOf(30)}"`), 2 + 1],
    [search(`${all.q} | search "${idOf(-1)}"`), 2],
  ];
  const expected = [];
  for (const [ticket, files] of cases) expected.push([(await ask(ticket))[0], files]);
  await rollUp();
  for (const [i, [ticket]] of cases.entries()) expect(await ask(ticket)).toEqual(expected[i]);
}, 120_000);

it('finds a late line before and after its commit, also in a querier that has cached the results', async () => {
  const tickets = [count(all.q), search(`${all.q} |= "${idOf(7.25)}"`)];
  const querier = newQuerier();
  const results = async () => {
    const [counted, found] = await Promise.all(tickets.map((ticket) => querier.get(ticket)));
    const result = parsePromqlResult(counted!.batches);
    const values = 'series' in result ? result.series.flatMap((series) => [...series.values]) : [];
    return [values.reduce((sum, value) => sum + value), found!.rows.length];
  };
  try {
    expect(await results()).toEqual([2 * hours, 0]);
    // The first of these equals a stored line. It counts too, as all records of OTLP do.
    for (const step of [() => write([7, 7.25]), () => world.commit().then(() => world.forgetHot()), rollUp]) {
      await step();
      expect(await results()).toEqual([2 * hours + 2, 1]);
    }
  } finally {
    await querier.close();
  }
  expect((await ask(tickets[0]!))[1]).toBe(0);
}, 120_000);
