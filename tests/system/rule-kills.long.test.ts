// An alert fires and resolves as without faults, while runners, writers and the control plane are killed.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { ruleClient, startReceiver } from './rule-client.ts';
import { firstAnswer, until } from './until.ts';

const timeoutMs = 600_000;
const forMs = 12_000;
/** Each runner has been the only one at some time, so every group changes hands. */
const names = ['A', 'B', 'C', 'D'];
const dir = mkdtempSync(join(tmpdir(), 'signaldb-rule-kills-'));
const receiver = await startReceiver();
let cluster: Cluster;

afterAll(async () => {
  await cluster.stop('SIGKILL');
  receiver.close();
  rmSync(dir, { recursive: true, force: true });
}, timeoutMs);

it(
  'keeps pending time and firing alerts through kills',
  async () => {
    const flags = {
      runner: [`--rules-alertmanagers=${receiver.url}`, `--rules-webhooks=${receiver.url}/hook`],
      flowctl: ['--flowctl-lease-ms=3000'],
    };
    cluster = await startCluster({ dir, ports: 'free', isPatient: true, runners: 2, flags });
    await cluster.ready();
    const client = ruleClient(`http://127.0.0.1:${cluster.ports.routerHttp}`);
    const setLoad = (value: number) => {
      const series = [{ labels: { __name__: 'load' }, samples: [[Date.now(), value] as const] }];
      return firstAnswer(() => prometheusClientOf(cluster.ports).write(series));
    };
    /** Waits until all rules were evaluated without an error after this call. Returns their alerts. */
    async function evaluated(state?: string) {
      const since = new Date().toISOString();
      const groups = await until(
        () => client.groups().catch(() => []),
        (found) =>
          found.length === names.length &&
          found.every(({ rules: [record, alert] }) => {
            const isFresh = [record!, alert!].every((rule) => rule.health === 'ok' && rule.lastEvaluation > since);
            return isFresh && alert!.state === (state ?? alert!.state);
          }),
        180_000,
      );
      return groups.flatMap(({ rules }) => rules[1]!.alerts!.map(({ activeAt }) => activeAt));
    }

    await setLoad(1);
    const groups = names.map((name) => ({
      name,
      interval: '1s',
      rules: [
        { record: `load:${name}`, expr: 'last_over_time(load[1h]) > 0' },
        { alert: name, expr: `load:${name}`, for: `${forMs}ms` },
      ],
    }));
    await client.json('POST', '/api/rules?namespace=kills', { groups });
    // A group's checkpoint is saved before its next evaluation.
    for (let i = 0; i < 2; i++) await evaluated();
    const activeAts = await evaluated();
    expect(activeAts).toHaveLength(names.length);

    await cluster.process('runner').kill();
    expect(await evaluated()).toEqual(activeAts);
    await Promise.all([cluster.process('writer').restart(), cluster.process('runner').restart()]);
    expect(await evaluated('firing')).toEqual(activeAts);

    // The runner that takes over has to wait for the control plane.
    await Promise.all([cluster.process('runner-2').kill(), cluster.process('flowctl').restart()]);
    expect(await evaluated('firing')).toEqual(activeAts);

    // Without a querier, nothing resolves, and SignalDB says why.
    await cluster.process('querier').kill();
    await until(
      async () => receiver.alertsAt('/hook', 'SignalDBRuleFailing'),
      ({ length }) => length > 0,
    );
    expect(await client.rule('A')).toMatchObject({ state: 'firing' });
    await cluster.process('querier').restart();
    expect(await evaluated('firing')).toEqual(activeAts);

    // The alerts end while no runner runs, so the next one has to end the series of the last.
    await cluster.process('runner').kill();
    const endedAt = new Date().toISOString();
    await setLoad(0);
    await cluster.process('runner-2').restart();
    await evaluated('inactive');
    expect(await client.query('{__name__=~"load:.*"} or ALERTS{alertname=~"."}')).toEqual([]);

    for (const [i, name] of names.entries()) {
      const hooked = await until(
        async () => receiver.alertsAt('/hook', name),
        (all) => all.at(-1)?.status === 'resolved',
      );
      const { startsAt, endsAt } = hooked.at(-1)!;
      const posted = await until(
        async () => receiver.alertsAt('/api/v2/alerts', name),
        (all) => all.at(-1)?.endsAt === endsAt,
      );
      // A runner that is killed between a message and its receipt causes a repeat.
      expect(hooked.map(({ status }) => status).join()).toMatch(/^(firing,)+resolved$/);
      expect(new Set([...hooked, ...posted].map((alert) => alert.startsAt))).toEqual(new Set([startsAt]));
      expect(Date.parse(startsAt) - Date.parse(activeAts[i]!)).toBeGreaterThanOrEqual(forMs);
      expect(posted.filter((alert) => alert.endsAt < endedAt)).toEqual([]);
    }
  },
  timeoutMs,
);
