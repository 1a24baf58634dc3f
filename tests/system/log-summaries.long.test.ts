// Maintenance summarizes logs, and results stay right when late and resent lines follow.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { lokiClient } from './loki-client.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-log-summaries-'));
/** A whole hour that has passed, in milliseconds. */
const hourMs = (Math.floor(Date.now() / 3_600_000) - 2) * 3_600_000;
let cluster: Cluster | undefined;

afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

/** Ten lines a second, of four bytes each. */
const stream = (app: string, from: number, to: number) => ({
  labels: { app },
  entries: Array.from(
    { length: to - from },
    (_, i) => [BigInt(hourMs + 100 * (from + i + 1)) * 1_000_000n, 'line'] as const,
  ),
});

it('counts from a summary, and again after late and resent lines', async () => {
  const flags = { signaldb: ['maintenance', 'all-tables', 'commit'].map((name) => `--writer-${name}-interval-ms=300`) };
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, flags });
  await cluster.ready();
  const loki = lokiClient(cluster.ports);
  async function bytesByStep(selector: string) {
    const query = `sum(bytes_over_time(${selector} [10m]))`;
    const range = { start: String(hourMs / 1000), end: String(hourMs / 1000 + 1200), step: '10m' };
    const { result, stats } = (await loki.ask('query_range', { query, ...range })).json.data;
    return {
      values: result[0].values.map(([, value]: string[]) => Number(value)),
      read: stats.summary.totalBytesProcessed,
    };
  }

  await loki.push([stream('shop', 0, 9000)]);
  const names = async () => readdirSync(join(dir, 'warehouse'), { recursive: true, encoding: 'utf8' });
  await until(
    () => bytesByStep('{app=~".+"}').then(names),
    (all) => all.some((name) => name.endsWith('.summaries')),
  );
  // A querier remembers for a minute that a file has no summary.
  await cluster.process('signaldb').kill('SIGTERM');
  await cluster.process('signaldb').restart();
  expect(await bytesByStep('{app=~".+"}')).toEqual({ values: [24_000, 12_000], read: 0 });
  await loki.push([stream('mail', 0, 10), stream('shop', 8990, 9005)]);
  expect((await bytesByStep('{app=~".+"}')).values).toEqual([24_040, 12_020]);
});
