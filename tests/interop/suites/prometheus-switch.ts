import { deepStrictEqual, equal, rejects } from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connectPrometheus, prometheusClientOf } from '../../system/prometheus-client.ts';
import { runSignaldb } from '../../system/signaldb-command.ts';
import { firstAnswer, until } from '../../system/until.ts';
import { debianProgram } from '../peers.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Two Prometheus servers scrape the same targets at different moments. One stands for the old stack, and the other sends
 * to SignalDB: everything to one tenant, and a part to another. `signaldb compare` has to find just what is left out.
 * A third Prometheus federates from SignalDB. `PROMETHEUS` names another program than Debian's.
 */
export const name = 'prometheus-switch';

const alert = (severity: string, expr: string) => ({ alert: 'Busy', expr, for: '1m', labels: { severity } });
const rules = [
  alert('critical', 'sum(workers) > 100'),
  alert('warning', 'sum(workers{job="shop",instance!=""})>6'),
  { alert: 'Quiet', expr: 'workers{instance="b"} > 100' },
  { alert: 'Flapping', expr: 'max(queue_length) > 90' },
  { record: 'job:orders:rate', expr: 'sum(rate(orders_total{job="shop"}[5s])) by (job)' },
  { record: 'job:orders:minute', expr: '60 * job:orders:rate' },
  { record: 'queue:length', expr: 'queue_length{queue=~".+", job="mail"}' },
];

function createTarget() {
  return createServer((request, response) => {
    const queues = Array.from({ length: 50 }, (_, i) => `queue_length{queue="${i}"} ${100 * Math.random()}`);
    const lines = {
      '/shop': [`orders_total ${Date.now() / 10}`, 'workers 4', 'carts{note="a\\"\\\\\\nü"} 1e-9'],
      '/mail': queues,
      '/backup': ['backups_total 1'],
    }[request.url!]!;
    response.setHeader('content-type', 'text/plain; version=0.0.4').end(`${lines.join('\n')}\n`);
  }).listen(0, '127.0.0.1');
}

/** Passes writes on to a tenant. Debian's Prometheus doesn't send the `headers` of its `remote_write`. */
function createTenantProxy(url: string, tenant: string) {
  return createServer((request, response) => {
    const options = { method: 'POST', headers: { ...request.headers, 'x-scope-orgid': tenant } };
    const sent = forward(url, options, (result) => result.pipe(response.writeHead(result.statusCode!)));
    request.pipe(sent).on('error', () => response.destroy());
  }).listen(0, '127.0.0.1');
}

function scrapesOf(port: number, server: string): object {
  const job = (job_name: string, ...instances: string[]) => ({
    job_name,
    metrics_path: `/${job_name}`,
    static_configs: instances.map((instance) => ({ targets: [`127.0.0.1:${port}`], labels: { instance } })),
  });
  // The external labels decide at which moments a server scrapes.
  return {
    global: { scrape_interval: '1s', external_labels: { server } },
    scrape_configs: [job('shop', 'a', 'b'), job('mail', 'a'), job('backup', 'a')],
  };
}

async function checkComparison(old: string, url: string): Promise<void> {
  const compare = (...flags: string[]) => runSignaldb('compare', 'prometheus', old, `--url=${url}`, ...flags);
  const failed = (error: { stdout: string; stderr: string }) => error.stdout + error.stderr;
  // On a busy machine, scrapes may time out. Then the servers do differ, or a difference doesn't count as lasting.
  await firstAnswer(async () => equal(await compare().catch(failed), 'Nothing would be lost.\n'), 180_000);
  await firstAnswer(
    () =>
      rejects(compare('--tenant=part', '--ignore=.*:minute', '--output=json'), ({ stdout }: { stdout: string }) => {
        const lists = Object.entries<{ name: string }[]>(JSON.parse(stdout));
        deepStrictEqual(Object.fromEntries(lists.map(([key, all]) => [key, all.map((one) => one.name)])), {
          jobs: ['backup', 'shop'],
          metrics: ['backups_total', 'carts'],
          series: [],
          labels: [],
          expected: [],
          rules: ['Busy'],
          results: ['Busy', 'Quiet', 'job:orders:rate'],
          uncertain: [],
          warnings: [],
        });
        return true;
      }),
    180_000,
  );
}

export async function run(context: SuiteContext): Promise<void> {
  const program = process.env.PROMETHEUS ?? (await debianProgram(context, 'prometheus', 'prometheus'));
  await using target = createTarget();
  await once(target, 'listening');
  const { port } = target.address() as AddressInfo;
  await withSignaldb([], async ({ ports, dir }) => {
    const address = `127.0.0.1:${ports.routerHttp}`;
    const url = `http://${address}`;
    const fileOf = (own: object[]) => JSON.stringify({ groups: [{ name: 'main', interval: '1s', rules: own }] });
    await writeFile(join(dir, 'rules.yaml'), fileOf(rules));
    for (const [tenant, own] of Object.entries({ default: rules, part: rules.slice(1) })) {
      const request = { method: 'POST', headers: { 'x-scope-orgid': tenant }, body: fileOf(own) };
      equal((await fetch(`${url}/api/rules?namespace=shop`, request)).status, 200);
    }
    const write = { url: `${url}/api/v1/write`, queue_config: { batch_send_deadline: '200ms' } };
    const drops = Object.entries({ job: 'backup', instance: 'b', __name__: 'carts' }).map(([label, regex]) => ({
      source_labels: [label],
      regex,
      action: 'drop',
    }));
    await using proxy = createTenantProxy(write.url, 'part');
    await once(proxy, 'listening');
    const proxyUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const partial = { ...write, url: proxyUrl, write_relabel_configs: drops };
    const federation = {
      ...{ job_name: 'federate', scrape_interval: '1s', honor_labels: true, metrics_path: '/prometheus/federate' },
      params: { 'match[]': ['carts', '{job="shop"}', '{job="once"}'] },
      static_configs: [{ targets: [address] }],
    };
    const ours = prometheusClientOf(ports);

    async function checkFederation(origin: string): Promise<void> {
      const central = connectPrometheus(origin, origin);
      await ours.write([{ labels: { __name__: 'sent:once', job: 'once' }, samples: [[Date.now() - 9000, 7]] }]);
      const both = 'count(carts{instance="a"}) and count({job="once"})';
      await until(
        async () => (await central.ask('query', { query: both })).data.result.length > 0,
        'series are federated',
        120_000,
      );
      // A scrape that times out makes a series stale, which federation doesn't pass on.
      for (const query of ['{job="once"}[5m]', 'carts{instance="a"}'])
        await firstAnswer(async () => {
          const parameters = { query, time: Math.ceil(Date.now() / 1000) };
          const { data } = await central.ask('query', parameters);
          equal(data.result.length, 1);
          deepStrictEqual(data, (await ours.ask('query', parameters)).data);
        });
    }

    await withPrometheus(program, { ...scrapesOf(port, 'old'), rule_files: [join(dir, 'rules.yaml')] }, (old) =>
      withPrometheus(program, { ...scrapesOf(port, 'new'), remote_write: [write, partial] }, async () => {
        await withPrometheus(program, { scrape_configs: [federation] }, checkFederation);
        const query = 'job:orders:minute offset 22s';
        for (const client of [ours, prometheusClientOf(ports, 'part'), connectPrometheus(old, old)])
          await until(
            async () => (await client.ask('query', { query })).data.result.length > 0,
            'the compared steps have data',
            180_000,
          );
        await checkComparison(old, url);
      }),
    );
  });
}
