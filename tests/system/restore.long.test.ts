import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { programOf } from './programs.ts';
import { type ShopTrace, shopTrace } from './shop-trace.ts';
import { isShort } from './short-form.ts';
import { until } from './until.ts';

let base: string;
const opened: { close(): Promise<unknown> }[] = [];
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'signaldb-restore-'));
});
afterEach(async () => {
  for (const item of opened.splice(0)) await item.close();
  rmSync(base, { recursive: true, force: true });
});

async function start(dir: string): Promise<{ cluster: Cluster; user: SystemClient }> {
  const flags = { signaldb: ['--writer-commit-interval-ms', '300'] };
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, flags });
  opened.push({ close: () => cluster.stop('SIGKILL') });
  await cluster.ready();
  const user = createSystemClient({ ports: cluster.ports });
  opened.push(user);
  return { cluster, user };
}

/** Starts the single process, which has to refuse the folder. Returns its output. */
async function refusal(dir: string): Promise<string> {
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true });
  const signaldb = cluster.process('signaldb');
  expect(await signaldb.exited).toBe(1);
  return signaldb.output;
}

/** Runs a statement, and waits until what it writes is committed. */
async function change({ cluster }: { readonly cluster: Cluster }, sql: string): Promise<void> {
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  await createFlightSqlClient(flight).update(sql, { metadata: { 'x-signaldb-durability': 'iceberg_committed' } });
  await flight.close();
}

async function expectAll(user: SystemClient, traces: readonly ShopTrace[]): Promise<void> {
  const [row] = await user.sql('SELECT count(*) AS n FROM traces');
  expect(Number(row!.n)).toBe(traces.reduce((sum, { spans }) => sum + spans, 0));
  for (const { traceId } of traces) expect((await user.tempo(`/api/traces/${traceId}`)).status).toBe(200);
}

describe('a data directory', () => {
  it.each<NodeJS.Signals>(isShort ? ['SIGKILL'] : ['SIGTERM', 'SIGKILL'])(
    'works under another path after %s',
    async (signal) => {
      const traces = [shopTrace('a'), shopTrace('b'), shopTrace('c')];
      const first = await start(join(base, 'data'));
      await first.user.sendTracesGrpc(traces[0]!.request);
      await first.cluster.stop('SIGTERM');
      const second = await start(join(base, 'data'));
      await second.user.sendTracesGrpc(traces[1]!.request);
      await change(second, 'CREATE TABLE people (id INTEGER PRIMARY KEY, name VARCHAR)');
      await change(second, "INSERT INTO people VALUES (1, 'ada'), (2, 'ida'), (3, 'max')");
      await change(second, "INSERT INTO people VALUES (1, 'eva')");
      await change(second, 'DELETE FROM people WHERE id = 2');
      await second.cluster.stop(signal);
      renameSync(join(base, 'data'), join(base, 'restored here'));
      const third = await start(join(base, 'restored here'));
      await expectAll(third.user, traces.slice(0, 2));
      // Its delete files name data files by their full URIs.
      expect(await third.user.sql('FROM people ORDER BY id')).toEqual([
        { id: 1, name: 'eva' },
        { id: 3, name: 'max' },
      ]);
      await change(third, "UPDATE people SET name = 'tim' WHERE id = 3");
      await third.user.sendTracesGrpc(traces[2]!.request);
      await third.cluster.stop('SIGTERM');
      const fourth = await start(join(base, 'restored here'));
      await expectAll(fourth.user, traces);
      expect(await fourth.user.sql("SELECT id FROM people WHERE name = 'tim'")).toEqual([{ id: 3 }]);
    },
  );

  it('is repaired by the command that the error names', async () => {
    const dir = join(base, 'data');
    const trace = shopTrace('a');
    const first = await start(dir);
    await first.user.sendTracesGrpc(trace.request);
    const table = `http://127.0.0.1:${first.cluster.ports.flowctlHttp}/v1/namespaces/default/tables/traces`;
    await until(
      async () => (await fetch(table)).text(),
      (text) => text.includes('"total-records"'),
    );
    await first.cluster.stop('SIGTERM');
    const journal = join(dir, 'flowctl', 'journal');
    const segment = join(journal, readdirSync(journal).find((name) => name.endsWith('.wal'))!);
    const bytes = readFileSync(segment);
    bytes[400]! ^= 4;
    writeFileSync(segment, bytes);
    const output = await refusal(dir);
    expect(output).toContain(segment);
    const [, command = ''] = /with: signaldb (restore --data-dir \S+)/.exec(output) ?? [];
    const program = programOf('signaldb');
    const storeUrl = ['--store-url', first.cluster.store];
    const restored = spawnSync(process.execPath, [program, ...command.split(' '), ...storeUrl, '--apply']);
    expect([restored.status, String(restored.stderr)]).toEqual([0, '']);
    expect(String(restored.stdout)).toContain('Table default.traces: ');
    await expectAll((await start(dir)).user, [trace]);
  });
});
