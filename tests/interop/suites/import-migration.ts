import { deepStrictEqual, match, strictEqual } from 'node:assert/strict';
import type { SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import type { Cluster } from '../../system/cluster.ts';
import { startImport } from '../../system/import-command.ts';
import { connectPrometheus, prometheusClientOf } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';
import { debianProgram, prometheus3 } from '../peers.ts';
import { countRows } from '../prometheus/history.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/** Imports from Prometheus 2 and 3 with external labels, out-of-order samples, and a rule that also runs in SignalDB. */
export const name = 'import-migration';

const config = {
  global: { external_labels: { cluster: 'west' } },
  storage: { tsdb: { out_of_order_time_window: '5h' } },
};

export async function run(context: SuiteContext): Promise<void> {
  const programs = [await debianProgram(context, 'prometheus', 'prometheus')];
  if (!context.isShort) programs.push(await prometheus3(context));
  await withSignaldb([], async (cluster) => {
    for (const [i, program] of programs.entries())
      await withPrometheus(program, config, (origin) => migrate(cluster, origin, `v${i + 2}`));
  });
}

async function migrate(cluster: Cluster, origin: string, prefix: string): Promise<void> {
  const url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  const nowMs = Date.now();
  const ago = (minutes: number) => nowMs - 60_000 * minutes;
  const steady = (labels: SentSeries['labels']): SentSeries => ({
    labels,
    samples: Array.from({ length: 30 }, (_, i) => [ago(32 - i), 7]),
  });
  const load = steady({ __name__: 'load', instance: 'a' });
  const source = connectPrometheus(origin, origin);
  await source.write([load, steady({ __name__: 'instance:load', instance: 'a' })]);
  await source.write(['west', 'east'].map((own) => steady({ __name__: 'federated', cluster: own })));
  await source.write([{ ...load, samples: [[ago(200), 1]] }]);

  async function runImport(tenant: string, ...flags: string[]): Promise<string> {
    const args = ['prometheus', origin, '--end', '2m', '--url', url, '--tenant', tenant, ...flags];
    const { code, output } = await startImport(cluster.dir, args).ended;
    strictEqual(code, 0, output);
    return output;
  }

  for (const [i, [selector, samples]] of (
    [
      ['{cluster=~"we.*"}', 91],
      ['{cluster="west"}', 91],
      ['{__name__=~".+",cluster!="west"}', 30],
    ] as const
  ).entries()) {
    await runImport(`${prefix}-${i}`, '--match', selector);
    strictEqual(await countRows(cluster, ['metrics_gauge'], `${prefix}-${i}`), samples, selector);
  }

  for (const labels of [{ cluster: 'west' }, undefined]) {
    const tenant = `${prefix}-${labels ? 'labels' : 'none'}`;
    const ours = prometheusClientOf(cluster.ports, tenant);
    const valuesOf = async (query: string, timeMs: number) =>
      (await ours.ask('query', { query, time: timeMs / 1000 })).data.result.map(
        ({ value }: { value: unknown[] }) => value[1],
      );
    await ours.write([{ ...load, labels: { ...load.labels, cluster: 'west' } }]);
    // With this offset, the rule begins ten minutes before the end of the source's samples.
    const rules = [{ record: 'instance:load', expr: 'sum by (instance) (load)' }];
    const body = JSON.stringify({ name: 'load', interval: '1s', query_offset: '12m30s', labels, rules });
    const loaded = await fetch(`${url}/api/rules/shop`, { method: 'POST', body, headers: { 'x-scope-orgid': tenant } });
    strictEqual(loaded.ok, true, await loaded.text());
    const queryMs = Date.now() - 9 * 60_000;
    await until(
      () => valuesOf('instance:load', queryMs),
      (values) => values.length > 0,
      60_000,
    );
    const output = await runImport(tenant);
    match(output, labels ? /writes instance:load, .* left out.\n/ : /series lack cluster/);
    for (const timeMs of [ago(20), queryMs]) deepStrictEqual(await valuesOf('sum(instance:load)', timeMs), ['7']);
    await runImport(tenant, '--dry-run');
  }
}
