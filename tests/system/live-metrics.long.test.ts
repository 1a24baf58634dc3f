// Metrics with the default settings, with which they wait minutes for their commit.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Catalog, createRestCatalogClient } from '@signaldb/iceberg';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { connectPrometheus, prometheusClientOf } from './prometheus-client.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { firstAnswer, until } from './until.ts';

describe.each(['one', 'five'] as const)('metrics in %s process(es)', (processes) => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-live-'));
  const isCluster = processes === 'five';
  const acceptors: ProcessName[] = isCluster ? ['acceptor', 'acceptor-2'] : ['acceptor'];
  const startMs = Date.now() - 240_000;
  let cluster: Cluster;
  let user: SystemClient;
  let catalog: Catalog;
  let rounds = 0;

  beforeAll(async () => {
    const flags = { acceptor: ['--acceptor-drain-ms-max=60000'] };
    cluster = await startCluster({
      dir,
      ports: 'free',
      isPatient: true,
      processes,
      flags,
      ...(isCluster && { acceptors: 2, writers: 2 }),
    });
    await cluster.ready();
    // Both WALs may start at one writer. One then moves, which commits its rows.
    if (isCluster)
      await until(
        async (): Promise<{ writerId: string }[]> =>
          JSON.parse(await signaldbCommand(cluster, 'logs', 'list', '--json')),
        (logs) => new Set(logs.flatMap(({ writerId }) => writerId || [])).size === 2,
      );
    catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` });
    user = createSystemClient({ ports: cluster.ports });
  });
  afterAll(async () => {
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  /** Sends a sample of each of three pods, to the acceptors in turn. */
  async function scrape(): Promise<void> {
    const ports = isCluster ? cluster.portsOf(acceptors[rounds % 2]!) : cluster.ports;
    const samples = [[startMs + 1000 * rounds++, 1] as const];
    const series = ['a', 'b', 'c'].map((pod) => ({ labels: { __name__: 'up', pod }, samples }));
    const unrelayed = connectPrometheus(`http://127.0.0.1:${ports.otlpHttp}`, '', { 'x-signaldb-sender': 'any' });
    await firstAnswer(() => unrelayed.write(series));
  }

  const ask = (path: string, parameters = {}) =>
    firstAnswer(async () => {
      const { status, data, error } = await prometheusClientOf(cluster.ports).ask(path, parameters);
      if (status === 'error') throw new Error(error);
      return data;
    });
  const inPromql = async () =>
    Number((await ask('query', { query: 'sum(count_over_time(up[1h]))' })).result[0]?.value[1] ?? 0);
  const inSql = async () =>
    Number((await firstAnswer(() => user.sql('SELECT count(*) AS n FROM metrics_gauge')))[0]!.n);

  async function committed(): Promise<number> {
    const { metadata } = await firstAnswer(() => catalog.loadTable('default', 'metrics_gauge'));
    return Math.max(0, ...metadata.snapshots.map(({ summary }) => Number(summary?.['total-records'])));
  }

  async function expectSamples(samples: number): Promise<void> {
    expect([await inPromql(), await inSql(), await inPromql()]).toEqual([samples, samples, samples]);
  }

  it('are in every query before their commit, and after it', async () => {
    await scrape();
    await expectSamples(3);
    // A table's first commit doesn't wait.
    await until(committed, (rows) => rows === 3);
    for (let i = 0; i < 3; i++) {
      await scrape();
      await expectSamples(3 * rounds);
    }
    expect(await committed()).toBe(3);
    expect(await ask('label/pod/values')).toEqual(['a', 'b', 'c']);
    await cluster.process(isCluster ? 'acceptor' : 'signaldb').kill('SIGTERM');
    await cluster.process(isCluster ? 'acceptor' : 'signaldb').restart();
    await expectSamples(12);
    expect(await committed()).toBeGreaterThanOrEqual(isCluster ? 6 : 12);
  });

  it('survive the loss of a writer', async () => {
    await scrape();
    await scrape();
    for (const name of isCluster ? (['writer', 'writer-2'] as const) : (['signaldb'] as const)) {
      await cluster.process(name).kill('SIGKILL');
      await cluster.process(name).restart();
      await scrape();
      await expectSamples(3 * rounds);
    }
  });

  it('are in a backup that begins before their commit', async () => {
    await scrape();
    await scrape();
    const place = mkdtempSync(join(tmpdir(), 'signaldb-live-backup-'));
    const addresses = ['--backup-url', place, '--store-url', cluster.store];
    addresses.push('--control-plane-catalog-uri', `http://127.0.0.1:${cluster.ports.flowctlHttp}`);
    try {
      const output = await signaldbCommand(cluster, 'tables', 'backup', ...addresses);
      expect(output).toContain(`default.metrics_gauge: ${3 * rounds} rows`);
      expect(output).not.toContain("aren't committed yet");
    } finally {
      rmSync(place, { recursive: true, force: true });
    }
  });

  it('are erased from memory too', async () => {
    await scrape();
    const addresses = ['--flight-url', `grpc://127.0.0.1:${cluster.ports.routerFlight}`, '--store-url', cluster.store];
    addresses.push('--control-plane-catalog-uri', `http://127.0.0.1:${cluster.ports.flowctlHttp}`);
    const erase = ['erase', 'default', 'metrics_gauge', `"metric.pod" = 'b'`, '--yes', '--writer-delete-grace-ms', '0'];
    expect(await signaldbCommand(cluster, ...erase, ...addresses)).toContain(`Erased ${rounds} rows`);
    await expectSamples(2 * rounds);
    expect(await ask('label/pod/values')).toEqual(['a', 'c']);
  });

  it('are dropped with their table', async () => {
    await scrape();
    await catalog.dropTable('default', 'metrics_gauge', { purge: true });
    expect(await inPromql()).toBe(0);
    await scrape();
    await scrape();
    await expectSamples(6);
  });
});
