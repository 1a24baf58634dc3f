// The signals' tables with two partition specs: a day whose hours maintenance has merged, and recent hours.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createRestCatalogClient, currentSnapshot, type LoadTableResult } from '@signaldb/iceberg';
import { type Cluster, startCluster } from '../../../system/cluster.ts';
import { firstAnswer, until } from '../../../system/until.ts';
import { type Headers, type RunPython, sendSignals, tables, whenCommitted } from './signals.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const dayStartMs = (Math.floor(Date.now() / dayMs) - 3) * dayMs;
/** The rows of one sending. */
const counts = { traces: 2000, logs: 500, metrics_gauge: 500 };
const catalogOf = ({ ports }: Cluster) => `http://127.0.0.1:${ports.flowctlHttp}`;

const isMerged = ({ metadata }: LoadTableResult) =>
  metadata['partition-specs'].length === 2 && currentSnapshot(metadata)?.summary['total-data-files'] === '1';

/** Sends signals up to 4, 10 and 20 o'clock of an earlier day, waits until they are merged, and commits recent ones. */
export async function sendMergedDay(cluster: Cluster, headers: Headers = {}): Promise<void> {
  async function untilCommitted(sendings: number): Promise<void> {
    for (const [table, rows] of Object.entries(counts)) await whenCommitted(cluster, table, sendings * rows, headers);
  }
  for (const hour of [4, 10, 20]) await sendSignals(cluster, headers, dayStartMs + hour * hourMs);
  await untilCommitted(3);
  const catalog = createRestCatalogClient({ uri: catalogOf(cluster), headers });
  for (const table of Object.keys(tables))
    await until(() => firstAnswer(() => catalog.loadTable('default', table)), isMerged, 180_000);
  await sendSignals(cluster, headers);
  await untilCommitted(4);
}

export async function checkMergedDay(folder: string, python: RunPython): Promise<void> {
  const flags = { signaldb: ['--writer-commit-interval-ms', '300', '--writer-maintenance-interval-ms', '1000'] };
  const cluster = await startCluster({ dir: join(folder, 'merged'), processes: 'one', ports: 'free', flags });
  try {
    await cluster.ready();
    await sendMergedDay(cluster);
    // The periods have all rows, those of the second sending, and those from then on.
    const periods = [
      [0, 240],
      [7, 12],
      [7, 240],
    ].map((hours) => hours.map((hour) => new Date(dayStartMs + hour * hourMs).toISOString()));
    const seen = await python('read_periods', catalogOf(cluster), JSON.stringify(periods), ...Object.keys(counts));
    for (const [table, rows] of Object.entries(counts)) {
      const wanted = [4 * rows, rows, 3 * rows];
      assert.deepEqual(seen[table], { pyiceberg: wanted, duckdb: wanted }, table);
    }
  } finally {
    await cluster.stop();
  }
}
