import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { firstAnswer, until } from './until.ts';

/**
 * A process disappears under load and never returns. The next answers must have everything acknowledged, each row once.
 */
describe('a cluster that loses a process', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  const acknowledged = new Set<string>();
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-lost-'));
    cluster = await startCluster({ dir, ports: 'free', isPatient: true, acceptors: 3, writers: 2 });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
  });
  afterAll(async () => {
    await user?.close();
    for (const process of cluster?.processes.values() ?? []) process.signal('SIGCONT');
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  /** Sends traces to an acceptor until it is stopped. Traces that aren't acknowledged may be stored or not. */
  function load(acceptor: ProcessName): { stop(): Promise<void> } {
    const client = createSystemClient({ ports: cluster.portsOf(acceptor) });
    let isStopped = false;
    const run = async () => {
      while (!isStopped) {
        const { traceId, request } = shopTrace();
        await client.sendTracesGrpc(request).then(
          () => acknowledged.add(traceId),
          () => sleep(50),
        );
      }
    };
    const running = Promise.all(Array.from({ length: 4 }, run));
    return {
      async stop() {
        isStopped = true;
        await client.close();
        await running;
      },
    };
  }

  /** Repeats a query until there is an answer. The first one has to be complete, because SQL fails if rows are missing. */
  async function expectAll(): Promise<void> {
    const expected = new Set(acknowledged);
    const rows = await firstAnswer(() => user.sql('SELECT trace_id, count(*) AS spans FROM traces GROUP BY 1'));
    const found = new Map(rows.map(({ trace_id: id, spans }) => [String(id), Number(spans)]));
    expect([...expected].filter((id) => !found.has(id))).toEqual([]);
    expect([...found].filter(([, spans]) => spans !== 3)).toEqual([]);
    const last = [...expected].at(-1)!;
    expect((await user.tempo(`/api/traces/${last}`)).status).toBe(200);
    expect((await user.tempo('/api/search?limit=1')).body.traces).toHaveLength(1);
  }

  it.each<[string, ProcessName, NodeJS.Signals]>([
    ['an acceptor is killed', 'acceptor-2', 'SIGKILL'],
    ['an acceptor stands still', 'acceptor-3', 'SIGSTOP'],
    ['a writer is killed', 'writer-2', 'SIGKILL'],
    ['an acceptor and a writer that are left stop in order', 'acceptor', 'SIGTERM'],
  ])('answers completely when %s', async (_what, name, signal) => {
    const acceptors = (['acceptor', 'acceptor-2', 'acceptor-3'] as const).filter(
      (each) => cluster.process(each).running,
    );
    const loads = acceptors.map(load);
    const before = acknowledged.size;
    await until(
      async () => acknowledged.size,
      (size) => size > before + 100,
    );
    cluster.process(name).signal(signal);
    await expectAll();
    await Promise.all(loads.map((each) => each.stop()));
    await expectAll();
    // The rows of a frozen acceptor depend on the writer that has received them, and the next case removes a writer.
    if (signal === 'SIGSTOP') cluster.process(name).signal('SIGKILL');
  });
});
