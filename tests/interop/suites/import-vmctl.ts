import { deepStrictEqual, strictEqual } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { connectPrometheus, prometheusClientOf } from '../../system/prometheus-client.ts';
import { allSamples, countRows, createBlocks } from '../prometheus/history.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';

/** vmctl imports Prometheus' blocks. SignalDB then has to return the same samples as a Prometheus with these blocks. */
export const name = 'import-vmctl';
export const needs = {
  PROMETHEUS: 'the program prometheus, with promtool in the same directory',
  VMCTL: 'VictoriaMetrics’ program vmctl',
};

export async function run(): Promise<void> {
  await withSignaldb([], async (cluster) => {
    async function importBlocks(dataDir: string): Promise<void> {
      const samples = await createBlocks(dataDir);
      const flags = [`--vm-addr=http://127.0.0.1:${cluster.ports.routerHttp}`];
      await promisify(execFile)(process.env.VMCTL!, [
        'prometheus',
        '-s',
        '--disable-progress-bar',
        `--prom-snapshot=${dataDir}`,
        ...flags,
      ]);
      strictEqual(await countRows(cluster, ['metrics_gauge']), samples);
    }
    const compare = async (origin: string) =>
      deepStrictEqual(
        await allSamples(prometheusClientOf(cluster.ports)),
        await allSamples(connectPrometheus(origin, origin)),
      );
    await withPrometheus(process.env.PROMETHEUS!, {}, compare, importBlocks);
  });
}
