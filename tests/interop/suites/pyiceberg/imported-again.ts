import assert from 'node:assert/strict';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createSystemClient } from '../../../system/client.ts';
import { startCluster } from '../../../system/cluster.ts';
import { lokiClient } from '../../../system/loki-client.ts';
import { until } from '../../../system/until.ts';
import { type RunPython, whenCommitted } from './signals.ts';

/** A file that is added again under its old name shows its new rows, whatever was cached or built from the old ones. */
export async function checkImportedAgain(folder: string, python: RunPython): Promise<void> {
  const firstNs = BigInt(Math.floor(Date.now() / 3_600_000) * 3600 - 3000) * 1_000_000_000n;
  const often = ['--writer-commit-interval-ms', '300', '--writer-maintenance-interval-ms', '300'];
  const dir = join(folder, 'imported-again');
  const cluster = await startCluster({
    dir,
    processes: 'one',
    ports: 'free',
    store: 'local',
    flags: { signaldb: often },
  });
  const [loki, user] = [lokiClient(cluster.ports), createSystemClient({ ports: cluster.ports })];

  async function expectRows(word: string, rows: number): Promise<void> {
    for (const filter of ['', `|= "${word} line"`]) {
      const query = `sum by (service_name) (count_over_time({service_name=~".+"} ${filter} [3h]))`;
      const [series, ...others] = (await loki.ask('query', { query })).json.data.result;
      assert.deepEqual([series?.metric, series?.value[1], others], [{ service_name: word }, String(rows), []], query);
    }
    const [row] = await user.sql(`SELECT count(*) AS n, max(body) AS line FROM logs WHERE time >= ${firstNs}`);
    assert.deepEqual([Number(row!.n), row!.line], [rows, `${word} line`]);
  }

  try {
    await cluster.ready();
    await loki.push([{ labels: { app: 'first' }, entries: [[firstNs, 'creates the table']] }]);
    await whenCommitted(cluster, 'logs', 1);
    const uri = `http://127.0.0.1:${cluster.ports.flowctlHttp}`;
    let stamp = '';
    for (const [word, rows] of Object.entries({ apple: 9000, melon: 9000, grape: 10_000 })) {
      const { path } = await python('import_again', uri, word, rows, String(firstNs));
      await expectRows(word, rows);
      // With its next commit, the writer learns of the file at once.
      await loki.push([{ labels: { app: 'old' }, entries: [[firstNs - 36_000_000_000_000n, word]] }]);
      await whenCommitted(cluster, 'logs', rows + 1);
      const readStamp = () => readFile(`${path}.stamp`, 'utf8').catch(() => stamp);
      stamp = await until(readStamp, (found) => found !== stamp);
      await until(() => stat(`${path}.summaries`).catch(() => undefined), Boolean);
      await expectRows(word, rows);
    }
  } finally {
    await user.close();
    await cluster.stop();
  }
}
