import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

/**
 * Rows that were acknowledged as replicated survive the loss of their acceptor's and writer's disks, without a command.
 */
describe('a cluster that loses disks', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  const acknowledged = new Set<string>();
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-lost-disks-'));
    const flags = { acceptor: ['--acceptor-durability', 'replicated', '--acceptor-recover-after-ms', '1000'] };
    cluster = await startCluster({ dir, ports: 'free', isPatient: true, acceptors: 3, flags });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
    await until(logs, (all) => all.length === 3 && all.every(({ copies }) => copies.length === 2));
  });
  afterAll(async () => {
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  interface ListedLog {
    readonly acceptorId: string;
    readonly state: string;
    readonly copies: readonly unknown[];
  }
  const logs = async () => JSON.parse(await signaldbCommand(cluster, 'logs', 'list', '--all', '--json')) as ListedLog[];

  /** Sends traces to all running acceptors during a task. Traces that aren't acknowledged may be stored or not. */
  async function underLoad(task: () => Promise<unknown>): Promise<void> {
    const names = [...cluster.processes].filter(([name, { running }]) => name.startsWith('acceptor') && running);
    const clients = names.map(([name]) => createSystemClient({ ports: cluster.portsOf(name) }));
    let isOver = false;
    const send = async (client: SystemClient) => {
      while (!isOver) {
        const { traceId, request } = shopTrace();
        await client.sendTracesGrpc(request).then(
          () => acknowledged.add(traceId),
          () => sleep(50),
        );
      }
    };
    const running = clients.flatMap((client) => [send(client), send(client)]);
    const before = acknowledged.size;
    await until(
      async () => acknowledged.size,
      (size) => size > before + 200,
    );
    await task();
    isOver = true;
    await Promise.all(clients.map((client) => client.close()));
    await Promise.all(running);
  }

  /** The first answer has to be complete, because queries fail as long as rows are missing. */
  async function expectAll(): Promise<void> {
    const ask = () => user.sql('SELECT trace_id, count(*) AS spans FROM traces GROUP BY 1').catch(() => []);
    const rows = await until(ask, ({ length }) => length > 0, 60_000);
    const found = new Map(rows.map(({ trace_id: id, spans }) => [String(id), Number(spans)]));
    expect([...acknowledged].filter((id) => !found.has(id))).toEqual([]);
    expect([...found].filter(([, spans]) => spans !== 3)).toEqual([]);
    expect((await user.tempo(`/api/traces/${[...acknowledged].at(-1)}`)).status).toBe(200);
  }

  async function loseDisk(name: ProcessName): Promise<void> {
    await cluster.process(name).kill();
    rmSync(cluster.dataDirOf(name), { recursive: true });
  }

  it('has every acknowledged row once after an acceptor and its writer are lost together', async () => {
    await underLoad(async () => {
      await Promise.all([loseDisk('acceptor-2'), loseDisk('writer')]);
    });
    cluster.process('writer').start();
    await expectAll();
  });

  it('takes an acceptor back whose rows were committed from a copy', async () => {
    const open = async () => (await logs()).filter(({ state }) => state !== 'drained');
    // Until the lost acceptor's rows are committed, acceptor-3 may have the only copy of some.
    await until(open, ({ length }) => length === 2, 60_000);
    await underLoad(() => cluster.process('acceptor-3').kill());
    await until(open, ({ length }) => length === 1, 60_000); // that of the acceptor that is left
    cluster.process('acceptor-3').start();
    await cluster.process('acceptor-3').ready();
    await underLoad(async () => {});
    await expectAll();
  });
});
