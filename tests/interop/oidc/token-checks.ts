// What the user's token may do at each port, before and after it expires.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { connectFlight } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { tableFromArrays } from 'apache-arrow';
import type { ClusterPorts } from '../../system/cluster.ts';
import type { Venv } from '../python-venv.ts';

function statusOf(port: number, path: string, token: string, tenant: string, body?: object): Promise<number> {
  const headers = { authorization: `Bearer ${token}`, 'x-scope-orgid': tenant, 'content-type': 'application/json' };
  const post = body && { method: 'POST', body: JSON.stringify(body) };
  return fetch(`http://127.0.0.1:${port}${path}`, { headers, ...post }).then(async (response) => {
    await response.arrayBuffer();
    return response.status;
  });
}

/** Sends the line "a line of TENANT" by OTLP, and returns the status. */
export function sendLine(ports: ClusterPorts, token: string, tenant: string): Promise<number> {
  const logRecords = [{ timeUnixNano: `${Date.now()}000000`, body: { stringValue: `a line of ${tenant}` } }];
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'app' } }] };
  const body = { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] };
  return statusOf(ports.otlpHttp, '/v1/logs', token, tenant, body);
}

/** The outcomes for the tenants `shop`, `billing` and `payroll`. */
export async function outcomesOf(ports: ClusterPorts, python: Venv, token: string) {
  const each = (ask: (tenant: string) => Promise<number>) => Promise.all(['shop', 'billing', 'payroll'].map(ask));
  const change = { updates: { owner: 'ada' }, removals: [] };
  return {
    adbc: Object.values(await python.run(join(import.meta.dirname, 'clients.py'), [`${ports.routerFlight}`, token])),
    otlp: await each((tenant) => sendLine(ports, token, tenant)),
    loki: await each((tenant) => statusOf(ports.routerHttp, '/loki/api/v1/labels', token, tenant)),
    catalogRead: await each((tenant) => statusOf(ports.flowctlHttp, `/v1/namespaces/${tenant}/tables`, token, tenant)),
    catalogWrite: await each((tenant) =>
      statusOf(ports.flowctlHttp, `/v1/namespaces/${tenant}/properties`, token, tenant, change),
    ),
  };
}

/** The user may change `shop`, and read `billing`. */
export const whileValid = {
  adbc: ['has rows', 'has rows', 'UNAUTHORIZED'],
  otlp: [200, 403, 403],
  loki: [200, 200, 403],
  catalogRead: [200, 200, 403],
  catalogWrite: [200, 403, 403],
};

export const afterExpiry = {
  ...Object.fromEntries(Object.keys(whileValid).map((client) => [client, [401, 401, 401]])),
  adbc: ['UNAUTHENTICATED', 'UNAUTHENTICATED', 'UNAUTHENTICATED'],
};

/** Creates the table that `streamsEndWith` writes to. */
export async function createTable(ports: ClusterPorts, token: string): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${ports.routerHttp}/api/sql`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'x-scope-orgid': 'shop' },
    body: 'CREATE TABLE numbers (n INTEGER)',
  });
  assert.equal(response.status, 200, await response.text());
}

/** Opens a tail and a Flight write, and waits until both have ended. Neither may end before the token expires. */
export async function streamsEndWith(ports: ClusterPorts, token: string, expiresMs: number): Promise<void> {
  const headers = { authorization: `Bearer ${token}`, 'x-scope-orgid': 'shop' };
  const tail = async () => {
    const url = `ws://127.0.0.1:${ports.routerHttp}/loki/api/v1/tail?query={service_name="app"}`;
    const socket = new WebSocket(url, { headers });
    await once(socket, 'close', { signal: AbortSignal.timeout(120_000) });
    assert.ok(Date.now() >= expiresMs, 'the tail has ended before its token');
  };
  const write = async (port: number) => {
    const client = connectFlight(`grpc://127.0.0.1:${port}`, { headers });
    try {
      const { ticket, expirationTime } = (await client.getFlightInfo({ path: ['logs'] })).endpoints[0]!;
      assert.ok(ticket && expirationTime!.getTime() <= expiresMs + 1000, 'a ticket outlives the token');
      const [batch] = tableFromArrays({ n: new Int32Array([1]) }).batches;
      async function* endless() {
        yield { descriptor: { path: ['numbers'] }, schema: batch!.schema };
        yield { batch: batch! };
        await new Promise(() => {});
      }
      await assert.rejects(Readable.from(client.doPut(endless(), { timeoutMs: 120_000 })).toArray(), {
        code: Status.UNAUTHENTICATED,
        details: /has expired/,
      });
      assert.ok(Date.now() >= expiresMs, 'the write has ended before its token');
    } finally {
      await client.close();
    }
  };
  await Promise.all([tail(), write(ports.routerFlight)]);
}
