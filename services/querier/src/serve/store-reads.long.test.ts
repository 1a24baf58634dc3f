// Each request to an object store takes tens of milliseconds, so these tests count what queries with empty caches fetch.
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { sideFileOf } from '@signaldb/tables';
import { buildSummary } from '@signaldb/trace-engine/build-summary';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier, type TestTicket } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const [files, rows] = [4, 20_000];
const hex = (text: string, length: number) => createHash('sha512').update(text).digest('hex').slice(0, length);
const traceOf = (file: number, row: number) => hex(`${file} ${row >> 3}`, 32);
const nsOf = (file: number, row: number) => (file * rows + row) * 1_000_000;
let world: TestWorld;

beforeAll(async () => {
  world = await TestWorld.open();
  for (let file = 0; file < files; file++) {
    const all = Array.from({ length: rows }, (_, row) => ({ row, trace: traceOf(file, row), at: nsOf(file, row) }));
    const spans = all.map(({ row, ...span }) => {
      const attributes = { 'http.route': `/${row % 5}`, payload: hex(`${file} ${row}`, 128) };
      return { ...span, id: hex(`${row}`, 16), service: `shop${row % 3}`, attributes };
    });
    const logRecords = all.map(({ row, trace, at }) => ({
      timeUnixNano: String(epochNs + BigInt(at)),
      traceId: trace,
      severityText: 'INFO',
      body: {
        stringValue: `${file === 1 && row === 9000 ? 'quarantined' : 'sent'} ${hex(`${file} ${row}`, 12).split('').join(' ')}`,
      },
    }));
    await world.write('traces', tracesOf(spans));
    await world.write('logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
    await world.commit();
  }
  await world.forgetHot();
  // Maintenance adds these.
  for await (const { key } of world.store.list('')) {
    if (!/\/traces[^/]*\/data\/[^.]+\.parquet$/.test(key)) continue;
    const summary = await buildSummary(bytesReader(await world.store.get(key)));
    await world.store.put(sideFileOf(key, 'spanSummary'), summary);
  }
});
afterAll(() => world.close());

const range = { start: epochNs, end: epochNs + 100_000_000_000n };
const logSearch = { kind: 'log_search', ...range, limit: 10, direction: 'backward' } as const;
const all = '{service_name=~".+"}';

// All queries read the manifest list and a manifest of each file.
it.each<[string, TestTicket, number, number]>([
  ['a trace by its id', { kind: 'trace', traceId: traceOf(2, 9000) }, 11, 2000],
  ['the newest traces of a service', { kind: 'search', q: '{ resource.service.name = "shop1" }', limit: 5 }, 15, 900],
  ['a search without a match', { kind: 'search', q: '{ span.http.route = "/none" }', ...range }, 13, 700],
  [
    'a rate by service',
    { kind: 'metrics', q: '{} | rate() by (resource.service.name)', ...range, exemplars: 0 },
    17,
    1500,
  ],
  ['the values of a tag', { kind: 'tag_values', tag: 'resource.service.name', ...range }, 13, 350],
  ['the newest lines', { ...logSearch, q: all }, 13, 650],
  ['a rare word', { ...logSearch, q: `${all} |= "quarantined"` }, 17, 650],
  ['the lines of a trace', { ...logSearch, q: `${all} | trace_id="${traceOf(2, 9000)}"` }, 18, 650],
])('%s takes few requests and bytes, and none the second time', async (_, ticket, requestsMax, kilobytesMax) => {
  const querier = new TestQuerier(world);
  const get = jest.spyOn(world.store, 'get');
  try {
    await querier.get(ticket);
    const answers: Uint8Array[] = await Promise.all(
      get.mock.results.map(({ value }) => (value as Promise<Uint8Array>).catch(() => new Uint8Array())),
    );
    expect(answers.length).toBeLessThanOrEqual(requestsMax);
    expect(answers.reduce((sum, { length }) => sum + length, 0) / 1000).toBeLessThanOrEqual(kilobytesMax);
    await querier.get(ticket); // Lines are cached when they are read for the second time.
    get.mockClear();
    await querier.get(ticket);
    expect(get).not.toHaveBeenCalled();
  } finally {
    get.mockRestore();
    await querier.close();
  }
});
