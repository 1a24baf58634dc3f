import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

/** The only node of the control plane is killed under load, and comes back later. */
describe('without the control plane', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  const acknowledged: string[] = [];
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-away-'));
    cluster = await startCluster({ dir, ports: 'free', queriers: 2 });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
  });
  afterAll(async () => {
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  async function send(traces: number): Promise<void> {
    for (let i = 0; i < traces; i++) {
      const { traceId, request } = shopTrace();
      await user.sendTracesGrpc(request);
      acknowledged.push(traceId);
    }
  }

  /** Every acknowledged trace is in the answer with its three spans. */
  async function expectAll(): Promise<void> {
    const rows = await user.sql('SELECT trace_id, count(*) AS spans FROM traces GROUP BY 1 ORDER BY 1');
    const expected = acknowledged.toSorted().map((id) => ({ trace_id: id, spans: 3n }));
    expect(rows.map(({ trace_id: id, spans }) => ({ trace_id: String(id), spans }))).toEqual(expected);
    expect((await user.tempo(`/api/traces/${acknowledged[0]}`)).status).toBe(200);
    expect((await user.tempo(`/api/search?limit=${2 * expected.length}`)).body.traces).toHaveLength(expected.length);
  }

  it('writes are accepted, and every query sees them', async () => {
    await send(20);
    // Then some rows are in committed files, and others aren't.
    const table = `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/traces`;
    await until(
      () => fetch(table),
      ({ status }) => status === 200,
      30_000,
    );
    await send(20);
    await cluster.process('flowctl').kill();
    // The queriers take turns.
    for (let round = 0; round < 4; round++) {
      await send(5);
      await expectAll();
    }
    const tables = await user.sql('SHOW TABLES');
    expect(tables.map(({ name }) => name)).toContain('traces');
  });

  it('accepts the first rows of another table, and queries of spans go on', async () => {
    const logRecords = [{ body: { stringValue: 'first line' } }];
    const response = await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/logs`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }),
    });
    expect(response.status).toBe(200);
    await expectAll();
  });

  it('everything is there once when it is back', async () => {
    cluster.process('flowctl').start();
    await cluster.process('flowctl').ready();
    await send(5);
    await expectAll();
    expect(await user.sql('SELECT body FROM logs')).toEqual([{ body: 'first line' }]);
  });
});
