import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { makeTraceRequests } from '../../bench/spans.ts';
import { openDatabase } from '../chaos/checks/database.ts';
import { createOtlpCaller } from '../chaos/clients/otlp-call.ts';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { patientQueries, until } from './until.ts';

/** The only node of the control plane is killed under load, and comes back later. */
describe('without the control plane', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  const acknowledged: string[] = [];
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-away-'));
    cluster = await startCluster({
      dir,
      ports: 'free',
      queriers: 2,
      acceptors: 2,
      writers: 2,
      flags: { querier: [patientQueries] },
    });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
  });
  afterAll(async () => {
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  async function send(traces: number, client = user): Promise<void> {
    for (let i = 0; i < traces; i++) {
      const { traceId, request } = shopTrace();
      await client.sendTracesGrpc(request);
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

  async function expectFirstRows(): Promise<void> {
    const lines = await user.tempo(`/loki/api/v1/query_range?query=${encodeURIComponent('{service_name="shop"}')}`);
    expect(lines.body.data.result).toMatchObject([{ values: [[expect.any(String), 'first line']] }]);
    const samples = await user.tempo('/prometheus/api/v1/query?query=first');
    expect(samples.body.data.result).toMatchObject([{ value: [expect.any(Number), '7'] }]);
    expect(await user.sql('SELECT body FROM logs')).toEqual([{ body: 'first line' }]);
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

  it('queries see the first rows that an acceptor gets for a table', async () => {
    const other = createSystemClient({ ports: cluster.portsOf('acceptor-2') });
    await send(5, other).finally(() => other.close());
    await expectAll();
  });

  it('queries see the rows of tables that don’t exist yet', async () => {
    const samples = [{ labels: { __name__: 'first' }, samples: [[Date.now() - 1000, 7] as const] }];
    expect((await sendRemoteWrite(`http://127.0.0.1:${cluster.ports.otlpHttp}`, samples)).ok).toBe(true);
    // Without a time, the line would get one from the cluster's clock, which may be ahead of the query's end.
    const timeUnixNano = `${Date.now()}000000`;
    const attributes = [{ key: 'n', value: { intValue: 1 } }];
    const logRecords = [{ timeUnixNano, body: { stringValue: 'first line' }, attributes }];
    const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
    const response = await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/logs`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] }),
    });
    expect(response.status).toBe(200);
    await expectFirstRows();
    await expectAll();
  });

  it('queries see the first rows of a new tenant', async () => {
    const headers = { 'x-scope-orgid': 'newcomer' };
    const caller = createOtlpCaller(`http://127.0.0.1:${cluster.ports.otlpGrpc}`, headers);
    const [body] = makeTraceRequests({ requests: 1, spansPerRequest: 10, spansPerSecond: 10, seed: 1 });
    expect(await caller.export(body!).finally(() => caller.close())).toEqual({ isAcknowledged: true });
    const database = openDatabase({ flightPort: cluster.ports.routerFlight, httpPort: 0, headers });
    expect(await database.count({ name: 'traces', idColumn: 'span_id' }).finally(() => database.close())).toBe(10);
  });

  it('everything is there once when it is back', async () => {
    cluster.process('flowctl').start();
    await cluster.process('flowctl').ready();
    await send(5);
    await expectAll();
    const logs = `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/logs`;
    await until(
      async () => (await fetch(logs)).text(),
      (text) => text.includes('"total-records":"1"'),
    );
    await expectFirstRows();
  });
});
