import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from '@jest/globals';
import type { SentHistogram } from '@signaldb/otlp-rows/testing/remote-write';
import type { Cluster } from './cluster.ts';
import { type PrometheusClient, prometheusClientOf } from './prometheus-client.ts';

const tenant = 'prometheus';
const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const histogram: SentHistogram = {
  schema: 0,
  count: 4.5,
  sum: 3,
  zeroThreshold: 0.25,
  zeroCount: 1,
  positive: { indexes: [0, 1], counts: [0, 2.5] },
  negative: { indexes: [1], counts: [1] },
};
const shownBuckets = [
  [1, '-2', '-1', '1'],
  [3, '-0.25', '0.25', '1'],
  [0, '1', '2', '2.5'],
];
const shownHistogram = { count: '4.5', sum: '3', buckets: shownBuckets };
const first = { __name__: 'orders_total', job: 'shop', 'k8s.pod': 'a' };
const second = { __name__: 'mixed', job: 'cart' };
const traceId = 'ab'.repeat(16);

/** The metrics of the demo shop in OTLP's JSON, at 60 s and 120 s after 1970. */
function shopMetrics(): string {
  const points = (of: (n: number) => object) => ({
    aggregationTemporality: 2,
    dataPoints: [1, 2].map((n) => ({ timeUnixNano: String(n * 60e9), ...of(n) })),
  });
  const metrics = [
    { name: 'shop.requests', unit: '{request}', sum: { isMonotonic: true, ...points((n) => ({ asInt: n })) } },
    { name: 'shop.carts.open', unit: '{cart}', sum: points((n) => ({ asInt: n })) },
    {
      name: 'http.server.request.duration',
      unit: 's',
      histogram: points((n) => ({ count: n, sum: n, explicitBounds: [2], bucketCounts: [n, 0] })),
    },
    {
      name: 'shop.order.amount',
      unit: 'EUR',
      exponentialHistogram: points((n) => ({ count: n, sum: n, positive: { bucketCounts: [n] } })),
    },
  ];
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
  return JSON.stringify({ resourceMetrics: [{ resource, scopeMetrics: [{ metrics }] }] });
}

/** Remote write and Prometheus' API, in a SignalDB that runs already. */
export function describePrometheusApi(running: () => Cluster): void {
  describe('the Prometheus API', () => {
    let client: PrometheusClient;
    let origin: string;
    beforeAll(async () => {
      client = prometheusClientOf(running().ports, tenant);
      origin = `http://127.0.0.1:${running().ports.routerHttp}`;
      const exemplars = [{ labels: { trace_id: traceId }, value: 1e-7, timeMs: 1500 }];
      const metadata = { type: 'counter', help: 'Orders' } as const;
      await client.write(
        [
          {
            labels: first,
            samples: [
              [15_000, 2],
              [30_000, 'stale'],
            ],
            exemplars,
            metadata,
          },
        ],
        2,
      );
      await client.write([
        {
          labels: first,
          samples: [
            [15_000, 2],
            [0, -0],
          ],
        },
        {
          labels: second,
          samples: [
            [-500, Number.NaN],
            [15_000, histogram],
            [30_000, 1e21],
          ],
        },
      ]);
    });

    const times = { start: 0, end: '1970-01-01T01:00:45+01:00', step: '15s' };
    it.each<[string, Parameters<PrometheusClient['ask']>[1], unknown]>([
      ['query', { query: '1+1', time: 4 }, { resultType: 'scalar', result: [4, '2'] }],
      ['query', { query: '"a"', time: 1.5 }, { resultType: 'string', result: [1.5, 'a'] }],
      ['query', { query: 'none' }, { resultType: 'vector', result: [] }],
      [
        'query',
        { query: 'mixed', time: 20 },
        { resultType: 'vector', result: [{ metric: second, histogram: [20, shownHistogram] }] },
      ],
      ['query', { query: 'mixed', time: 20, lookback_delta: '1s' }, { resultType: 'vector', result: [] }],
      [
        'query',
        { query: 'orders_total[1m]', time: 45 },
        {
          resultType: 'matrix',
          result: [
            {
              metric: first,
              values: [
                [0, '-0'],
                [15, '2'],
              ],
            },
          ],
        },
      ],
      [
        'query_range',
        { query: '{job=~".+",__ignore_usage__="",}', ...times },
        {
          resultType: 'matrix',
          result: [
            {
              metric: second,
              values: [
                [0, 'NaN'],
                [30, '1e+21'],
                [45, '1e+21'],
              ],
              histograms: [[15, shownHistogram]],
            },
            {
              metric: first,
              values: [
                [0, '-0'],
                [15, '2'],
              ],
            },
          ],
        },
      ],
      ['series', { 'match[]': ['orders_total', '{job="cart"}'] }, [second, first]],
      ['labels', { limit: 40_000, start: '-292273086-05-16T16:47:06Z' }, ['__name__', 'job', 'k8s.pod']],
      ['label/U__k8s_2e_pod/values', {}, ['a']],
      ['label/job/values', { 'match[]': 'mixed', ...times }, ['cart']],
      ['metadata', { metric: 'orders_total' }, { orders_total: [{ type: 'counter', help: 'Orders', unit: '' }] }],
      [
        'query_exemplars',
        { query: 'sum(rate(orders_total[1m]))', start: 0, end: 2 },
        [{ seriesLabels: first, exemplars: [{ labels: { trace_id: traceId }, value: '1e-07', timestamp: 1.5 }] }],
      ],
      ['query_exemplars', { query: 'test', start: 1_767_225_000_000, end: 1_767_225_600_000 }, []],
      ['format_query', { query: 'sum(a)by(b)' }, 'sum by (b) (a)'],
      ['parse_query', { query: '1' }, { type: 'numberLiteral', val: '1' }],
      ['rules', {}, { groups: [] }],
      ['alerts', {}, { alerts: [] }],
    ])('answers %s with %j', async (path, parameters, data) => {
      for (const method of ['GET', 'POST'] as const)
        expect(await client.ask(path, parameters, method)).toEqual({ code: 200, status: 'success', data });
    });

    it.each<[string, Parameters<PrometheusClient['ask']>[1], number, string, RegExp]>([
      ['query', {}, 400, 'bad_data', /"query": it is missing/],
      ['query', { query: 'sum(' }, 400, 'bad_data', /^invalid parameter "query": 1:5: parse error/],
      ['query', { query: '1', time: '2026-02-30T00:00:00Z' }, 400, 'bad_data', /"time": cannot parse/],
      ['query', { query: '1', limit: -1 }, 400, 'bad_data', /"limit"/],
      ['query', { query: '{job!=""} + on () {job!=""}', time: 0 }, 422, 'execution', /many-to-many/],
      ['query_range', { query: '1', ...times, step: 0 }, 400, 'bad_data', /"step"/],
      ['query_range', { query: '1', ...times, step: 0.001 }, 400, 'bad_data', /11000 steps/],
      ['query_range', { query: '1', ...times, start: 50 }, 400, 'bad_data', /"end"/],
      ['series', {}, 400, 'bad_data', /no match\[\]/],
      ['labels', { 'match[]': '{a=""}' }, 400, 'bad_data', /"match\[\]": 1:1: parse error/],
      [
        'format_query',
        { query: 'start_timestamp(a)' },
        400,
        'bad_data',
        /"start_timestamp" is an experimental feature/,
      ],
      ['targets/metadata', {}, 404, 'not_found', /docs\/query\/promql.md/],
    ])('rejects %s with %j', async (path, parameters, code, errorType, error) => {
      const expected = { code, status: 'error', errorType, error: expect.stringMatching(error) };
      expect(await client.ask(path, parameters)).toEqual(expected);
    });

    it('lists the targets that scrapers have reported, without those that are gone', async () => {
      const scraped = prometheusClientOf(running().ports, 'targets');
      const atMs = Date.now() - 1000;
      const series = (__name__: string, job: string, value: number | 'stale', timeMs = atMs) => ({
        labels: { __name__, job, instance: 'i' },
        samples: [[timeMs, value] as const],
      });
      await scraped.write([
        ...[
          series('up', 'a', 1),
          series('scrape_duration_seconds', 'a', 0.5),
          series('scrape_samples_scraped', 'a', 7),
        ],
        ...[series('up', 'b"', 0), series('up', 'old', 1, atMs - 300_000)],
        ...[series('up', 'gone', 0, atMs - 1), series('up', 'gone', 'stale')],
      ]);
      const targets = async (parameters = {}) => (await scraped.ask('targets', parameters, 'GET')).data.activeTargets;
      const up = { labels: { job: 'a', instance: 'i' }, health: 'up', lastScrapeDuration: 0.5, lastScrapeSamples: 7 };
      const down = { scrapePool: 'b"', health: 'down', lastScrape: new Date(atMs).toISOString() };
      expect(await targets()).toMatchObject([up, down]);
      expect(await targets({ scrapePool: 'b"', state: 'active' })).toMatchObject([down]);
      expect(await targets({ state: 'dropped' })).toEqual([]);
    });

    it('warns of a cut, and sends a large answer whole', async () => {
      const cut = { data: ['cart'], warnings: ['results truncated due to limit'] };
      expect(await client.ask('label/job/values', { limit: 1 })).toMatchObject(cut);
      const { data } = await client.ask('query_range', { query: 'time()', start: 0, end: 11_000, step: 1 });
      expect([data.result[0].values.length, data.result[0].values.at(-1)]).toEqual([11_001, [11_000, '11000']]);
    });

    it('names the limit of a form', async () => {
      const answer = await client.ask('query', { query: '1'.repeat(1 << 20) });
      expect(answer).toMatchObject({ code: 400, error: expect.stringContaining('larger than 1048576 bytes') });
    });

    it('says that it is healthy', async () => {
      for (const path of ['/-/healthy', '/prometheus/-/ready', '/prometheus//-/ready'])
        expect((await fetch(origin + path)).status).toBe(200);
    });

    it('answers the examples of the manual, and takes the queries of the dashboard', async () => {
      const { ports } = running();
      const headers = { 'content-type': 'application/json', 'x-scope-orgid': 'manual' };
      await fetch(`http://127.0.0.1:${ports.otlpHttp}/v1/metrics`, { method: 'POST', headers, body: shopMetrics() });
      const ask = (query: string) => prometheusClientOf(ports, 'manual').ask('query', { query, time: 120 });
      const examples = Array.from(
        read('docs/query/promql.md').matchAll(/```promql\n(.*?)```/gs),
        ([, query]) => query!,
      );
      expect(examples.length).toBeGreaterThan(0);
      for (const query of examples)
        expect([query, Number((await ask(query)).data.result[0]?.value[1]) > 0]).toEqual([query, true]);
      const { panels } = JSON.parse(read('deploy/grafana/dashboards/services.json'));
      for (const { expr = '1' } of panels.flatMap(({ targets }: { targets: unknown[] }) => targets))
        expect(await ask(expr.replaceAll('$__rate_interval', '4m'))).toMatchObject({ code: 200 });
    });
  });
}
