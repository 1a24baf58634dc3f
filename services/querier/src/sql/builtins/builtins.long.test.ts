import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { epochNs, type TestSpan, traceIdOf, tracesOf } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
const ms = 1_000_000;
const span = (id: string, parent: string | undefined, from: number, to: number, more: Partial<TestSpan> = {}): TestSpan => ({
  trace: 'a',
  id,
  name: id,
  ...(parent !== undefined && { parent }),
  at: from * ms,
  durationNs: (to - from) * ms,
  ...more,
}); // biome-ignore format: one value
const entry = (key: string, value: object) => ({ key, value });
const otherLogs = [
  { severityNumber: 17, severityText: 'ERROR', body: { stringValue: 'Zahlung ÜBER 5 €\nabgelehnt' } },
  {
    severityNumber: 14,
    severityText: '400',
    body: {
      kvlistValue: {
        values: [
          entry('msg', { stringValue: 'disk "sda" at C:\\data is full' }),
          entry('used', { arrayValue: { values: [{ intValue: '97' }, { doubleValue: 0.5 }, { boolValue: true }] } }),
        ],
      },
    },
  },
  { severityText: 'Warning', body: { bytesValue: Buffer.from('raw line').toString('base64') } },
  { severityText: 'CRITICAL', body: { bytesValue: '/w==' } },
  { severityText: 'ERROR2' },
  { severityText: 'audit' },
  {},
].map((record, i) => ({ ...record, timeUnixNano: String(epochNs + BigInt(i) * 1000n) }));
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  await world.write(
    'traces',
    tracesOf([
      span('1', undefined, 0, 100, { kind: 2 }),
      span('2', '1', 10, 50),
      // Overlaps with the previous span, and ends after its parent.
      span('3', '1', 30, 120, { status: 2 }),
      span('4', '2', 20, 30),
      // In trace b, one span was sent twice and lacks its parent, and another one is its own parent. Trace c is a cycle.
      span('5', '4', 22, 24, { trace: 'b' }),
      span('5', '4', 22, 24, { trace: 'b' }),
      span('6', '6', 30, 31, { trace: 'b' }),
      span('7', '8', 40, 41, { trace: 'c' }),
      span('8', '7', 40, 41, { trace: 'c' }),
      span('9', undefined, 0, 3, { trace: 'd', service: 'cart', kind: 1, status: 2 }),
      span('e', undefined, 3_600_000, 3_600_001, { trace: 'e', service: 'cart', kind: 5 }),
    ]),
  );
  const body = (text: string, second: number) => ({
    timeUnixNano: String(epochNs + BigInt(second) * 1_000_000_000n),
    traceId: traceIdOf('a'),
    body: { stringValue: text },
    severityNumber: 13,
  });
  const logRecords = [body('Payment declined', 2), body('started', 1)];
  await world.write('logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
  await world.write('logs', { resourceLogs: [{ scopeLogs: [{ logRecords: otherLogs }] }] }, 'other');
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

const rows = async (sql: string) => (await querier.sql(sql)).rows.map((row) => Object.values(row));

describe('trace_tree', () => {
  it('puts children under their parents by time, and takes their time off once', async () => {
    expect(await rows("SELECT span, offset_ms, duration_ms, self_ms FROM trace_tree('A')")).toEqual([
      ['1', 0, 100, 10],
      ['  2', 10, 40, 30],
      ['    4', 20, 10, 10],
      ['  3', 30, 90, 90],
    ]);
  });

  it('gives a span that came twice once, and takes those without a parent for roots', async () => {
    expect(await rows("SELECT span, depth FROM trace_tree('b')")).toEqual([
      ['5', 0],
      ['6', 0],
    ]);
    expect(await rows("SELECT span FROM trace_tree('c')")).toEqual([]);
    expect(await rows("SELECT span FROM trace_tree('no such')")).toEqual([]);
  });

  it('is a table like others', async () => {
    const sql = `SELECT t.trace_id, max(tree.depth) AS depth FROM (SELECT DISTINCT trace_id FROM traces) t, trace_tree(t.trace_id) tree
      GROUP BY ALL ORDER BY ALL LIMIT 2`;
    expect(await rows(sql)).toEqual([
      [traceIdOf('a'), 2],
      [traceIdOf('b'), 0],
    ]);
  });
});

describe('what is calculated over many spans', () => {
  it('is of requests: spans of servers and consumers, and roots', async () => {
    expect(await rows('SELECT service_name, requests, errors, error_rate, max_ms FROM latency_by_service()')).toEqual([
      ['cart', 2n, 1n, 0.5, 3],
      ['shop', 1n, 0n, 0, 100],
    ]);
    expect(await rows("SELECT * FROM latency_histogram('cart')")).toEqual([
      [1, 2, 1n, 0n],
      [2, 4, 1n, 1n],
    ]);
    expect(await rows('SELECT hour(bucket), service_name, requests, errors FROM error_rate(INTERVAL 1 hour)')).toEqual([
      [0n, 'cart', 1n, 1n],
      [0n, 'shop', 1n, 0n],
      [1n, 'cart', 1n, 0n],
    ]);
  });

  it('has percentiles within 1 %, also beside a gap, and no duration for a span without an end', async () => {
    const durationsNs = [...Array.from({ length: 2000 }, (_, i) => (i < 1900 ? 10 * ms + i : 5000 * ms)), -epochNs];
    const spans = durationsNs.map((durationNs, i) => ({ trace: 'b', id: `${i + 1}`, durationNs }));
    await world.write('traces', tracesOf(spans), 'gap');
    const values = async (sql: string) => (await querier.sql(sql, { tenant: 'gap' })).rows.flatMap(Object.values);
    const latencies = 'SELECT requests, p50_ms, p95_ms, p99_ms, max_ms FROM latency_by_service()';
    expect(await values(latencies)).toEqual([2001n, 10, 10, 5000, 5000]);
    expect(await values('SELECT count(end_time), min(duration_ms) FROM spans')).toEqual([2000n, 10]);
    expect(await values("SELECT sum(requests)::INT FROM latency_histogram('shop')")).toEqual([2000]);
    expect(await values("SELECT count(duration_ms), count(self_ms) FROM trace_tree('b')")).toEqual([2000n, 2000n]);
  });

  it('is of the times asked for', async () => {
    const later = "to_ns('2026-01-01 00:30:00')";
    expect(await rows(`SELECT service_name, requests FROM latency_by_service(${later})`)).toEqual([['cart', 1n]]);
    expect(await rows(`SELECT requests FROM latency_by_service(until := ${later})`)).toEqual([[1n], [1n]]);
  });
});

describe('logs', () => {
  it('are found by trace and by words', async () => {
    expect(await rows("SELECT body FROM logs_of_trace('A')")).toEqual([['started'], ['Payment declined']]);
    expect(await rows("SELECT body FROM search_logs('PAYMENT')")).toEqual([['Payment declined']]);
    expect(await rows("SELECT body FROM search_logs('')")).toEqual([['Payment declined'], ['started']]);
    expect(await rows("SELECT body FROM search_logs('%')")).toEqual([]);
    expect(await rows('SELECT severity FROM log_lines')).toEqual([['warn'], ['warn']]);
  });

  const other = async (sql: string) => (await querier.sql(sql, { tenant: 'other' })).rows.flatMap(Object.values);

  it('have their severities by number, or else by the meaning of the text', async () => {
    const severities = ['error', 'warn', 'warn', 'critical', 'error', 'audit', null];
    expect(await other('SELECT severity FROM log_lines ORDER BY time')).toEqual(severities);
    const errors = "SELECT severity_text FROM log_lines WHERE severity = 'ERROR' ORDER BY time";
    expect(await other(errors)).toEqual(['ERROR', 'ERROR2']);
  });

  it.each([
    [' abgelehnt  über ', [0n]],
    ['full "sda" c:\\data MSG', [1n]],
    ['97 0.5 true', [1n]],
    ['line raw', [2n]],
    ['value', []],
    ['abgelehnt disk', []],
  ])('are found by the words %j of their content', async (words, records) => {
    expect(await other(`SELECT time % 10000 // 1000 FROM search_logs('${words}')`)).toEqual(records);
  });
});

describe('moments', () => {
  it.each<[sql: string, answer: unknown]>([
    ["to_ns('2026-01-01')", epochNs],
    ["to_ns(DATE '2026-01-01')", epochNs],
    ["to_ns(TIMESTAMP '2026-01-01 00:00:00.000001')", epochNs + 1000n],
    ["to_ns(TIMESTAMPTZ '2026-01-01 01:00:00+01')", epochNs],
    ["to_ns(TIMESTAMP_NS '2026-01-01 00:00:00.000000001')", epochNs + 1n],
    ["to_ns('2026-01-01 02:00:00.000000001+02'::TIMESTAMPTZ_NS)", epochNs + 1n],
    ["to_ns(TIMESTAMP_NS 'infinity')", 2n ** 63n - 1n],
    [`to_ns(${epochNs})`, epochNs],
    [`from_ns(${epochNs + 1500n})::VARCHAR`, '2026-01-01 00:00:00.000001'],
    [`typeof(from_ns(${epochNs}))`, 'TIMESTAMP'],
    [`time_bucket('15 minutes', ${epochNs + 1_000_000_000_000n})::VARCHAR`, '2026-01-01 00:15:00'],
    [`time_bucket(INTERVAL 1 day, ${epochNs + 1n})::VARCHAR`, '2026-01-01 00:00:00'],
    ["time_bucket('1 hour', TIMESTAMP '2026-01-01 10:59:59')::VARCHAR", '2026-01-01 10:00:00'],
    ["time_bucket('1 hour', '2026-01-01 10:59:59')::VARCHAR", '2026-01-01 10:00:00'],
    ["time_bucket('1 month', DATE '2026-01-31')::VARCHAR", '2026-01-01'],
    ["to_ns('2026-01-01T02:00:00+02:00')", epochNs],
    ["to_ns('2025-12-31 18:30:00.0000001-0530')", epochNs + 100n],
    ["to_ns('2026-01-01 01:00:00.123456789 Europe/Berlin')", epochNs + 123_456_789n],
    ["to_ns(TIMESTAMP_S '2026-01-01')", epochNs],
    [
      "[to_ns('infinity'), to_ns(DATE '9999-12-31'), -to_ns('0001-01-01')]::VARCHAR",
      `[${Array(3)
        .fill(2n ** 63n - 1n)
        .join(', ')}]`,
    ],
    [`from_ns(${epochNs}::DOUBLE)::VARCHAR`, '2026-01-01 00:00:00'],
    ["time_bucket('1 hour', '2026-01-01T12:30:00+02:00')::VARCHAR", '2026-01-01 10:00:00'],
    [`time_bucket('1 day', ${epochNs}, 'America/New_York')::VARCHAR`, '2025-12-31 05:00:00+00'],
    [`time_bucket('1 day', ${epochNs}, INTERVAL 6 hours)::VARCHAR`, '2025-12-31 06:00:00'],
    [`time_bucket('7 days', ${epochNs}, to_ns('2025-12-28'))::VARCHAR`, '2025-12-28 00:00:00'],
    [`date_bin('7 days', ${epochNs + 1n}, TIMESTAMP '1970-01-01')::VARCHAR`, '2026-01-01 00:00:00'],
    [
      "date_bin('1 day', TIMESTAMPTZ '2026-01-01 12:00:00+00', '1970-01-01T00:00:00+02:00')::VARCHAR",
      '2025-12-31 22:00:00+00',
    ],
    ['now() - ago(INTERVAL 1 hour) = INTERVAL 1 hour', true],
    ["ago('1 hour') < now() AND ago('1 hour') < to_ns(now())", true],
    ["ago('1 day')::DATE = current_date - 1", true],
    [`from_ns(${epochNs}) = '2026-01-01T02:00:00+02:00'`, true],
    ["abs(to_ns(now()) - ago('1 hour')) = 3600 * 1000000000::BIGINT", true],
    ['ago(INTERVAL 1 hour) < to_ns(now())', true],
    ['from_ns(NULL) IS NULL', true],
    [`attribute([{'key': 'a', 'value': '{"intValue":"5"}'}], 'a')`, '5'],
    [`attribute([{'key': 'a', 'value': '{"stringValue":"x"}'}], 'b') IS NULL`, true],
    [`attribute_text('{"boolValue":false}')`, 'false'],
    [`attribute_text('{"arrayValue":{"values":[]}}')`, '{"arrayValue":{"values":[]}}'],
  ])('%s', async (sql, answer) => {
    expect(await rows(`SELECT ${sql} AS a`)).toEqual([[answer]]);
  });
});

it('time_bucket has every form of DuckDB’s own, with the same result', async () => {
  const forms = ['DATE', 'TIMESTAMP', 'TIMESTAMP_NS', 'TIMESTAMPTZ'].flatMap((type) => {
    const moment = `${type} '2026-03-29 12:00:00'`;
    const zones = type === 'TIMESTAMPTZ' ? [", 'Europe/Berlin'"] : [];
    return ['', ', INTERVAL 1 day', `, ${type} '2026-01-02'`, ...zones].map(
      (rest) => `(INTERVAL 3 days, ${moment}${rest})`,
    );
  });
  const results = (name: string) =>
    rows(`SELECT ${forms.map((form, i) => `typeof(${name}${form}) || ${name}${form} AS c${i}`).join(', ')}`);
  expect(await results('time_bucket')).toEqual(await results('system.main.time_bucket'));
});

it('a table of the tenant’s own comes before a view of ours', async () => {
  await world.catalog.createNamespace('own');
  const fields = [{ id: 1, name: 'mine', required: false, type: 'long' }];
  await world.catalog.createTable('own', { name: 'spans', schema: { type: 'struct', 'schema-id': 0, fields } });
  const { schema } = await querier.sql('SELECT * FROM spans', { tenant: 'own' });
  expect(schema!.names).toEqual(['mine']);
  expect((await querier.sql("SELECT * FROM trace_tree('a')", { tenant: 'own' })).rows).toEqual([]);
  await expect(querier.sql("SELECT * FROM trace_tree('a', 'b')")).rejects.toMatchObject({
    code: Status.INVALID_ARGUMENT,
    details: expect.stringMatching(/^line 1, column 15: .*trace_tree\(trace VARCHAR\)/s),
  });
});

it('an ENUM arrives as text, and large rows in batches that clients take by default', async () => {
  const enums = await querier.sql(
    "SELECT e, [e, NULL] AS list, {'e': e} AS struct FROM (SELECT 'b'::ENUM('a', 'b') AS e)",
  );
  expect(enums.schema!.fields.map(({ type }) => String(type))).toEqual(['Utf8', 'List<Utf8>', 'Struct<{e:Utf8}>']);
  expect(JSON.stringify(enums.rows)).toBe('[{"e":"b","list":["b",null],"struct":{"e":"b"}}]');
  const { batches } = await querier.sql("SELECT repeat('x', 1500000) AS text FROM range(4)");
  expect(batches.map(({ numRows }) => numRows)).toEqual([2, 2]);
});

// This test comes last, because it adds spans.
it('trace_tree puts a server span between the client span with its id and the children, and keeps spans that differ', async () => {
  const spans = [
    span('1', undefined, 0, 9, { name: 'call', kind: 3 }),
    span('1', undefined, 1, 8, { name: 'serve', kind: 2 }),
    span('2', '1', 2, 3, { name: 'first' }),
    span('2', '1', 4, 5, { name: 'second' }),
  ];
  await world.write('traces', tracesOf(spans.map((own) => ({ ...own, trace: 'f' }))));
  const { rows } = await querier.sql("SELECT span, self_ms FROM trace_tree('f')");
  expect(rows.map(({ span, self_ms }) => `${span} ${self_ms}`)).toEqual([
    'call 2',
    '  serve 5',
    '    first 1',
    '    second 1',
  ]);
});
