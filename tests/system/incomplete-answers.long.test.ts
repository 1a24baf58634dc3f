import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { SearchRequest, StreamingQuerierService } from '@signaldb/proto/tempopb/tempo';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import type { ServiceName } from './ports.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

/** The only writer is killed while no other process can give the newest rows to queries. */
describe('while acknowledged rows can’t be read', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  const before = shopTrace();
  const after = shopTrace();
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-incomplete-'));
    cluster = await startCluster({ dir, ports: 'free' });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
    await user.sendTracesGrpc(before.request);
    const { body } = await until(
      () => user.tempo('/api/search'),
      ({ status }) => status !== 503,
    );
    expect(body.traces).toHaveLength(1);
    await cluster.process('writer').kill();
    await user.sendTracesGrpc(after.request);
  });
  afterAll(async () => {
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  const readiness = async (service: ServiceName, query = '') => {
    const response = await fetch(`http://127.0.0.1:${cluster.ports.ops[service]}/readyz${query}`);
    return { status: response.status, text: await response.text() };
  };

  it.each([
    '/api/search',
    '/api/search?tags=service.name%3Dcheckout',
    '/api/search/tags',
    '/api/v2/search/tags',
    '/api/search/tag/service.name/values',
    '/api/v2/search/tag/resource.service.name/values',
    `/api/traces/${after.traceId}`,
    `/api/v2/traces/${after.traceId}`,
  ])('%s is an error that names the reason', async (path) => {
    const { status, body } = await user.tempo(path);
    expect([status, body]).toEqual([503, expect.stringMatching(/^the response would be incomplete: .*writer/)]);
  });

  it('so is Grafana’s streaming search', async () => {
    const client = new Client(`127.0.0.1:${cluster.ports.routerHttp}`, credentials.createInsecure());
    const { path, requestSerialize, responseDeserialize } = StreamingQuerierService.search;
    const request = SearchRequest.fromJSON({ Query: '{}' });
    const messages = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request);
    const answered = (async () => {
      for await (const _ of messages);
    })();
    await expect(answered).rejects.toMatchObject({ code: 14, details: expect.stringContaining('incomplete') });
    client.close();
  });

  it('a query of the past succeeds, until a sample of that time waits for the writer', async () => {
    const prometheus = prometheusClientOf(cluster.ports);
    const write = (timeMs: number) => prometheus.write([{ labels: { __name__: 'up' }, samples: [[timeMs, 1]] }]);
    const statusAt = async (timeMs: number) =>
      (await prometheus.ask('query', { query: 'up', time: timeMs / 1000 })).code;
    const pastMs = Date.now() - 3_600_000;
    await write(Date.now());
    expect(await statusAt(pastMs)).toBe(200);
    await write(pastMs);
    expect([await statusAt(pastMs), await statusAt(pastMs - 3_600_000)]).toEqual([503, 200]);
  });

  it('those who answer queries are not ready, and those who accept data are', async () => {
    expect((await readiness('acceptor')).status).toBe(200);
    for (const service of ['querier', 'router'] as const)
      expect(await readiness(service)).toEqual({ status: 503, text: expect.stringMatching(/writer/) });
    expect((await readiness('router', '?exclude=router.queries')).status).toBe(200);
  });

  it('answers are complete when the writer is back', async () => {
    cluster.process('writer').start();
    const { body } = await until(
      () => user.tempo('/api/search'),
      ({ status }) => status === 200,
    );
    expect(body.traces).toHaveLength(2);
    await until(
      () => readiness('router'),
      ({ status }) => status === 200,
    );
  });
});
