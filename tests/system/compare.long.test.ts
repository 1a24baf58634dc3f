// `signaldb compare prometheus` with exact data. A tenant stands in for Prometheus; the suite prometheus-switch has real ones.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { runSignaldb } from './signaldb-command.ts';
import { patientQueries, until } from './until.ts';

type Labels = Record<string, string>;

const dir = mkdtempSync(join(tmpdir(), 'signaldb-compare-'));
let cluster: Cluster;
let url: string;

beforeAll(async () => {
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', flags: { signaldb: [patientQueries] } });
  await cluster.ready();
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
}, 180_000);

afterAll(async () => {
  await cluster.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

const target = (job: string, labels: Labels = {}, ...names: string[]): Labels[] =>
  ['up', ...names].map((__name__) => ({ __name__, job, instance: 'a', ...labels }));

async function write(tenant: string, theirs: Labels[], ours: Labels[]): Promise<void> {
  const samples = Array.from({ length: 20 }, (_, i): [number, number] => [Date.now() - (19 - i) * 30_000, 1]);
  for (const [name, series] of Object.entries({ [`old${tenant}`]: theirs, [tenant]: ours }))
    await prometheusClientOf(cluster.ports, name).write(series.map((labels) => ({ labels, samples })));
}

async function load(tenant: string, name: string, rule: object): Promise<void> {
  const body = JSON.stringify({ groups: [{ name, rules: [rule] }] });
  await fetch(`${url}/api/rules?namespace=a`, { method: 'POST', headers: { 'x-scope-orgid': tenant }, body });
  await until(
    async () => (await prometheusClientOf(cluster.ports, tenant).ask('rules', {}, 'GET')).data?.groups.length > 0,
  );
}

/** Returns the exit code, and the names in each list that has any. */
async function compare(
  tenant: string,
  { yaml = '', groups = [] as object[] } = {},
  ...flags: string[]
): Promise<object> {
  await using server = createServer((request, response) => {
    if (/status\/config|rules/.test(request.url!)) return void response.end(JSON.stringify({ data: { yaml, groups } }));
    const options = { method: request.method, headers: { ...request.headers, 'x-scope-orgid': `old${tenant}` } };
    request.pipe(
      forward(`${url}/prometheus${request.url}`, options, (result) =>
        result.pipe(response.writeHead(result.statusCode!, result.headers)),
      ),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const old = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const {
    code = 0,
    stdout,
    stderr,
  } = await runSignaldb(
    'compare',
    'prometheus',
    old,
    `--url=${url}`,
    `--tenant=${tenant}`,
    '--output=json',
    ...flags,
  ).then(
    (stdout) => ({ stdout }),
    (error) => error,
  );
  if (!stdout) throw new Error(stderr);
  const lists = Object.entries<{ name: string }[]>(JSON.parse(stdout)).filter(([, all]) => all[0]?.name);
  return { code, ...Object.fromEntries(lists.map(([key, all]) => [key, all.map(({ name }) => name)])) };
}

it('finds missing series, labels that some targets lack, and other targets', async () => {
  const queue = (queue: string) => ({ __name__: 'length', job: 'shop', queue });
  const same = [...target('shop', { team: 'a' }), queue('1')];
  const paid = { __name__: 'paid', job: 'shop' };
  await write(
    'lost',
    [...same, queue('2'), { ...paid, card: 'a' }, ...target('shop', { instance: 'b', team: 'a' }), ...target('dns')],
    [...same, paid, ...target('shop', { instance: 'b' }), ...target('dns', { instance: 'elsewhere' })],
  );
  expect(await compare('lost')).toEqual({ code: 1, jobs: ['dns'], series: ['length'], labels: ['card', 'team'] });
});

it('compares series and rules within one cluster', async () => {
  const database = target('database', { cluster: 'orders' });
  await write(
    'clusters',
    [...database, ...target('dns'), ...target('shop')],
    [...database, ...target('dns', { cluster: 'east' }), ...target('dns'), ...target('shop')],
  );
  const query = 'sum(max_over_time(up{job="dns"}[1m]))';
  await load('clusters', 'main', { record: 'servers', expr: query });
  const groups = [{ name: 'main', interval: 30, rules: [{ type: 'recording', name: 'servers', query }] }];
  const yaml = 'global:\n  external_labels:\n    area: eu\n    cluster: "east"\n';
  expect(await compare('clusters', { yaml, groups })).toEqual({ code: 1, jobs: ['shop'] });
  await expect(compare('clusters')).rejects.toThrow('Choose one with --selector');
  expect(await compare('clusters', {}, '--selector={cluster!="east"}')).toEqual({ code: 0 });
  await expect(compare('clusters', {}, '--selector=cluster=east')).rejects.toThrow('Invalid --selector');
});

it('sets apart what ends with kube-prometheus-stack, but not a team’s rules', async () => {
  await write(
    'stack',
    [...target('kps-grafana'), ...target('kube-state-metrics', { service: 'a' }, 'kube_secret_info')],
    target('kube-state-metrics', { instance: 'b' }),
  );
  const group = (prefix: string, name: string, alert: string) => ({
    ...{ name, file: `/etc/rules/${prefix}-${name}-1f.yaml`, interval: 30 },
    rules: [{ type: 'alerting', name: alert, query: 'up == 0' }],
  });
  const groups = [group('monitoring-kps', 'general.rules', 'InfoInhibitor')];
  expect(await compare('stack', { groups })).toMatchObject({ code: 1, rules: ['InfoInhibitor'] });
  await load('stack', 'kubelets', { alert: 'Down', expr: 'up == 0' });
  const expected = ['kps-grafana', 'kube_secret_info', 'service', 'InfoInhibitor'];
  expect(await compare('stack', { groups })).toEqual({ code: 0, expected });
  groups.push(group('shop-own', 'etcd', 'Slow'));
  expect(await compare('stack', { groups })).toEqual({ code: 1, expected, rules: ['Slow'] });
});
