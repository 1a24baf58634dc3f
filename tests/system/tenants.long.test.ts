// What concerns tenants in the whole system: PromQL over several of them, and what each of them uses.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

interface UsageReport {
  readonly totals: Record<'series' | 'storedBytes', { value: number }>;
  readonly lists: { id: string; entries: { name: string; value: number }[] }[];
}

const dir = mkdtempSync(join(tmpdir(), 'signaldb-tenants-'));
const nowMs = Date.now() - 60_000;
const yesterdayMs = nowMs - 86_400_000;
let cluster: Cluster;

const client = (tenants: string) => prometheusClientOf(cluster.ports, tenants);
const call = (path: string, tenant: string, body?: object) =>
  fetch(`http://127.0.0.1:${cluster.ports.routerHttp}${path}`, {
    headers: { 'x-scope-orgid': tenant, 'content-type': 'application/json' },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
const usage = async (query = '') => (await (await call(`/api/usage?${query}`, 'shop')).json()) as UsageReport;

async function writeShop(timeMs: number, users: number): Promise<void> {
  const series = (name: string, label: string, count: number) =>
    Array.from({ length: count }, (_, i) => ({
      labels: { __name__: name, job: name === 'logins' ? 'auth' : 'cart', [label]: `v${i}` },
      samples: [[timeMs, 1] as const],
    }));
  await client('shop').write([...series('logins', 'user', users), ...series('items', 'kind', 20)]);
  const values = Array.from({ length: users }, (_, i) => [`${timeMs + i}000000`, '0123456789', { user: `v${i}` }]);
  await call('/loki/api/v1/push', 'shop', { streams: [{ stream: { service_name: 'auth' }, values }] });
  const spans = values.map(([time], i) => ({
    traceId: String(timeMs).padStart(32, '0'),
    spanId: String(i + 1).padStart(16, '0'),
    startTimeUnixNano: time,
    endTimeUnixNano: time,
  }));
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'auth' } }] };
  await call('/v1/traces', 'shop', { resourceSpans: [{ resource, scopeSpans: [{ spans }] }] });
}

beforeAll(async () => {
  const flags = { signaldb: ['--writer-commit-interval-ms', '200'] };
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, flags });
  await cluster.ready();
  const metadata = { type: 'gauge', help: 'Whether it runs' } as const;
  const exemplars = [{ labels: { trace_id: 'ab'.repeat(16) }, value: 1, timeMs: nowMs }];
  await client('a').write([{ labels: { __name__: 'up', job: 'x' }, samples: [[nowMs, 1]], metadata, exemplars }], 2);
  await client('b').write(
    [
      { labels: { __name__: 'up', job: 'x' }, samples: [[nowMs, 2]], metadata },
      { labels: { __name__: 'up', __tenant_id__: 'a', job: 'y' }, samples: [[nowMs, 4]], metadata },
    ],
    2,
  );
  await writeShop(yesterdayMs, 2);
  await writeShop(nowMs, 12);
});

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
});

it.each([
  ['a|b', 'sum(up)', ['{} 7']],
  ['a|b|empty', 'sum by (__tenant_id__) (up)', ['{"__tenant_id__":"a"} 1', '{"__tenant_id__":"b"} 6']],
  ['a|b', 'sum({__tenant_id__="a"})', ['{} 1']],
  ['a|b', 'sum(up{__tenant_id__!~"a|c"})', ['{} 6']],
  ['a|b', 'up{__tenant_id__="shop"}', []],
  ['a|b', 'sum by (original___tenant_id__) (up{original___tenant_id__="a"})', ['{"original___tenant_id__":"a"} 4']],
  ['a|b', 'up{__tenant_id__="a"} + on (job) up{__tenant_id__="b"}', ['{"job":"x"} 3']],
  ['a', 'sum(up)', ['{} 1']],
  ['b', 'sum(up{__tenant_id__="a"})', ['{} 4']],
])('the tenants %s: %s', async (tenants, query, expected) => {
  const end = (nowMs + 2000) / 1000;
  const { data } = await client(tenants).ask('query_range', { query, start: end - 1, end, step: 1 });
  type Series = { metric: object; values: [number, string][] };
  expect(data.result.map(({ metric, values }: Series) => `${JSON.stringify(metric)} ${values[1]![1]}`)).toEqual(
    expected,
  );
});

it.each([
  ['labels', {}, ['__name__', '__tenant_id__', 'job', 'original___tenant_id__']],
  ['label/__tenant_id__/values', {}, ['a', 'b']],
  ['label/job/values', { 'match[]': '{__tenant_id__="a"}' }, ['x']],
  ['label/job/values', { 'match[]': '{__tenant_id__="c"}' }, []],
  ['series', { 'match[]': 'up{job="x"}' }, ['a', 'b'].map((id) => ({ __name__: 'up', __tenant_id__: id, job: 'x' }))],
  ['metadata', {}, { up: [{ type: 'gauge', help: 'Whether it runs', unit: '' }] }],
  ['query_exemplars', { query: 'up' }, [{ seriesLabels: { __tenant_id__: 'a' } }]],
])('lists %s %j of several tenants', async (path, parameters, expected) => {
  expect((await client('a|b|empty').ask(path, parameters)).data).toMatchObject(expected);
});

it('has Prometheus’ TSDB status', async () => {
  expect((await client('shop').ask('status/tsdb', { limit: 1 }, 'GET')).data).toMatchObject({
    headStats: { numSeries: 32, numLabelPairs: 36 },
    seriesCountByMetricName: [{ name: 'items', value: 20 }],
    labelValueCountByLabelName: [{ name: 'kind', value: 20 }],
    memoryInBytesByLabelName: [{ name: '__name__', value: 20 * 15 + 12 * 16 }],
    seriesCountByLabelValuePair: [{ name: '__name__=items', value: 20 }],
  });
  expect((await client('empty').ask('status/tsdb')).data.headStats.numSeries).toBe(0);
  expect((await client('shop').ask('status/tsdb', { limit: 0 })).code).toBe(400);
  expect((await client('a|b').ask('status/tsdb')).code).toBe(400);
});

it('says what makes the series and the bytes, and what has grown', async () => {
  const entriesOf = ({ lists }: UsageReport) => Object.fromEntries(lists.map(({ id, entries }) => [id, entries]));
  await until(usage, (report) => entriesOf(report).tables!.length === 3);
  const bySize = await usage('limit=1000');
  expect(bySize.totals.series).toEqual({ value: 32, before: 22 });
  expect(entriesOf(bySize).metrics!.map(({ name }) => name)).toEqual(['items', 'logins']);
  expect(entriesOf(bySize).columns!.map(({ name }) => name)).toContain('logs: log.user');
  expect(entriesOf(bySize).columns!.reduce((sum, { value }) => sum + value, 0)).toBe(bySize.totals.storedBytes.value);
  expect(entriesOf(await usage('sort=growth'))).toMatchObject({
    metrics: [{ name: 'logins', value: 12, before: 2 }],
    jobs: [{ name: 'auth', value: 12, before: 2 }],
    labels: [{ name: 'user', value: 12, before: 2 }],
    logs: [{ name: 'auth', value: 120, before: 20 }],
    spans: [{ name: 'auth', value: 12, before: 2 }],
  });
  const url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  expect(await runSignaldb('usage', '--url', url, '--tenant', 'shop')).toMatch(/^logins +12 +2 +\+10$/m);
});

it('counts by namespace under each of its names, and lists metrics that nothing names', async () => {
  const places = [
    { namespace: 'pay' },
    { k8s_namespace_name: 'pay' },
    { k8s_namespace_name: 'pay', namespace: 'x' },
    {},
  ];
  for (const place of places as Record<string, string>[]) {
    const names = ['in_panel', 'in_rule', 'idle_jobs', 'kube_pod_info'];
    await client('teams').write(names.map((name) => ({ labels: { __name__: name, ...place }, samples: [[nowMs, 1]] })));
    const time = `${nowMs}000000`;
    await call('/loki/api/v1/push', 'teams', {
      streams: [{ stream: { app: 'a', ...place }, values: [[time, '12345']] }],
    });
    const attributes = Object.entries(place).map(([key, stringValue]) => ({
      key: key.replaceAll('_', '.'),
      value: { stringValue },
    }));
    const spans = [
      {
        traceId: String(places.indexOf(place) + 1).repeat(32),
        spanId: '1'.repeat(16),
        startTimeUnixNano: time,
        endTimeUnixNano: time,
      },
    ];
    await call('/v1/traces', 'teams', { resourceSpans: [{ resource: { attributes }, scopeSpans: [{ spans }] }] });
  }
  await call('/api/dashboards/db', 'teams', {
    dashboard: { title: 'a', panels: [{ targets: [{ expr: 'in_panel' }] }] },
  });
  await call('/api/rules/a', 'teams', { name: 'a', rules: [{ alert: 'A', expr: 'in_rule > 5' }] });
  const { lists } = (await (await call('/api/usage', 'teams')).json()) as UsageReport;
  expect(Object.fromEntries(lists.map(({ id, entries }) => [id, entries]))).toMatchObject({
    namespaceSeries: [{ name: 'pay', value: 12 }],
    namespaceLogs: [{ name: 'pay', value: 15 }],
    namespaceSpans: [{ name: 'pay', value: 3 }],
    unusedMetrics: [{ name: 'idle_jobs', value: 4 }],
  });
});

it('searches traces that cross tenants as if one tenant had them, before and after their commit', async () => {
  for (const [depth, team] of ['front', 'back', 'bank'].entries()) {
    const spans = Array.from({ length: 60 }, (_, i) => ({
      traceId: String(i + 1).padStart(32, 'a'),
      spanId: String(depth + 1).repeat(16),
      parentSpanId: depth > 0 ? String(depth).repeat(16) : '',
      name: team,
      startTimeUnixNano: `${nowMs - i * 1000 + depth}000000`,
      endTimeUnixNano: `${nowMs - i * 990 + 5}000000`,
      attributes: [{ key: team, value: { intValue: i % 4 } }],
    })).filter((_, i) => i % (depth + 1) === 0);
    for (const tenant of [team, 'whole'])
      await call('/v1/traces', tenant, { resourceSpans: [{ scopeSpans: [{ spans }] }] });
  }
  const search = async (q: string, tenant: string) =>
    ((await (await call(`/api/search?limit=7&q=${encodeURIComponent(q)}`, tenant)).json()) as { traces: object[] })
      .traces;
  async function compare(): Promise<void> {
    for (const q of [
      '{name="front"} >> {.bank=2}',
      '{.front=0} && {.back=0}',
      '{} | count() > 2',
      '{.bank=1}',
      '{name="back"} !< {name="front"}',
      '{rootName="front" && .back=2}',
    ]) {
      const expected = await search(q, 'whole');
      expect([q, await search(q, 'bank|nobody|front|back')]).toEqual([q, expected]);
      expect(expected).not.toEqual([]);
    }
  }
  await compare();
  await until(
    async () => (await (await call('/api/storage', 'whole')).json()) as { tables: { tenant: string; rows: number }[] },
    ({ tables }) => tables.some(({ tenant, rows }) => tenant === 'bank' && rows === 20),
  );
  await compare();
});
