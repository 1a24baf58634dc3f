import { afterEach, describe, expect, it } from '@jest/globals';
import { type Access, type Account, openAccess } from '@signaldb/access';
import { ClusterKey, createRequestMetrics } from '@signaldb/cluster';
import type { FlightClient, FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { SearchResponse } from '@signaldb/proto/tempopb/tempo';
import {
  metricsRows,
  type QueryOutcome,
  queryOutcome,
  searchRows,
  type Ticket,
  type TicketOf,
  tagRows,
  tagValueRows,
  ticketMessage,
} from '@signaldb/protocol';
import { createMetrics, type Logger } from '@signaldb/runtime';
import { Int64, type RecordBatch, Table, Utf8, vectorFromArray } from 'apache-arrow';
import type { FastifyInstance } from 'fastify';
import { routerConfig } from '../config.ts';
import { createHttpServer } from '../http/http-server.ts';
import { outcomeOf } from '../testing/test-routers.ts';
import { addTempoApi } from './http-api.ts';

type Script = (ticket: Ticket) => readonly FlightMessage[];

const outcome = (status: QueryOutcome['status'], reasons: string[] = []) => ({
  appMetadata: outcomeOf(status, ...reasons),
});

function querier(script: Script, asked: Ticket[]): FlightClient {
  return {
    async *doGet(ticket: Uint8Array) {
      const read = ticketMessage.parse(ticket);
      asked.push(read);
      yield* script(read);
    },
  } as Partial<FlightClient> as FlightClient;
}

const found = (traceId: string, startTime: bigint): RecordBatch =>
  searchRows.encode([
    {
      traceId,
      rootServiceName: 'shop',
      rootTraceName: undefined,
      startTime,
      durationMs: 12n,
      spanSets: [
        {
          spans: [{ spanID: 'a1', startTimeUnixNano: String(startTime), durationNanos: '5', attributes: [] }],
          matched: 7,
        },
      ],
      serviceStats: { shop: { spanCount: 3, errorCount: 1 } },
    },
  ]);

let app: FastifyInstance | undefined;
afterEach(() => app?.close());

function api(script: Script | undefined, notReady: string[] = [], access = openAccess(new ClusterKey())) {
  const asked: Ticket[] = [];
  const errors: unknown[] = [];
  const logged: object[] = [];
  const metrics = createMetrics();
  app = createHttpServer({
    access,
    requests: createRequestMetrics('router', metrics, {
      warn: (line: object) => logged.push(line),
    } as unknown as Logger),
    onError: (error) => errors.push(error),
  });
  addTempoApi(app, {
    config: routerConfig.parse({}),
    access,
    source: { queriers: () => (script ? [querier(script, asked)] : []) },
    notReady: async () => notReady,
    metricsText: async () => Buffer.from('up 1\n'),
    version: '0.0.0',
  });
  const get = async (url: string, headers: Record<string, string> = {}) => {
    const response = await app!.inject({ url, headers });
    return {
      status: response.statusCode,
      type: response.headers['content-type'],
      body: response.body,
      headers: response.headers,
      json: () => response.json(),
    };
  };
  return { get, asked, errors, logged, metrics };
}

describe('with authentication', () => {
  const accounts: Record<string, Account> = {
    'Bearer one': { name: 'one', tenants: ['acme'], write: false },
    'Bearer all': { name: 'all', tenants: '*', write: false },
    'Bearer two': { name: 'two', tenants: ['acme', 'b'], write: false },
  };
  const access: Access = {
    ...openAccess(new ClusterKey()),
    async admit(headers) {
      const account = accounts[headers.get('authorization') ?? ''];
      if (account) return account;
      throw new GrpcError(Status.UNAUTHENTICATED, 'send "authorization"');
    },
  };

  it.each([
    ['Bearer one', {}, { tenant: 'acme' }],
    ['Bearer one', { 'x-scope-orgid': 'acme' }, { tenant: 'acme' }],
    ['Bearer two', { 'x-scope-orgid': 'acme|b' }, { tenant: 'acme', otherTenants: ['b'] }],
  ])('%s reads its tenants: %j', async (authorization, headers, tenants) => {
    const { get, asked } = api(() => [outcome('COMPLETE')], [], access);
    expect(await get('/api/search', { authorization, ...headers })).toMatchObject({ status: 200 });
    expect(asked).toMatchObject([tenants]);
  });

  it.each([
    ['/api/search', {}, 401],
    ['/api/echo', {}, 401],
    ['/api/nowhere', {}, 401],
    ['/api/traces/1', { authorization: 'Bearer three' }, 401],
    ['/api/search', { authorization: 'Bearer one', 'x-scope-orgid': 'b' }, 403],
    ['/api/search/tags', { authorization: 'Bearer two', 'x-scope-orgid': 'acme|c' }, 403],
    ['/api/v2/traces/1', { authorization: 'Bearer two', 'x-scope-orgid': 'default' }, 403],
    ['/api/search', { authorization: 'Bearer two' }, 400],
    ['/api/echo', { authorization: 'Bearer one' }, 200],
    ['/ready', {}, 200],
    ['/metrics', {}, 401],
    ['/metrics', { authorization: 'Bearer one' }, 403],
    ['/metrics', { authorization: 'Bearer all' }, 200],
    ['/status/version', {}, 200],
    ['/status/config', {}, 401],
  ])('%s with %j answers %d', async (url, headers, status) => {
    const { get, asked } = api(() => [outcome('COMPLETE')], [], access);
    const answer = await get(url, headers);
    expect(answer.status).toBe(status);
    expect(answer.headers['www-authenticate'] !== undefined).toBe(status === 401);
    expect(asked).toEqual([]);
  });
});

describe('operations', () => {
  it('echoes, and says what it is', async () => {
    const { get } = api(() => []);
    expect(await get('/api/echo')).toMatchObject({ status: 200, body: 'echo\n' });
    expect((await get('/api/status/buildinfo')).json()).toMatchObject({
      version: expect.stringContaining('signaldb.0.0.0'),
      goVersion: '',
    });
    expect(await get('/metrics')).toMatchObject({ status: 200, body: 'up 1\n' });
    expect(await get('/ready')).toMatchObject({ status: 200, body: 'ready\n' });
  });

  it('has status pages', async () => {
    const { get } = api(() => []);
    expect(await get('/status/services')).toMatchObject({ status: 200, body: 'router: running\n' });
    expect((await get('/status/endpoints')).body).toContain('GET /api/search\n');
    expect((await get('/status/config')).json()).toMatchObject({ searchLimitDefault: 20 });
    expect((await get('/status')).body).toContain('GET /api/search\n');
  });

  it('says why it is not ready', async () => {
    expect(await api(() => [], ['writer: store is unavailable']).get('/ready')).toMatchObject({
      status: 503,
      body: 'not ready: writer: store is unavailable\n',
    });
    const access = { ...openAccess(new ClusterKey()), required: true };
    expect(await api(() => [], ['writer: /data is unavailable', 'disk: full'], access).get('/ready')).toMatchObject({
      status: 503,
      body: 'not ready: writer; disk\n',
    });
  });

  it('tells a mistyped address from one that is not answered yet', async () => {
    const { get } = api(() => []);
    expect(await get('/api/serch')).toMatchObject({
      status: 404,
      body: expect.stringContaining('there is no GET /api/serch'),
    });
    expect(await get('/api/overrides')).toMatchObject({ status: 400, body: '/api/overrides is not supported yet' });
  });
});

describe('search', () => {
  it('answers in Tempo’s shape', async () => {
    const { get, asked } = api(() => [
      { batch: found('00000000000000000000000000000abc', 1_700_000_000_000_000_001n) },
      outcome('COMPLETE'),
    ]);
    const response = await get('/api/search?q=%7B%20.a%20%3D%201%20%7D&limit=5&spss=2&start=1&end=2', {
      'x-scope-orgid': 'acme',
    });
    expect(asked).toEqual([
      {
        kind: 'search',
        tenant: 'acme',
        q: '{ .a = 1 }',
        start: 1_000_000_000n,
        end: 2_000_000_000n,
        limit: 5,
        spss: 2,
      },
    ]);
    const set = {
      spans: [{ spanID: 'a1', startTimeUnixNano: '1700000000000000001', durationNanos: '5', attributes: [] }],
      matched: 7,
    };
    expect(response.json()).toEqual({
      traces: [
        {
          traceID: 'abc',
          rootServiceName: 'shop',
          rootTraceName: '',
          startTimeUnixNano: '1700000000000000001',
          durationMs: 12,
          spanSet: set,
          spanSets: [set],
          serviceStats: { shop: { spanCount: 3, errorCount: 1 } },
        },
      ],
      metrics: {
        inspectedTraces: 4,
        inspectedBytes: '1234',
        inspectedSpans: '30',
        totalBlocks: 2,
        completedJobs: 1,
        totalJobs: 1,
      },
    });
    expect(response.headers['x-signaldb-partial']).toBeUndefined();
  });

  it('searches by tags', async () => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    await get('/api/search?tags=service.name%3Dshop%20error%3Dtrue&minDuration=1ms&maxDuration=2s');
    expect(asked[0]).toMatchObject({
      tags: { 'service.name': 'shop', error: 'true' },
      minDurationNs: 1_000_000n,
      maxDurationNs: 2_000_000_000n,
      limit: 20,
      spss: 3,
    });
  });

  it.each([
    ['service.name=shop&limit=3&explain=true', { tags: { 'service.name': 'shop' } }],
    ['service.name=shop&start=1&end=2', { q: '{}' }],
    ['q=%7B%7D&other=1', { q: '{}' }],
    ['spss=0', { spss: 50_000 }],
  ])('takes %s', async (parameters, ticket) => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    await get(`/api/search?${parameters}`);
    expect(asked).toMatchObject([ticket]);
  });

  it('answers in protobuf if it is asked to', async () => {
    api(() => [{ batch: found('abc', 5n) }, outcome('COMPLETE')]);
    const { rawPayload } = await app!.inject({ url: '/api/search', headers: { accept: 'application/protobuf' } });
    expect(SearchResponse.decode(rawPayload).traces).toMatchObject([{ traceID: 'abc', spanSets: [{ matched: 7 }] }]);
  });

  it('says that the querier has left out series', async () => {
    const complete = queryOutcome.parse(outcomeOf('COMPLETE'));
    const { get } = api(() => [{ appMetadata: queryOutcome.encode({ ...complete, isCut: true }) }]);
    for (const route of ['query', 'query_range'])
      expect((await get(`/api/metrics/${route}?q=%7B%7D%7Crate()`)).json()).toMatchObject({
        status: 'PARTIAL',
        message: expect.stringContaining('router.seriesMax'),
      });
  });

  it('has the spans of several tenants searched together', async () => {
    const { get, asked } = api(() => [{ batch: found('c'.repeat(32), 1n) }, outcome('COMPLETE')]);
    const { traces } = (await get('/api/search?q=%7B%7D', { 'x-scope-orgid': 'a|b' })).json();
    expect(asked).toMatchObject([{ kind: 'search', tenant: 'a', otherTenants: ['b'] }]);
    expect(traces).toMatchObject([{ traceID: 'c'.repeat(32) }]);
  });

  it('explains what a query cost, if it is asked to', async () => {
    const stage = { stage: 'find', ms: 1.5, files: 2, rowGroups: 3, recentBatches: 1, bytesRead: 10 };
    const cost = { inspectedBytes: 0, inspectedFiles: 0, inspectedSpans: 0, inspectedTraces: 0 };
    const { get } = api(() => [
      { appMetadata: queryOutcome.encode({ status: 'COMPLETE', reasons: [], metrics: cost, stages: [stage] }) },
    ]);
    const explain = { ms: expect.any(Number), stages: [stage] };
    const rate = 'q=%7B%7D%20%7C%20rate()';
    for (const url of ['search?', `metrics/query?${rate}&`, `metrics/query_range?${rate}&`]) {
      expect((await get(`/api/${url}explain=true`)).json()).toMatchObject({ explain });
      expect((await get(`/api/${url}explain=false`)).json()).not.toHaveProperty('explain');
    }
    expect(await get('/api/search?explain=yes')).toMatchObject({
      status: 400,
      body: 'invalid explain "yes": true or false',
    });
  });

  it('answers infinite values as protobuf’s JSON does', async () => {
    const row = { labels: [], firstTime: 0n, step: 1_000_000n, samples: [Infinity, 1], exemplars: [] };
    const { get } = api(() => [{ batch: metricsRows.encode([row]) }, outcome('COMPLETE')]);
    const q = 'q=%7B%7D%20%7C%20rate()&start=1&end=2';
    expect((await get(`/api/metrics/query?${q}`)).json().series).toMatchObject([{ value: 'Infinity' }]);
    const samples = [{ value: 'Infinity' }, { value: 1 }];
    expect((await get(`/api/metrics/query_range?${q}`)).json().series).toMatchObject([{ samples }]);
  });

  it('has the first series by their labels, and says so, if there are more than the client wants', async () => {
    const rows = ['c', 'a', 'b'].map((name, i) => ({
      labels: [{ key: 'name', value: { stringValue: name } }],
      firstTime: 0n,
      step: 1_000_000n,
      samples: [i + 1],
      exemplars: [],
    }));
    const { get, asked } = api(() => [{ batch: metricsRows.encode(rows) }, outcome('COMPLETE')]);
    const q = 'q=%7B%7D%20%7C%20rate()%20by(name)&start=1&end=2';
    const cut = { status: 'PARTIAL', message: 'these are 2 of 3 series, because maxSeries is 2' };
    expect((await get(`/api/metrics/query?${q}&maxSeries=2`)).json()).toMatchObject({
      series: [{ value: 2 }, { value: 3 }],
      ...cut,
    });
    expect((await get(`/api/metrics/query_range?${q}&maxSeries=2`)).json()).toMatchObject({
      series: [{ samples: [{ value: 2 }] }, { samples: [{ value: 3 }] }],
      ...cut,
    });
    const whole = (await get(`/api/metrics/query?${q}&maxSeries=3`)).json();
    expect(whole.series).toMatchObject([{ value: 1 }, { value: 2 }, { value: 3 }]);
    expect(whole).not.toHaveProperty('status');
    expect(asked.map((ticket) => (ticket as TicketOf<'metrics'>).limit)).toEqual([1000, 1000, 1000]);
  });

  it('has no field in the response to a metrics query that Tempo’s messages lack, since Grafana would reject it', async () => {
    const labels = [{ key: 'name', value: { stringValue: 'GET /' } }];
    const exemplar = { traceId: 'abc', spanId: '1', startNs: '5000000', value: 2 };
    const row = { labels, firstTime: 0n, step: 1_000_000_000n, samples: [3], exemplars: [exemplar] };
    const { get } = api(() => [{ batch: metricsRows.encode([row]) }, outcome('COMPLETE')]);
    const q = 'q=%7B%7D%20%7C%20rate()%20by(name)&start=1&end=2';
    const metrics = {
      inspectedTraces: 4,
      inspectedBytes: '1234',
      inspectedSpans: '30',
      totalBlocks: 2,
      completedJobs: 1,
      totalJobs: 1,
    };
    expect((await get(`/api/metrics/query?${q}`)).json()).toEqual({ series: [{ labels, value: 3 }], metrics });
    const exemplarLabels = [
      { key: 'trace:id', value: { stringValue: 'abc' } },
      { key: 'span:id', value: { stringValue: '1' } },
    ];
    const exemplars = [{ labels: exemplarLabels, timestampMs: '5', value: 2 }];
    expect((await get(`/api/metrics/query_range?${q}`)).json()).toEqual({
      series: [{ labels, samples: [{ timestampMs: '0', value: 3 }], exemplars }],
      metrics,
    });
  });

  it('has the spans of several tenants measured together', async () => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    const url = '/api/metrics/query?q=%7B%7D%20%7C%20rate()&start=1&end=2';
    expect(await get(url, { 'x-scope-orgid': 'a|b|c' })).toMatchObject({ status: 200 });
    expect(asked).toMatchObject([{ kind: 'metrics', tenant: 'a', otherTenants: ['b', 'c'] }]);
  });

  it('tells how many traces match', async () => {
    const cost = { inspectedBytes: 0, inspectedFiles: 0, inspectedSpans: 0, inspectedTraces: 0 };
    const metrics = { ...cost, matchedTraces: 42 };
    const { get } = api(() => [{ appMetadata: queryOutcome.encode({ status: 'COMPLETE', reasons: [], metrics }) }]);
    const response = await get('/api/search?q=%7B%7D%20with(total%3Dtrue)', { 'x-scope-orgid': 'a|b' });
    expect(response.json().metrics.matchedTraces).toBe(42);
  });

  it.each([
    [
      '/api/search?q=%7B%20.a%20%3D%20%7D',
      400,
      'invalid TraceQL query: parse error at line 1, col 8: unexpected }, expected an attribute, a field or a value',
    ],
    ['/api/search?q=%7B%7D%20%7C%20rate()', 400, expect.stringContaining('this is a metrics query')],
    ['/api/metrics/query?q=%7B%7D', 400, expect.stringContaining('this is a query for traces')],
    ['/api/metrics/query', 400, expect.stringContaining('missing q')],
    [
      '/api/metrics/query?q=%7B%7D%7Crate()&start=5&end=4',
      400,
      expect.stringContaining('start (5) has to be before end (4)'),
    ],
    ['/api/metrics/query?q=%7B%7D%7Crate()&start=yesterday', 400, expect.stringContaining('invalid start "yesterday"')],
    [
      '/api/metrics/query_range?q=%7B%7D%7Crate()&start=1&end=99999&step=1',
      400,
      expect.stringContaining('at most 11000 samples'),
    ],
    ['/api/search?start=5&end=4', 400, 'start (5) has to be before end (4)'],
    ['/api/search?limit=0', 400, expect.stringContaining('invalid limit')],
    ['/api/search?spss=101', 400, expect.stringContaining('invalid spss')],
    ['/api/search?q=%7B%7D&tags=a%3D1', 400, 'a search has either q or tags, not both'],
    ['/api/search?tags=%22', 400, expect.stringContaining('invalid tags at character 1')],
    ['/api/search?minDuration=2s&maxDuration=1s', 400, expect.stringContaining('invalid maxDuration')],
    ['/api/search?minDuration=5', 400, expect.stringContaining('invalid minDuration')],
    ['/api/traces/xyz', 400, expect.stringContaining('invalid trace id "xyz"')],
    ['/api/v2/search/tags?scope=nonsense', 400, expect.stringContaining('invalid scope "nonsense"')],
  ])('rejects %s', async (url, status, body) => {
    const { get, asked } = api(() => []);
    expect(await get(url)).toMatchObject({ status, body, type: 'text/plain; charset=utf-8' });
    expect(asked).toEqual([]);
  });

  it('rejects a tenant that is no name', async () => {
    expect(await api(() => []).get('/api/search', { 'x-scope-orgid': '../x' })).toMatchObject({
      status: 400,
      body: expect.stringContaining('X-Scope-OrgID'),
    });
  });
});

describe('queriers', () => {
  it.each([
    [Status.RESOURCE_EXHAUSTED, 429],
    [Status.UNAVAILABLE, 503],
    [Status.DEADLINE_EXCEEDED, 504],
    [Status.INVALID_ARGUMENT, 400],
  ])('passes gRPC status %i on as HTTP %i', async (code, status) => {
    const { get } = api(() => {
      throw new GrpcError(code, 'because');
    });
    expect(await get('/api/search')).toMatchObject({ status, body: 'because' });
  });

  it('counts requests by route and status, and logs why the server failed', async () => {
    let answers = 0;
    const { get, logged, metrics } = api(() => {
      if (answers++ === 0) return [outcome('COMPLETE')];
      throw new GrpcError(Status.UNAVAILABLE, 'the store is unavailable');
    });
    for (let i = 0; i < 4; i++) await get(`/api/traces/${i}`);
    await get('/api/search?q=nonsense');
    await get('/no/such/page');
    const text = await metrics.registry.metrics();
    const count = (route: string, status: number) =>
      text.match(
        `request_duration_seconds_count{service="router",protocol="http",route="${route}",status="${status}"} (\\d+)`,
      )?.[1];
    expect([count('/api/traces/:id', 404), count('/api/traces/:id', 503)]).toEqual(['1', '3']);
    expect([count('/api/search', 400), count('unknown', 404)]).toEqual(['1', '1']);
    expect(logged).toEqual([{ route: '/api/traces/:id', status: '503', reason: 'the store is unavailable' }]);
  });

  it('keeps the message of a fault inside', async () => {
    const { get, errors } = api(() => {
      throw new Error('secret detail');
    });
    expect(await get('/api/search')).toMatchObject({ status: 500, body: 'internal error; the log has more' });
    expect(errors).toHaveLength(1);
  });

  it('says that there is none', async () => {
    expect(await api(undefined).get('/api/search')).toMatchObject({
      status: 503,
      body: expect.stringContaining('no querier is registered'),
    });
  });
});

it.each([
  ['query?', 1000],
  ['query?maxSeries=1500', 1500],
  ['query?maxSeries=1000000', 20_000],
  ['query_range?maxSeries=1000000&step=20s', 8000],
  ['query_range?maxSeries=1000000&step=1s', 1000],
])('%s over ten minutes may have %d series', async (request, limit) => {
  const { get, asked } = api(() => [outcome('COMPLETE')]);
  await get(`/api/metrics/${request}&q=%7B%7D%7Crate()&start=600&end=1200`);
  expect(asked).toMatchObject([{ limit }]);
});

describe('exemplars', () => {
  it.each([
    ['', '', 20],
    ['&exemplars=0', '', 20],
    ['&exemplars=7', '', 7],
    ['&exemplars=101&maxSeries=1000000', '', 100],
    ['', ' with(exemplars=5)', 5],
    ['', ' with(exemplars=true)', 100],
    ['&exemplars=7', ' with(exemplars=false)', 0],
    ['', ' with(exemplars=1000000000)', 100],
  ])('%s%s asks for %i', async (parameter, hint, exemplars) => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    const q = encodeURIComponent(`{} | rate()${hint}`);
    expect(await get(`/api/metrics/query_range?q=${q}&start=1&end=2${parameter}`)).toMatchObject({ status: 200 });
    expect(asked).toMatchObject([{ exemplars }]);
  });

  it('have no place in the response to an instant query', async () => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    await get(`/api/metrics/query?q=${encodeURIComponent('{} | rate() with(exemplars=5)')}&exemplars=5`);
    expect(asked).toMatchObject([{ exemplars: 0 }]);
  });
});

describe('the time between samples', () => {
  const second = 1_000_000_000n;

  it.each([
    ['start=100&end=110', second / 20n],
    ['start=100&end=159', second / 5n],
    ['start=100&end=160', second],
    ['start=100&end=100&step=.5', second / 2n],
    ['start=0&end=3600', 15n * second],
    ['start=0&end=21600', 60n * second],
    ['start=0&end=86400', 300n * second],
    ['start=0&end=2592000', 10_800n * second],
    ['start=100&end=3700&step=60', 60n * second],
    ['start=100&end=3700&step=1m30s', 90n * second],
    ['start=100&end=3700&step=0', 15n * second],
    // Traces Drilldown asks for a single sample like this.
    ['start=100&end=3700&step=1h', undefined],
    ['start=100.2&end=3700.7&step=3600', undefined],
  ])('%s: %s', async (parameters, step) => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    await get(`/api/metrics/query_range?q=%7B%7D%7Crate()&${parameters}`);
    expect(asked.map((ticket) => (ticket as TicketOf<'metrics'>).step)).toEqual([step]);
  });

  it.each([
    [1, 300n],
    [7, 3600n],
    [30, 10_800n],
  ])('a quantile over %d days has the default step %d', async (days, seconds) => {
    const { get, asked } = api(() => [outcome('COMPLETE')]);
    await get(`/api/metrics/query_range?q=%7B%7D%7Cquantile_over_time(duration,.9)&start=0&end=${86_400 * days}`);
    expect(asked).toMatchObject([{ step: seconds * second }]);
  });
});

describe('tag values', () => {
  const value = { type: 'string', value: 'x' };

  it.each([
    ['/api/v2/search/tag/resource.service.name/values', 'resource.service.name'],
    ['/api/v2/search/tag/span.app.kubernetes.io/name/values', 'span.app.kubernetes.io/name'],
    ['/api/v2/search/tag/span.app.kubernetes.io%2Fname/values?q=%7B%7D', 'span.app.kubernetes.io/name'],
    ['/api/v2/search/tag/span.values/values', 'span.values'],
    ['/api/v2/search/tag/span.values/values/values', 'span.values/values'],
    ['/api/search/tag/a/b/values', '.a/b'],
  ])('%s are those of %s', async (url, tag) => {
    const { get, asked } = api(() => [{ batch: tagValueRows.encode([value]) }, outcome('COMPLETE')]);
    expect((await get(url)).json().tagValues).toEqual([url.startsWith('/api/v2') ? value : 'x']);
    expect(asked).toMatchObject([{ kind: 'tag_values', tag }]);
  });

  it.each([
    [3_999_999, undefined],
    [4_000_000, 'the list ends at 4000000 bytes of values; add a condition, or choose a shorter range'],
  ])('say whether they were truncated at %i bytes', async (bytes, note) => {
    const { get } = api(() => [
      { batch: tagValueRows.encode([{ ...value, value: 'x'.repeat(bytes) }]) },
      outcome('COMPLETE'),
    ]);
    const { status, headers } = await get('/api/v2/search/tag/span.prompt/values');
    expect([status, headers['x-signaldb-partial']]).toEqual([200, note]);
  });

  it.each([
    ['root.name', 'root.name'],
    ['span.kind', '.span.kind'],
    ['exception.type', 'event.exception.type'],
  ])('of %s in the first version are those of %s, if only that has any', async (name, stored) => {
    const { get } = api((ticket) => [
      { batch: tagValueRows.encode((ticket as TicketOf<'tag_values'>).tag === stored ? [value] : []) },
      outcome('COMPLETE'),
    ]);
    expect((await get(`/api/search/tag/${name}/values?start=5&end=5`)).json().tagValues).toEqual(['x']);
  });

  it.each(['/api/v2/search/tag/span.a', '/api/v2/search/tag/values', '/api/search/tag/a/value'])(
    'there is no %s',
    async (url) => expect(await api(() => []).get(url)).toMatchObject({ status: 404 }),
  );
});

describe('traces', () => {
  const nothing: Script = () => [outcome('COMPLETE')];

  it('has no trace: 404 in the first version, an empty trace in the second', async () => {
    const { get, asked } = api(nothing);
    expect(await get('/api/traces/abc')).toMatchObject({ status: 404, body: '' });
    // In protobuf, the first field is an empty trace. Grafana would crash without it.
    const { body } = await get('/api/v2/traces/abc', { accept: 'application/protobuf' });
    expect(body.slice(0, 2)).toBe('\n\0');
    expect((await get('/api/v2/traces/abc')).json()).toEqual({ trace: {}, metrics: { inspectedBytes: '1234' } });
    expect(asked[0]).toEqual({
      kind: 'trace',
      tenant: 'default',
      traceId: `${'0'.repeat(29)}abc`,
      bytesMax: 50_000_000,
    });
  });

  const batch = new Table({
    trace_id: vectorFromArray(['a'.repeat(32)], new Utf8()),
    span_id: vectorFromArray(['b'.repeat(16)], new Utf8()),
    start_time: vectorFromArray([1n], new Int64()),
  }).batches[0]!;

  it('names the limit if a trace is larger: an error in the first version, its first spans in the second', async () => {
    const complete = queryOutcome.parse(outcomeOf('COMPLETE'));
    const { get } = api(() => [{ batch }, { appMetadata: queryOutcome.encode({ ...complete, isCut: true }) }]);
    const limit = 'larger than 50000000 bytes (setting router.traceBytesMax)';
    expect(await get('/api/traces/abc')).toMatchObject({ status: 422, body: expect.stringContaining(limit) });
    expect((await get('/api/v2/traces/abc')).json()).toMatchObject({
      trace: { resourceSpans: [expect.anything()] },
      status: 'PARTIAL',
      message: expect.stringContaining(limit),
    });
  });

  it('marks an incomplete trace as PARTIAL in the second version', async () => {
    const { get } = api(() => [{ batch }, outcome('PARTIAL', ['writer w1 is unavailable'])]);
    expect((await get('/api/v2/traces/abc')).json()).toMatchObject({
      trace: { resourceSpans: [expect.anything()] },
      status: 'PARTIAL',
      message: 'writer w1 is unavailable',
    });
    expect(await get('/api/v2/traces/abc', { accept: 'application/protobuf' })).toMatchObject({
      status: 200,
      type: 'application/protobuf',
    });
    expect(await get('/api/traces/abc')).toMatchObject({ status: 503 });
  });
});

describe('a response that may lack rows', () => {
  const allow = { 'x-signaldb-allow-partial': 'true' };
  const addresses = [
    '/api/search',
    '/api/search?tags=a%3Db',
    '/api/search/tags',
    '/api/v2/search/tags',
    '/api/search/tag/a/values',
    '/api/v2/search/tag/.a/values',
    '/api/traces/abc',
    '/api/v2/traces/abc',
  ];

  it.each(addresses)('is an error, unless the caller allows it: %s', async (url) => {
    const { get } = api(() => [outcome('PARTIAL', ['log x can’t be asked'])]);
    const refused = await get(url);
    expect(refused).toMatchObject({ status: 503, type: 'text/plain; charset=utf-8' });
    expect(refused.body).toMatch(/^the response would be incomplete: log x can’t be asked\. Try again/);
    const allowed = await get(url, allow);
    if (url === '/api/traces/abc') return expect(allowed.status).toBe(503);
    expect(allowed.status).toBe(200);
    expect(allowed.headers['x-signaldb-partial']).toBe('log x can?t be asked');
  });

  it.each(addresses)('is an error where the querier’s answer ended early: %s', async (url) => {
    expect(await api(() => []).get(url, allow)).toMatchObject({
      status: 503,
      body: expect.stringContaining('ended early'),
    });
  });
});

describe('tags', () => {
  const names: Script = () => [
    {
      batch: tagRows.encode([
        { scope: 'span', name: 'http.method' },
        { scope: 'resource', name: 'service.name' },
        { scope: 'span', name: 'a' },
      ]),
    },
    outcome('COMPLETE'),
  ];
  const values: Script = () => [
    {
      batch: tagValueRows.encode([
        { type: 'int', value: '404' },
        { type: 'string', value: 'x' },
      ]),
    },
    outcome('COMPLETE'),
  ];

  it.each(['', '?scope=all', '?scope=none'])('lists names by scope%s', async (parameter) => {
    const { scopes } = (await api(names).get(`/api/v2/search/tags${parameter}`)).json();
    expect(scopes.slice(0, 2)).toEqual([
      { name: 'resource', tags: ['service.name'] },
      { name: 'span', tags: ['a', 'http.method'] },
    ]);
    expect(scopes[2]).toMatchObject({ name: 'intrinsic', tags: expect.arrayContaining(['duration', 'status']) });
  });

  it('has no names for the scope trace', async () => {
    expect((await api(names).get('/api/v2/search/tags?scope=trace')).json()).toMatchObject({ scopes: [] });
    expect((await api(names).get('/api/search/tags?scope=trace')).json()).toMatchObject({ tagNames: [] });
  });

  it('limits the names of each scope', async () => {
    const { scopes } = (await api(names).get('/api/v2/search/tags?limit=1')).json();
    expect(scopes.slice(0, 2)).toEqual([
      { name: 'resource', tags: ['service.name'] },
      { name: 'span', tags: ['a'] },
    ]);
  });

  it('lists names alone, without the built-in ones', async () => {
    expect((await api(names).get('/api/search/tags')).json().tagNames).toEqual(['a', 'http.method', 'service.name']);
  });

  it.each([
    ['', 10_000],
    ['?limit=7', 7],
    ['?limit=50000', 10_000],
  ])('asks for no more names and values than router.tagsMax: %s', async (query, limit) => {
    const { get, asked } = api(names);
    await get(`/api/v2/search/tags${query}`);
    expect(asked[0]).toMatchObject({ limit });
  });

  it('lists values with their types', async () => {
    const { get, asked } = api(values);
    expect((await get('/api/v2/search/tag/span.http%252Fstatus/values?q=%7B%20.a%20%3D')).json().tagValues).toEqual([
      { type: 'int', value: '404' },
      { type: 'string', value: 'x' },
    ]);
    expect(asked[0]).toMatchObject({ kind: 'tag_values', tag: 'span.http/status', q: '{ .a =' });
    expect((await get('/api/search/tag/http.status/values')).json().tagValues).toEqual(['404', 'x']);
    expect(asked[1]).toMatchObject({ tag: '.http.status' });
  });

  it.each(['constructor', '__proto__', 'toString'])('knows no more of a tag %s than of others', async (tag) => {
    const { get, asked } = api(values);
    expect((await get(`/api/v2/search/tag/${tag}/values`)).json().tagValues).toHaveLength(2);
    expect(asked[0]).toMatchObject({ tag });
  });

  it('offers the words of status whether they occur or not', async () => {
    const { get, asked } = api(values);
    expect((await get('/api/v2/search/tag/status/values')).json().tagValues).toContainEqual({
      type: 'keyword',
      value: 'error',
    });
    expect(asked).toEqual([]);
  });
});
