// The statements of docs/query/sql.md in the whole system, one after another as on the page.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { startCluster } from './cluster.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/query/sql.md'), 'utf8');
const statements = [...page.matchAll(/```sql\n([\s\S]*?)```/g)].map(([, sql]) => sql!.trim());
/** The forms of ALTER TABLE in the page's table. The table is renamed last, because the other forms use its name. */
const changes = [...page.matchAll(/^\| (`[A-Z]+ .*?) \| /gm)]
  .flatMap(([, cell]) => [...cell!.matchAll(/`((?:ADD|ALTER|DROP|RENAME|REPLACE|RESET|SET|UNSET) [^`]+)`/g)])
  .map(([, form]) => form!)
  .sort((a, b) => Number(a.startsWith('RENAME TO')) - Number(b.startsWith('RENAME TO')));

/** Attributes become columns when they arrive. */
async function sendAttributes(port: number): Promise<void> {
  const attribute = (key: string) => ({ key, value: { stringValue: 'x' } });
  const resource = { attributes: [attribute('service.name'), attribute('deployment.environment')] };
  const span = { traceId: '1'.repeat(32), spanId: '1'.repeat(16), attributes: [attribute('http.route')] };
  const requests = {
    traces: { resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] },
    logs: { resourceLogs: [{ resource, scopeLogs: [{ logRecords: [{ attributes: [attribute('user')] }] }] }] },
  };
  for (const [signal, request] of Object.entries(requests)) {
    const headers = { 'content-type': 'application/json' };
    const body = JSON.stringify(request);
    const { status } = await fetch(`http://127.0.0.1:${port}/v1/${signal}`, { method: 'POST', headers, body });
    expect(status).toBe(200);
  }
}

it('work as they are written', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-page-'));
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, store: 'local' });
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  const client = createFlightSqlClient(flight);
  const errors: Record<string, string> = {};
  const run = async (sql: string) => {
    try {
      for await (const _ of await client.query(sql));
    } catch (error) {
      errors[sql] = (error as Error).message;
    }
  };
  try {
    await cluster.ready();
    await sendAttributes(cluster.ports.otlpHttp);
    for (const sql of statements) if (!sql.includes('?')) await run(sql);
    for (const change of changes) await run(`ALTER TABLE orders ${change}`);
    expect(errors).toEqual({});
    expect(changes.length).toBeGreaterThan(12);
  } finally {
    await flight.close();
    await cluster.stop();
    rmSync(dir, { recursive: true, force: true });
  }
});
