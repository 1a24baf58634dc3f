import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import manifest from '../../package.json' with { type: 'json' };
import { type Cluster, startCluster } from './cluster.ts';
import { runSignaldb, signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

let dir: string;
let cluster: Cluster;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-status-'));
  cluster = await startCluster({ dir, processes: 'five', ports: 'free', isPatient: true, store: 'local' });
  await cluster.ready();
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(dir, { recursive: true, force: true });
});

it('signaldb check finds its own trace, and signaldb status shows the cluster afterwards', async () => {
  const { ports } = cluster;
  const checked = await runSignaldb(
    'check',
    `--otlp-url=http://127.0.0.1:${ports.otlpHttp}`,
    `--tempo-url=http://127.0.0.1:${ports.routerHttp}`,
    `--flight-url=grpc://127.0.0.1:${ports.routerFlight}`,
  );
  expect(checked.match(/found by (id|search|SQL)/g)).toEqual(['found by id', 'found by search', 'found by SQL']);

  const catalog = `--control-plane-catalog-uri=http://127.0.0.1:${ports.flowctlHttp}`;
  const status = await until(
    async () => JSON.parse(await signaldbCommand(cluster, 'status', '--json', catalog)),
    ({ storage }) => storage.some(({ rows }: { rows: number }) => rows > 0),
    60_000, // each question starts a program
  );
  expect(status.services.map(({ role }: { role: string }) => role).sort()).toEqual([
    'acceptor',
    'querier',
    'router',
    'writer',
  ]);
  for (const service of status.services) expect(service).toMatchObject({ version: manifest.version, healthy: true });
  expect(status.memory).toHaveLength(4);
  for (const { usedBytes, budgetBytes } of status.memory) expect(usedBytes).toBeLessThan(budgetBytes);
  expect(status.memory.flatMap(({ parts }: { parts: unknown[] }) => parts)).toContainEqual({
    part: 'querier.sql',
    usedBytes: expect.any(Number),
    limitBytes: expect.any(Number),
  });
  expect(status.writeAheadLogs).toHaveLength(1);
  expect(status.storage).toContainEqual(
    expect.objectContaining({ tenant: 'default', table: 'traces', rows: 1, files: 1 }),
  );
});
