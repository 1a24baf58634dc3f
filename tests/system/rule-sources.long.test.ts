// Where the rules of the single process come from, and how they are tried: directories, ruler APIs and previews.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { ruleClient } from './rule-client.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const timeoutMs = 300_000;
const dir = mkdtempSync(join(tmpdir(), 'signaldb-rule-sources-'));
const ruleDir = join(dir, 'rule-files');
let cluster: Cluster;
let url: string;

const clientOf = (tenant: string) => ruleClient(url, { 'x-scope-orgid': tenant });
const groupOf = (name: string, expr = 'up == 0') => ({ name, rules: [{ alert: 'A', expr }] });
const logged = (text: string) =>
  until(
    async () => cluster.process('signaldb').output,
    (output) => output.includes(text),
  );
const groupNames = async (tenant: string) => (await clientOf(tenant).groups()).map(({ name }) => name);

function write(name: string, text: string): void {
  mkdirSync(dirname(join(ruleDir, name)), { recursive: true });
  writeFileSync(join(ruleDir, name), text);
}

const push = (tenant: string, timeMs: number) =>
  fetch(`${url}/loki/api/v1/push`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'x-scope-orgid': tenant },
    body: JSON.stringify({ streams: [{ stream: { app: 'till' }, values: [[`${timeMs}000000`, 'declined']] }] }),
  });

beforeAll(async () => {
  for (const name of ['load-test.yaml', 'rules.txt', 'old.yaml.bak', 'fake/a.yaml', 'nodes/c.yaml'])
    write(name, JSON.stringify({ groups: [groupOf(name)] }));
  write('../loki/shop/b.yaml', JSON.stringify({ groups: [groupOf('shop/b.yaml')] }));
  write('checks.yaml', 'tests: []');
  // No alert fires, so nothing is sent there.
  const signaldb = [
    `--rules-files=${ruleDir},${join(dir, 'loki')}`,
    '--rules-alertmanagers=http://user:secret@127.0.0.1:1/secret',
  ];
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, flags: { signaldb } });
  await cluster.ready();
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
}, timeoutMs);

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
}, timeoutMs);

it(
  'loads a directory by content and by tenant, names what it skips, and keeps the rules of an empty file',
  async () => {
    const output = await logged('loaded rules.files');
    const names = ['fake/a.yaml', 'load-test.yaml', 'rules.txt'];
    expect([await groupNames('default'), await groupNames('shop')]).toEqual([names, ['shop/b.yaml']]);
    const stdout = await runSignaldb('rules', 'check', ruleDir);
    for (const skipped of ['old.yaml.bak', 'checks.yaml', 'c.yaml']) {
      expect(output).toContain(skipped);
      expect(stdout).toContain(`${skipped} is skipped`);
    }
    write('rules.txt', '');
    await logged('the file is empty');
    expect(await groupNames('default')).toEqual(names);
    write('rules.txt', 'groups: []');
    await until(
      () => groupNames('default'),
      ({ length }) => length === 2,
    );
  },
  timeoutMs,
);

it(
  "serves Cortex's path and the list of Alertmanagers, and rejects rules for an empty tenant fake",
  async () => {
    const client = clientOf('cortex');
    expect(await client.call('POST', '/api/v1/rules/n', groupOf('g'))).toMatchObject({ status: 202 });
    expect(await client.call('GET', '/prometheus/config/v1/rules/n/g')).toMatchObject({ status: 200 });
    expect((await client.json('GET', '/prometheus/api/v1/alertmanagers')).data).toEqual({
      activeAlertmanagers: [{ url: 'http://127.0.0.1:1/api/v2/alerts' }],
      droppedAlertmanagers: [],
    });
    const store = () => clientOf('fake').call('POST', '/loki/api/v1/rules/n', groupOf('g'));
    expect(await store()).toMatchObject({ status: 400, text: expect.stringContaining('--id=default') });
    await push('fake', Date.now());
    await until(store, ({ status }) => status === 202);
  },
  timeoutMs,
);

it(
  'previews SQL at the time of each step, also within a view',
  async () => {
    const at = Math.floor(Date.now() / 120_000) * 120 - 1800;
    const client = clientOf('till');
    await push('till', at * 1000 - 1000);
    const recent = "FROM log_lines WHERE time > ago('2 minutes') AND time <= current_timestamp";
    await client.json('POST', '/api/sql', { sql: `CREATE VIEW recent AS ${recent}` });
    for (const from of [recent, 'FROM recent', `${recent} AND "log.error.type" IS NULL`]) {
      const group = { ...groupOf('g', `SELECT 1 AS value ${from}`), interval: '2m', query_offset: '0s' };
      const { alerts } = await client.json('POST', `/api/rule-preview?start=${at - 120}&end=${at + 240}`, group);
      expect(alerts).toMatchObject([{ firedAtMs: at * 1000, endedAtMs: (at + 120) * 1000 }]);
    }
  },
  timeoutMs,
);
