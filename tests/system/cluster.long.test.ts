import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createSystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';

let dir: string;
let cluster: Cluster;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-cluster-'));
  cluster = await startCluster({ dir, ports: 'free', acceptors: 2, writers: 2 });
  await cluster.ready();
});
afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

async function sendTo(acceptor: ProcessName): Promise<void> {
  const client = createSystemClient({ ports: cluster.portsOf(acceptor) });
  await client.sendTracesGrpc(shopTrace().request).finally(() => client.close());
}

async function countTraces(): Promise<number> {
  const client = createSystemClient({ ports: cluster.ports });
  const rows = await client.sql('SELECT count(DISTINCT trace_id) AS n FROM traces').finally(() => client.close());
  return Number(rows[0]!.n);
}

it('takes data through each acceptor, those that were added later too', async () => {
  expect([...cluster.processes.keys()]).toEqual(
    expect.arrayContaining(['acceptor', 'acceptor-2', 'writer', 'writer-2']),
  );
  const added = await cluster.add('acceptor');
  expect(added).toBe('acceptor-3');
  await cluster.process(added).ready();
  for (const name of ['acceptor', 'acceptor-2', added] as const) await sendTo(name);
  expect(await countTraces()).toBe(3);
});

it('removes a process with its data directory, and never uses its name again', async () => {
  const first = await cluster.add('writer');
  await cluster.process(first).ready();
  const folder = cluster.dataDirOf(first);
  expect(existsSync(folder)).toBe(true);
  await cluster.remove(first, { signal: 'SIGTERM', deleteData: true });
  expect(existsSync(folder)).toBe(false);
  expect(() => cluster.process(first)).toThrow(first);
  expect(await cluster.add('writer')).not.toBe(first);
});
