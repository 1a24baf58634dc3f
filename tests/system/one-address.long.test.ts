import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { encodeRemoteWrite, remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { type Cluster, startCluster } from './cluster.ts';
import { until } from './until.ts';

const [writer, reader] = ['a-token-of-this-test-0123456789abcdef', 'another-token-of-this-test-0123456789'];
const tokens = [
  { name: 'writer', token: writer, tenants: ['shop'], write: true },
  { name: 'reader', token: reader, tenants: ['shop'] },
];
const settings = ['--acceptor-cors-origins', 'https://app.example.com', '--acceptor-request-bytes-max', '1000000'];
const nowMs = Date.now();
const json = { 'content-type': 'application/json' };
const samples = (name: string, version: 1 | 2 = 1) =>
  encodeRemoteWrite([{ labels: { __name__: name }, samples: [[nowMs, 1]] }], version);
const logLine = (line: string) =>
  JSON.stringify({ streams: [{ stream: { app: 'a' }, values: [[`${nowMs}000000`, line]] }] });

interface Sent {
  readonly body?: string | Uint8Array<ArrayBuffer>;
  readonly headers?: Record<string, string>;
  readonly method?: string;
}

describe.each(['one', 'five'] as const)('writes on the router’s port, with %s processes', (processes) => {
  let dir: string;
  let cluster: Cluster;

  async function send(path: string, { body, headers, method = 'POST' }: Sent, port = cluster.ports.routerHttp) {
    const init = { method, body: body ?? null, headers: { authorization: `Bearer ${writer}`, ...headers } };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, init);
    const own = [...response.headers].filter(([name]) => !['date', 'connection', 'keep-alive'].includes(name));
    return { status: response.status, headers: Object.fromEntries(own), text: await response.text() };
  }
  const sql = async (body: string) => (await send('/api/sql?format=csv', { body })).text.trim().split(/\r?\n/).slice(1);

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-one-address-'));
    const flags = { signaldb: settings, acceptor: settings };
    cluster = await startCluster({ dir, processes, acceptors: 2, ports: 'free', auth: { tokens }, flags });
    await cluster.ready();
    // A repeated request is confirmed only once its table exists, which takes a first commit.
    await send('/api/v1/write', remote);
    await until(
      () => send('/api/v1/write', remote),
      ({ status }) => status === 204,
    );
  }, 180_000);
  afterAll(async () => {
    await cluster.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  const remote = { body: samples('up'), headers: remoteWriteHeaders[1] };
  const otlp = (headers = {}) => ({ body: '{}', headers: { ...json, ...headers } });
  it.each<[string, number, Sent]>([
    ['/api/v1/write', 204, remote],
    ['/api/v1/push', 204, remote],
    ['/prometheus//api/v1/write', 204, remote],
    ['/api/prom/push', 204, { body: samples('second', 2), headers: remoteWriteHeaders[2] }],
    ['/loki/api/v1/push', 204, { body: gzipSync(logLine('a')), headers: { ...json, 'content-encoding': 'gzip' } }],
    ['/v1/traces', 200, otlp()],
    ['/otlp/v1/logs', 200, otlp({ origin: 'https://app.example.com' })],
    ['/prometheus/api/v1/otlp/v1/metrics', 200, otlp()],
    ['/v1/traces', 204, { method: 'OPTIONS', headers: { origin: 'https://app.example.com', authorization: '' } }],
    ['/v1/traces', 403, otlp({ origin: 'https://other.example.com' })],
    ['/v1/traces', 401, otlp({ authorization: 'Bearer wrong', origin: 'https://app.example.com' })],
    ['/v1/traces', 403, otlp({ authorization: `Bearer ${reader}` })],
    ['/loki/api/v1/push', 403, otlp({ 'x-scope-orgid': 'other' })],
    ['/loki/api/v1/push', 400, otlp({ 'x-scope-orgid': '.' })],
    ['/loki/api/v1/push', 400, otlp()],
    ['/v1/logs', 413, { body: ' '.repeat(1_000_001), headers: json }],
    ['/v1/logs', 415, otlp({ 'content-encoding': 'br' })],
    ['/api/v1/write', 405, { method: 'GET' }],
    ['/api/v1/import?extra_label=a', 400, { body: '' }],
  ])('%s responds with %d as on the acceptor’s port', async (path, status, sent) => {
    const response = await send(path, sent);
    expect(response).toEqual({ ...(await send(path, sent, cluster.ports.otlpHttp)), status });
  });

  it('has stored equal samples once, and equal lines each time', async () => {
    expect(await sql('SELECT name FROM metrics_gauge UNION ALL SELECT body FROM logs ORDER BY 1')).toEqual([
      'a',
      'a',
      'second',
      'up',
    ]);
  });

  it('lets no other origin post SQL', async () => {
    const headers = { origin: 'https://app.example.com' };
    expect((await send('/api/sql', { body: 'SELECT 1', headers })).status).toBe(403);
  });

  it('takes vmctl’s imports, and stores their valid lines once', async () => {
    expect((await send('/health', { method: 'GET', headers: { authorization: '' } })).status).toBe(200);
    const times = Array.from({ length: 12_000 }, (_, i) => nowMs - 86_400_000 + i);
    const body = gzipSync(
      [
        `{"metric":{"__name__":"old_a"},"timestamps":[${times}],"values":[${times.slice(1)},NaN]}`,
        '{"metric":',
        `{"metric":{"__name__":"old_b","quantile":"1"},"timestamps":[${times[0]}],"values":[NaN]}`,
      ].join('\n'),
    );
    for (const _ of [1, 2])
      expect(
        await send('/api/v1/import?extra_label=site=x', { body, headers: { 'content-encoding': 'gzip' } }),
      ).toMatchObject({
        status: 400,
        text: expect.stringMatching(/^line 2: .* rejected: 1. Samples stored: 12001/),
      });
    const counts = `SELECT name, count(*), sum(flags) FROM metrics_gauge WHERE "metric.site" = 'x' GROUP BY 1 ORDER BY 1`;
    expect(await sql(counts)).toEqual(['old_a,12000,1', 'old_b,1,0']);
  });

  if (processes === 'five')
    it('fails no write and doubles none while an acceptor stops, and while one is killed', async () => {
      const statuses: number[] = [];
      let sent = 0;
      let isDone = false;
      const senders = [1, 2, 3].map(async () => {
        while (!isDone)
          statuses.push((await send('/loki/api/v1/push', { body: logLine(`n${sent++}`), headers: json })).status);
      });
      const moreWrites = (count = statuses.length + 30) =>
        until(
          async () => statuses.length,
          (now) => now >= count,
        );
      await moreWrites();
      await cluster.process('acceptor').restart('SIGTERM');
      await moreWrites();
      await cluster.process('acceptor-2').kill();
      await moreWrites();
      isDone = true;
      await Promise.all(senders);
      expect(new Set(statuses)).toEqual(new Set([204]));
      expect(await sql("SELECT count(*), count(DISTINCT body) FROM logs WHERE body LIKE 'n%'")).toEqual([
        `${sent},${sent}`,
      ]);
    }, 180_000);
});
