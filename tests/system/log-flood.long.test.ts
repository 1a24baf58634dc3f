// A flood of lines is in the memory of a writer in another process than the querier.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { until } from './until.ts';

describe.each([
  ['the main thread', '--querier-engine-threads-max=0'],
  ['threads', '--querier-engine-thread-after-ms=0'],
])('queries in %s', (where, flag) => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-flood-'));
  const nowMs = Date.now();
  let cluster: Cluster;

  const streamOf = (app: string, count: number, tenant = 'a') => ({
    stream: { app, ...(app === 'shop' && { team: 'red' }) },
    values: Array.from({ length: count }, (_, i) => [
      `${BigInt(nowMs - 30_000) * 1_000_000n + BigInt(i)}`,
      `level=${i % 2 ? 'info' : 'error'} ${tenant} ${i} `.padEnd(app === 'flood' ? 1000 : 0, 'x'),
      { third: String(i % 3) },
    ]),
  });

  async function call(path: string, tenant: string, body?: object) {
    const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}/loki/api/v1/${path}`, {
      headers: { 'content-type': 'application/json', 'x-scope-orgid': tenant },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return text && JSON.parse(text).data.result;
  }

  async function count(query: string, tenant = 'a'): Promise<number> {
    const text = query.replace(/\{.*?\}/g, (selector) => `sum(count_over_time(${selector} [5m]))`);
    const [series] = await call(`query?${new URLSearchParams({ query: text, time: `${nowMs / 1000}` })}`, tenant);
    return Number(series?.value[1] ?? 0);
  }

  beforeAll(async () => {
    const writer = ['--writer-cut-interval-ms=600000', '--writer-commit-interval-ms=600000'];
    cluster = await startCluster({ dir, ports: 'free', isPatient: true, flags: { writer, querier: [flag] } });
    await cluster.ready();
    // The second request repeats the shop's lines.
    await call('push', 'a', { streams: [streamOf('shop', 4), streamOf('flood', 6000), streamOf('cart', 300)] });
    await call('push', 'a', { streams: [streamOf('shop', 6)] });
    await call('push', 'b', { streams: [streamOf('shop', 2, 'b')] });
  });
  afterAll(async () => {
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  it('find the lines of other streams without copying the flood', async () => {
    for (const [query, expected, tenant] of [
      ['{app="shop"}', 6],
      ['{team="red"}', 6],
      ['{app="none"}', 0],
      ['{app=~"c.*"}', 300],
      ['{app=~".+", app!="flood", team=""}', 300],
      ['{app="cart", third="1"}', 100],
      ['{app="cart", detected_level="error"}', 150],
      ['{app="cart"} + {app="shop"}', 306],
      ['{app="shop", __tenant_id__="a"}', 6, 'a|b'],
      ['{app="shop"}', 8, 'a|b'],
    ] as const)
      expect([query, await count(query, tenant)]).toEqual([query, expected]);
    const range = { query: '{app="shop"}', limit: '2', since: '1h' };
    const found = await call(`query_range?${new URLSearchParams(range)}`, 'a');
    expect(found.flatMap(({ values }: { values: string[][] }) => values.map(([, line]) => line)).sort()).toEqual([
      'level=error a 4 ',
      'level=info a 5 ',
    ]);
    if (where === 'the main thread') expect(await copiedBytes()).toBeLessThan(2e6);
  });

  it('find the flood too', async () => {
    expect([await count('{app="flood"}'), await count('{app=~".+"}')]).toEqual([6000, 6306]);
    // Scrapes in quick succession share one result.
    if (where === 'the main thread') await until(async () => (await copiedBytes()) > 6e6, 'a copy of the flood');
  });

  async function copiedBytes(): Promise<number> {
    const text = await (await fetch(new URL('/metrics', cluster.process('querier').readyUrl))).text();
    return Number(/^signaldb_cache_bytes\{.*"copied-batches".*\} (\S+)$/m.exec(text)![1]);
  }
});
