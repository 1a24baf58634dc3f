// The console's exceptions, statements and calls to models, over traces that the interop suite `applications` has
// recorded, and over more exceptions and statements than one search returns.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Signaldb } from '@signaldb/signaldb';
import { startSignaldb } from '@signaldb/signaldb/testing/start-signaldb';
import {
  exceptionLines,
  exceptionSpans,
  findLines,
  findTraces,
  firstVersionOf,
  loadConversation,
  loadExceptions,
  loadModelCalls,
  loadRequestDifferences,
  loadRequestDurations,
  loadStatements,
  type Source,
  scopeOf,
  spanTree,
} from '../../packages/console/src/web/analysis/index.ts';

const recorded = JSON.parse(readFileSync(join(import.meta.dirname, 'testdata/applications.json'), 'utf8'));
const dir = mkdtempSync(join(tmpdir(), 'signaldb-code-views-'));
const toMs = Math.floor(Date.now() / 60_000) * 60_000;
const fromMs = toMs - 900_000;
let signaldb: Signaldb;
let traces = 0;

async function call(path: string, body?: string) {
  const init = body === undefined ? {} : { method: 'POST', body, headers: { 'content-type': 'application/json' } };
  const response = await fetch(`http://127.0.0.1:${signaldb.router.httpPort}/${path}`, init);
  if (!response.ok) throw new Error(await response.text());
  return response.json() as Promise<never>;
}
const source: Source = {
  ...{ fromMs, toMs },
  get: (path, params) =>
    call(
      `${path}?${new URLSearchParams(Object.entries(params).map(([name, value]): [string, string] => [name, String(value)]))}`,
    ),
};

const nextTraceId = () => (++traces).toString(16).padStart(32, '0');
const nsAt = (seconds: number) => BigInt(Math.round(fromMs + seconds * 1000)) * 1_000_000n;
const times = <T>(length: number, make: (i: number) => T) => Array.from({ length }, (_, i) => make(i));
const attributes = (values: Record<string, string>) =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
const resourceOf = (service: string, version = '1') => ({
  attributes: attributes({ 'service.name': service, 'service.version': version }),
});

/** A recorded trace with a new id, this many seconds after the start of the range. */
function replayed(name: string, seconds: number): object[] {
  const [json, traceId] = [JSON.stringify(recorded[name].resourceSpans), nextTraceId()];
  const shift = nsAt(seconds) - BigInt(/"startTimeUnixNano":"(\d+)"/.exec(json)![1]!);
  return JSON.parse(json, (key, value) =>
    key === 'traceId' ? traceId : key.endsWith('UnixNano') ? String(BigInt(value) + shift) : value,
  );
}

/** A request with nested spans of 10 ms, each with these members. */
function request(service: string, seconds: number, members: readonly object[], version?: string) {
  const [traceId, idOf] = [nextTraceId(), (n: number) => String(n).padStart(16, '0')];
  const spans = members.map((more, i) => ({
    ...{ traceId, spanId: idOf(i + 1), parentSpanId: i > 0 ? idOf(i) : '', name: `step ${i}` },
    ...{ startTimeUnixNano: String(nsAt(seconds)), endTimeUnixNano: String(nsAt(seconds + 0.01)), ...more },
  }));
  return { resource: resourceOf(service, version), scopeSpans: [{ spans }] };
}

const stackOf = (message: string, frames: readonly string[]) =>
  [`Error: ${message}`, ...frames.map((frame) => `    at ${frame.replace(':', ' (/app/a.js:')}:1)`)].join('\n');
const exception = (message: string, ...frames: string[]) => ({
  name: 'exception',
  attributes: attributes({
    ...{ 'exception.type': 'Error', 'exception.message': message },
    ...(frames.length > 0 && { 'exception.stacktrace': stackOf(message, frames) }),
  }),
});
const thrown = (...events: object[]) => ({ events });

/** These have characters that queries, regular expressions, JSON or lists give a meaning. */
const oddMessages = [
  'a.* (b|c) \\d{ `x` $',
  '["a", "b"] is <bad>',
  'größe \t\x07 ✗ 😀\nnext',
  '磁盘已满',
  'it said "no',
];

beforeAll(async () => {
  signaldb = await startSignaldb([`--data-dir=${dir}`]);
  const storm = (i: number) => thrown(exception(`order ${i}`, `checkout:${i < 20 ? 40 : 44}`));
  const statement = (text: string) => ({ attributes: attributes({ 'db.query.text': text }) });
  const resourceSpans = [
    ...times(30, (i) => replayed(i % 3 === 0 ? 'failedProfile' : 'profile', 100 + i)).flat(),
    ...['loop', 'coupon', 'refund'].flatMap((name) => [10, 20].flatMap((at) => replayed(name, at))),
    ...times(20, (i) => replayed(i < 10 ? 'shortPrompt' : 'longPrompt', 20 * i + 1)).flat(),
    // The older bugs are behind a storm, and one of them passes through the function of the storm.
    ...times(3, (i) => request('storm', 10 + i, [thrown(exception('no rate', 'convert:7', 'checkout:41'))])),
    request('storm', 20, [thrown(exception('first', 'load:1'), exception('second', 'save:2'))]),
    ...times(2, (i) => request('storm', 30 + i, [thrown(exception(`timeout after ${i} s`))])),
    ...times(300, (i) => request('storm', 100 + i, [storm(i), storm(i)], i < 20 ? '2' : '3')),
    ...oddMessages.map((message) => request('odd', 50, [thrown(exception(message))])),
    // One call in 30 is slow, but more than a twentieth of the calls have a text whose own p95 is slow.
    ...['few', 'many'].flatMap((service) =>
      times(600, (i) => {
        const text = `SELECT a FROM b WHERE c = ${service === 'few' ? Math.floor(i / 200) : i >> 1}`;
        const isSlow = service === 'few' ? i < 20 : i % 30 === 0;
        return request(service, 200, [{ ...statement(text), endTimeUnixNano: String(nsAt(isSlow ? 205 : 200.01)) }]);
      }),
    ),
    // The calls of table t take from 1 to 40 times t ms, and the slowest ones have a text of their own.
    ...times(6 * 40, (i) => {
      const [table, call] = [1 + (i % 6), 1 + Math.floor(i / 6)];
      const text = `SELECT a FROM ${'t'.repeat(table)} WHERE c = ${call > 30 ? 2 : call % 2}`;
      return request('tables', 200, [
        { ...statement(text), endTimeUnixNano: String(nsAt(200 + (table * call) / 1000)) },
      ]);
    }),
    request('literals', 5, [statement('DELETE FROM carts')]),
    ...times(60, (i) =>
      request(
        'literals',
        100 + i,
        times(20, (n) => statement(`SELECT a FROM b WHERE c = ${20 * i + n}`)),
      ),
    ),
  ];
  await call('v1/traces', JSON.stringify({ resourceSpans }));
  const line = (seconds: number, members: object) => ({
    ...{ timeUnixNano: String(nsAt(seconds)), severityNumber: 17 },
    body: { stringValue: JSON.stringify(members) },
  });
  const logRecords = [
    ...oddMessages.map((msg, i) => line(300 + i, { msg })),
    ...times(2, (i) => line(i + 1, { msg: 'failed', err: { stack: `Type${stackOf('"x"', ['load:1'])}` } })),
    ...times(3, (i) => line(i + 5, { msg: 'the disk is full' })),
    ...times(260, (i) => line(i + 10, { msg: `user "u${i}" is unknown` })),
  ];
  const traceback = 'Traceback (most recent call last):\n  File "/app/a.py", line 3, in pay\n    x[1]\nKeyError: 1';
  const ofPods = times(2, (i) => ({
    resource: { attributes: attributes({ 'service.name': 'python', 'k8s.pod.name': `pod-${i}` }) },
    scopeLogs: [{ logRecords: [{ ...line(1, {}), body: { stringValue: traceback } }] }],
  }));
  await call(
    'v1/logs',
    JSON.stringify({ resourceLogs: [{ resource: resourceOf('logger'), scopeLogs: [{ logRecords }] }, ...ofPods] }),
  );
});

afterAll(async () => {
  await signaldb?.close();
  rmSync(dir, { recursive: true, force: true });
});

const groupsOf = async (service: string) => (await loadExceptions(source, service, false)).groups;

it.each([
  ['web', 'TypeError', 'shippingLabel', '', 10],
  ['orders', 'ValueError', 'discount', 'KeyError', 2],
  [
    'billing',
    'java.lang.IllegalStateException',
    'shop.Billing.findPayment',
    'org.h2.jdbc.JdbcSQLSyntaxErrorException',
    2,
  ],
])('counts the exception of %s once for each request', async (service, type, name, cause, count) =>
  expect((await groupsOf(service)).map((one) => [one.type, one.frame?.name, one.cause, one.count])).toEqual([
    [type, name, cause, count],
  ]),
);

it('names the customer whose requests fail', async () => {
  const { differences } = await loadRequestDifferences(source, (await groupsOf('web'))[0]!);
  expect(differences).toContainEqual(
    expect.objectContaining({ filter: 'span.customer.id = "initech"', selectedShare: 1, otherShare: 0 }),
  );
});

it('finds and counts every bug behind a storm, with a query for each', async () => {
  const groups = await groupsOf('storm');
  expect(groups.map((one) => [one.frame?.name ?? one.id, one.count, one.isEstimate, firstVersionOf(one)])).toEqual([
    ['checkout', 300, false, '2'],
    ['convert', 3, false, '1'],
    ['timeout after _ s', 2, false, '1'],
    ['load', 1, false, '1'],
    ['save', 1, false, '1'],
  ]);
  expect(groups[0]).toMatchObject({ spans: 600, firstMs: fromMs + 100_000, lastMs: fromMs + 399_000 });
  for (const group of groups) expect(await findTraces(source, exceptionSpans(group), 400)).toHaveLength(group.count);
});

it('has a query for each message with special characters', async () => {
  const found = (await groupsOf('odd')).map((group) => findTraces(source, exceptionSpans(group), 9));
  expect((await Promise.all(found)).map(({ length }) => length)).toEqual(oddMessages.map(() => 1));
});

it('samples a large tenant, says so, and still finds the old and the new bugs', async () => {
  const samples = times(7, (i) => ({ timestampMs: fromMs + (i + 1) * 60_000, value: 650_000 }));
  const paths: string[] = [];
  const large: Source = {
    ...source,
    async get(path, params) {
      paths.push(path);
      return String(params.q).startsWith('{} |') ? ({ series: [{ samples }] } as never) : source.get(path, params);
    },
  };
  const { groups, sample } = await loadExceptions(large, 'storm', false);
  expect(sample).toHaveLength(3);
  expect(groups.slice(0, 2)).toMatchObject([
    { frame: { name: 'checkout' }, count: expect.closeTo(300, -2), isEstimate: true },
    { frame: { name: 'convert' }, isEstimate: true },
  ]);
  const [example] = groups[0]!.occurrences;
  expect(
    await findTraces(source, `{ trace:id = "${example!.traceId}" && span:id = "${example!.spanId}" }`, 1),
  ).toHaveLength(1);
  expect(paths).not.toContain('api/search');
  expect(await loadStatements(large, 'orders', false)).toMatchObject({
    statements: [],
    sample: [{ fromMs: fromMs + 240_000, toMs: fromMs + 420_000 }],
  });
});

it('groups log lines by the stack trace in their JSON, or else by their pattern', async () => {
  const groups = await groupsOf('logger');
  expect(groups.map(({ type, frame, id, count, isEstimate }) => [type, frame?.name ?? id, count, isEstimate])).toEqual([
    ['', 'user _ is unknown', 260, false],
    ['', 'the disk is full', 3, false],
    ['TypeError', 'load', 2, false],
    ...oddMessages.map(() => ['', expect.any(String), 1, false]),
  ]);
  for (const group of groups) expect(await findLines(source, exceptionLines(group), 400)).toHaveLength(group.count);
});

it('counts the equal tracebacks of two pods twice, and finds them by its query', async () => {
  const groups = await groupsOf('python');
  expect(groups).toMatchObject([{ type: 'KeyError', frame: { name: 'pay' }, count: 2 }]);
  expect(await findLines(source, exceptionLines(groups[0]!), 9)).toHaveLength(2);
});

it('finds the query in a loop', async () =>
  expect((await loadStatements(source, 'orders', false)).statements).toMatchObject([
    { text: 'SELECT sku FROM items WHERE order_id = ?', system: 'sqlite', calls: 60, callsPerRequest: 30 },
  ]));

it('joins more texts than a response has series, and finds a trace of a rare statement', async () =>
  expect(await loadStatements(source, 'literals', false)).toMatchObject({
    message: undefined,
    statements: [
      { calls: 1200, callsPerRequest: 20, totalSeconds: expect.closeTo(12), p95Seconds: expect.closeTo(0.01, 3) },
      { text: 'DELETE FROM carts', calls: 1, callsPerRequest: 1, example: { spanId: '0000000000000001' } },
    ],
  }));

it.each(['few', 'many'])('has the p95 of all calls of a statement with %s texts', async (service) =>
  expect((await loadStatements(source, service, false)).statements).toMatchObject([
    { calls: 600, p95Seconds: expect.closeTo(0.01, 3) },
  ]),
);

it('asks for the p95 only of the statements that are shown', async () => {
  const queries: string[] = [];
  const counted: Source = {
    ...source,
    get(path, params) {
      queries.push(String(params.q));
      return source.get(path, params);
    },
  };
  const { statements, omitted } = await loadStatements(counted, 'tables', true, 'time', 2);
  expect(statements.map(({ p95Seconds }) => p95Seconds)).toEqual([expect.closeTo(0.228, 2), expect.closeTo(0.19, 2)]);
  expect([omitted, queries.length]).toEqual([4, 6]);
});

it('has the percentiles of requests within 1 %, also of more than 1,000', async () => {
  const { secondsOf } = await loadRequestDurations(source, scopeOf(), { charted: [], stepSeconds: 60 });
  expect([secondsOf('many', 0.5), secondsOf('many', 0.99)]).toEqual([expect.closeTo(0.01, 4), expect.closeTo(5, 1)]);
});

it('finds the prompt that has grown, and its conversation', async () => {
  const { models } = await loadModelCalls(source, 'orders', false);
  expect(models).toMatchObject([{ model: 'small-1', operation: 'chat', calls: 20, outputTokens: 160 }]);
  const { growth: [before, after] = [0, 0], inputTokens, example } = models[0]!;
  expect([after > 15 * before, inputTokens]).toEqual([true, 10 * (before + after)]);
  const { trace } = await call(`api/v2/traces/${example!.traceId}`);
  const messages = await loadConversation(source, spanTree(trace).rows.find(({ id }) => id === example!.spanId)!);
  expect(messages.map(({ role, parts }) => [role, parts[0]!.title || parts[0]!.text])).toEqual([
    ['system', 'You sell: teapot, globe. '],
    ['user', 'Where is my <b>teapot</b>?'],
    ['assistant', 'Calls find_order'],
    ['tool', 'Result of find_order'],
    ['assistant', 'Your teapot is on its way.'],
  ]);
});
