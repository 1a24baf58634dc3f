// Imports from a second tenant, which speaks the APIs of Loki and Tempo, and from a small server of remote read.
// `npm run test:interop -- import-prometheus import-loki` uses the real programs.
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { remoteWriteProtobuf, type SentSeries, snappy } from '@signaldb/otlp-rows/testing/remote-write';
import { type Cluster, startCluster } from './cluster.ts';
import { migrationBlocks, runMigration, startImport } from './import-command.ts';
import { lokiClient } from './loki-client.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { isShort } from './short-form.ts';

const hourMs = 3_600_000;
const t0 = (Math.floor(Date.now() / hourMs) - 4) * hourMs;
const ns = (ms: number) => BigInt(t0 + ms) * 1_000_000n;
const range = ['--start', String(t0 / 1000), '--end', String(t0 / 1000 + 3 * 3600)];
const numbers = (length: number) => Array.from({ length }, (_, i) => i);

const samplesPerHour = isShort ? 720 : 7200;
/** The samples of some hours and some more, as the command prints the number. */
const printed = (hours: number, more = 0) => (hours * samplesPerHour + more).toLocaleString('en-US');

const histogram = { schema: 1, count: 3, sum: 4.5, positive: { indexes: [0, 3], counts: [1, 2] } };
const series: SentSeries[] = [
  {
    labels: { __name__: 'up', job: 'shop', Job: "it's" },
    samples: numbers(3 * samplesPerHour).map((i) => [t0 + (hourMs / samplesPerHour) * i, i % 9 ? i : 'stale']),
  },
  {
    labels: { __name__: 'up', job: 'shop' },
    samples: [
      [t0, Number.NaN],
      [t0 + hourMs, 'stale'],
    ],
  },
  {
    labels: { __name__: 'latency' },
    samples: [
      [t0 + hourMs - 1, histogram],
      [t0 + hourMs, { ...histogram, sum: 'stale' }],
    ],
  },
];
const streams = [
  {
    labels: { app: 'cart' },
    entries: numbers(120).map((i) => [ns(i * 60_000), `line ${i}`, { user: `u${i}` }] as const),
  },
  { labels: { app: 'burst' }, entries: numbers(90).map((i) => [ns(hourMs), `burst "${i}"`] as const) },
  ...numbers(50).map((i) => ({ labels: { app: 'burst', pod: `p${i}` }, entries: [[ns(hourMs), 'the same'] as const] })),
];
const span = (trace: number, id: number, startMs: number) => ({
  traceId: trace.toString(16).padStart(32, '0'),
  spanId: id.toString(16).padStart(16, '0'),
  name: `span ${id}`,
  startTimeUnixNano: String(ns(startMs)),
  endTimeUnixNano: String(ns(startMs + 2000)),
  attributes: [{ key: 'n', value: { intValue: String(id) } }],
});
const spans = [
  ...numbers(12).map((i) => span(i + 1, 1, i < 8 ? i * 600_000 : 30_000)),
  // With B3, a server span has the id of its client span.
  ...[2, 3].map((kind) => ({ ...span(98, 0xb3, 5000), kind })),
  // One trace has spans in three windows, and one of them crosses an edge.
  ...[1000, hourMs - 1000, hourMs, 2 * hourMs + 1_000_000].map((startMs, i) => span(99, i + 1, startMs)),
];

describe('signaldb import', () => {
  let dir: string;
  let cluster: Cluster;
  let url: string;
  let oldUrl: string;
  /** Called when SignalDB has responded to a request that `serve` passed on. */
  let onRequest: (request: IncomingMessage) => unknown = () => {};

  /** The old systems: remote read, and the APIs of the tenant `old`. Below `/new`, it passes requests on as they are. */
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const body = Buffer.concat(await request.toArray());
    const path = request.url!;
    if (path === '/metrics') return response.end(`prometheus_tsdb_lowest_timestamp ${t0.toExponential()}\n`);
    if (path === '/status/config') return response.end('query_frontend:\n');
    // It returns more than was asked for, as servers do that return whole chunks.
    if (path === '/api/v1/read')
      return response.end(
        snappy.compress(new BinaryWriter().uint32(10).bytes(remoteWriteProtobuf(series, 1)).finish()),
      );
    // This saves a thousand queries of the empty weeks in migrate.md.
    if (Number(/[?&]end=(\d{10})/.exec(path)?.[1]) < t0 / 1000) return response.end('{}');
    const headers = { 'x-scope-orgid': 'old', ...(request.headers as Record<string, string>) };
    const init = { method: request.method!, headers, ...(body.length > 0 && { body }) };
    const upstream = await fetch(url + path.replace(/^\/new/, ''), init);
    await onRequest(request);
    return response.writeHead(upstream.status).end(Buffer.from(await upstream.arrayBuffer()));
  }
  const old = createServer((request, response) => void serve(request, response).catch(() => response.destroy()));

  async function rowsOf(tenant: string, ...tables: string[]): Promise<string[]> {
    const body = tables.map((table) => `FROM ${table}`).join(' UNION ALL BY NAME ');
    const response = await fetch(`${url}/api/sql`, { method: 'POST', body, headers: { 'x-scope-orgid': tenant } });
    const { rows } = (await response.json()) as { rows: object[] };
    const kept = ([name, value]: [string, unknown]) =>
      value !== null && !['log.detected_level', 'received_time'].includes(name);
    return rows.map((row) => JSON.stringify(Object.entries(row).filter(kept).sort())).sort();
  }
  const metricTables = ['metrics_gauge', 'metrics_exponential_histogram'];
  const run = (...args: string[]) => startImport(dir, [...args, '--url', url]).ended;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-import-'));
    const limits = [
      '--router-log-lines-max',
      '40',
      '--router-search-limit-max',
      '7',
      // The tests count the rows that maintenance would remove.
      '--writer-maintenance-interval-ms',
      '1h',
      '--writer-retention',
      [
        "short/logs=2h, short/logs=1y where service_name = 'burst'",
        "brief/logs=1h where severity_number = 5 OR log.user IN ('u1', 'u61') OR log.absent = 1",
        "brief/metrics_gauge=1h where metric.job LIKE 'sh%', brief/traces=1h where span.n = 179 AND kind = 2",
      ].join(),
    ];
    cluster = await startCluster({
      dir,
      processes: 'one',
      ports: 'free',
      isPatient: true,
      flags: { signaldb: limits },
    });
    await once(old.listen(0, '127.0.0.1'), 'listening');
    oldUrl = `http://127.0.0.1:${(old.address() as AddressInfo).port}`;
    url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
    await cluster.ready();
    await prometheusClientOf(cluster.ports, 'old').write(series);
    await lokiClient(cluster.ports, { 'x-scope-orgid': 'old' }).push(streams);
    const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
    const body = JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ scope: { name: 'web' }, spans }] }] });
    await fetch(`${url}/v1/traces`, {
      method: 'POST',
      body,
      headers: { 'content-type': 'application/json', 'x-scope-orgid': 'old' },
    });
  });
  afterAll(async () => {
    old.close().closeAllConnections();
    await cluster.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  it('continues after both are killed between a write and its response, and doubles no sample', async () => {
    const args = ['prometheus', oldUrl, ...range, '--tenant', 'killed', '--url', `${oldUrl}/new`];
    const first = startImport(dir, args);
    let writes = 0;
    onRequest = async ({ url: path }) => {
      if (!path?.endsWith('/write')) return;
      if (++writes === 2) first.kill();
      if (writes !== 3) return;
      await cluster.process('signaldb').restart();
      throw new Error('the response is lost');
    };
    expect((await first.ended).code).toBeNull();
    const { code, output } = await startImport(dir, args).ended;
    expect([code, output]).toEqual([
      0,
      expect.stringMatching(
        new RegExp(
          `continuing at .*source: +${printed(3, 4)} samples\n.* ${printed(3, 4)} \\(${printed(1)} written`,
          's',
        ),
      ),
    ]);
    expect(await rowsOf('killed', ...metricTables)).toEqual(await rowsOf('old', ...metricTables));
    expect(readdirSync(dir).filter((name) => name.startsWith('signaldb-import'))).toEqual([]);
  });

  it('runs the commands of migrate.md, with some rows already written to both systems', async () => {
    await prometheusClientOf(cluster.ports).write([{ ...series[0]!, samples: series[0]!.samples!.slice(-100) }]);
    await lokiClient(cluster.ports).push(streams.slice(-20));
    const output = await runMigration(dir, { signaldb: url, prometheus: oldUrl, loki: oldUrl, tempo: oldUrl });
    expect([...output.matchAll(/^Found in SignalDB: +(.*) written/gm)].map(([, counts]) => counts)).toEqual([
      ...[`${printed(3, 4)} (${printed(3, 4 - 100)}`, '260 (240', '18 (18'],
      ...[`${printed(3, 4)} (0`, '260 (0', '18 (0'],
    ]);
    expect(output).toMatch(/ShopDown/);
    for (const tables of [metricTables, ['logs'], ['traces']])
      expect(await rowsOf('default', ...tables)).toEqual(await rowsOf('old', ...tables));
  });

  it('names endpoints in migrate.md that take writes', async () => {
    const urls = migrationBlocks('yaml', { signaldb: url })
      .join('')
      .match(/http:\/\/127\S+/g)!;
    const allowed = async (own: string) => (await fetch(own === url ? `${url}/v1/traces` : own)).headers.get('allow');
    expect(await Promise.all(urls.map(allowed))).toEqual(['POST', 'POST', 'POST']);
  });

  it('sends the source its own tenant and credentials, and reports missing rows in a dry run', async () => {
    const seen = new Set<string>();
    onRequest = ({ headers }) => seen.add(`${headers['x-scope-orgid']} ${headers.authorization}`);
    const flags = [
      '--source-tenant',
      'old',
      '--tenant',
      'dry',
      '--token',
      'ours',
      '--match',
      '{app="cart"}',
      '--dry-run',
    ];
    const { code, output } = await run('loki', oldUrl.replace('//', '//ann:s%40cret@'), ...range, ...flags);
    expect([code, output]).toEqual([1, expect.stringMatching(/source: +120 lines\nFound in SignalDB: +0 /)]);
    expect(output).toMatch(/ 120 {2}\{app="cart"/);
    expect(output).not.toContain('cret');
    expect([...seen]).toEqual([`old Basic ${btoa('ann:s@cret')}`]);
    expect(await rowsOf('dry', 'logs')).toEqual([]);
  });

  it('rejects a start before the retention, and imports nothing', async () => {
    const { code, output } = await run('loki', oldUrl, ...range, '--tenant', 'short');
    expect([code, output]).toEqual([
      1,
      expect.stringMatching(
        /keeps this tenant's lines for 2h, except where service_name = 'burst'.* or give --start 2/,
      ),
    ]);
    expect(await rowsOf('short', 'logs')).toEqual([]);
  });

  // Expired rows of an earlier import count too, so each tenant's successful import comes first.
  it.each([
    ['loki', 'short', '{app="burst"}', 0, /has all lines of the source/],
    ['loki', 'short', '{app="cart"}', 1, /won't keep 120 lines.* 2h, except where service_name = 'burst'/],
    ['loki', 'brief', '{app="burst"}', 0, /has all lines of the source/],
    ['loki', 'brief', '{app="cart"}', 1, /won't keep 2 lines.* 1h where severity_number = 5/],
    ['prometheus', 'brief', 'up', 1, new RegExp(`won't keep ${printed(3, 2)} samples`)],
    ['tempo', 'brief', '{}', 1, /won't keep 1 spans/],
  ])('succeeds only if the retention keeps the rows: %s, %s, %s', async (source, tenant, match, status, message) => {
    const { code, output } = await run(source, oldUrl, ...range, '--tenant', tenant, '--match', match);
    expect([code, output]).toEqual([status, expect.stringMatching(message)]);
  });

  it('rejects deeply nested JSON in SQL and in the catalog before it is parsed', async () => {
    const init = { method: 'POST', body: `{"sql":${'['.repeat(2_000_000)}` };
    for (const endpoint of [`${url}/api/sql`, `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces`])
      expect(await (await fetch(endpoint, init)).text()).toMatch(/has more than \d+ (JSON )?values/);
  });
});
