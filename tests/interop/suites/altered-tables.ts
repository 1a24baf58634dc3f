import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCluster } from '../../system/cluster.ts';
import { icebergVenv } from '../iceberg-venv.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * SignalDB and PyIceberg change the columns and partitions of a table in turns, while pyarrow writes to it. SignalDB,
 * PyIceberg and DuckDB have to read the same rows, before and after compaction.
 */
export const name = 'altered-tables';

export async function run({ cacheDir, log }: SuiteContext): Promise<void> {
  const venv = await icebergVenv(cacheDir, log);
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-altered-tables-'));
  const flags = { signaldb: ['--writer-commit-interval-ms', '300', '--writer-maintenance-interval-ms', '2000'] };
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, flags });
  try {
    await cluster.ready();
    const { routerFlight, flowctlHttp } = cluster.ports;
    const script = join(import.meta.dirname, 'altered-tables/changes.py');
    const done = await venv.run(script, [String(routerFlight), String(flowctlHttp)]);
    for (const [check, outcome] of Object.entries(done)) log(`${check}: ${outcome}`);
  } finally {
    await cluster.stop();
    await rm(dir, { recursive: true, force: true });
  }
}
