import { deepStrictEqual, ok } from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expandPaths, readRuleFile } from '@signaldb/rules';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { ServiceProcess } from '../../system/cluster.ts';
import { connectPrometheus, type PrometheusClient, prometheusClientOf } from '../../system/prometheus-client.ts';
import { type PostedAlert, type SeenAlert, type SeenRule, startReceiver } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import { alertmanagerProgram, debianProgram, prometheus3 } from '../peers.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * A real Prometheus scrapes a real node exporter, and writes the raw samples to SignalDB. Both evaluate the same rules,
 * and each notifies an Alertmanager of its own. Targets, series, alerts and notifications have to agree, also while the
 * exporter is down and after it is back. `RULE_FILES` names other rules, such as kube-prometheus' `manifests/*[rR]ule.yaml`.
 */
export const name = 'rules';

const waitMs = 300_000;

/** The groups with short times, and with an offset that covers the delay of remote write. */
const shortGroups = () =>
  expandPaths([process.env.RULE_FILES ?? join(import.meta.dirname, '../prometheus/node-rules.yaml')])
    .flatMap((file) => readRuleFile(file))
    .map(({ definition: { written } }) => ({
      ...written,
      interval: '10s',
      query_offset: '10s',
      rules: written.rules.map((rule) => ({ ...rule, for: rule.for && '10s' })),
    }));

type Series = { metric: Record<string, string>; value: [number, string]; values: [number, string][] };

async function query(client: PrometheusClient, text: string, time = Date.now() / 1000): Promise<Series[]> {
  const { data, error } = await client.ask('query', { query: text, time });
  ok(data, `${text}: ${error}`);
  return data.result;
}

const textOf = (labels: object) => JSON.stringify(Object.entries(labels).sort());
/** The two evaluate at different times, so the values in annotations differ. */
const alertText = ({ labels, annotations }: Pick<SeenAlert, 'labels' | 'annotations'>) =>
  `${textOf(labels)} ${textOf(annotations).replace(/\d[\d.]*/g, '#')}`;

/** Waits until both sides give the same lines. Returns them. */
async function agreed(what: string, lines: (side: 0 | 1) => Promise<string[]>, isComplete = (_: string[]) => true) {
  const both = async () => (await Promise.all([lines(0), lines(1)])).map((side) => side.sort()) as [string[], string[]];
  const isSame = ([ours, theirs]: [string[], string[]]) => isDeepStrictEqual(ours, theirs) && isComplete(ours);
  const slowly = () => new Promise((resolve) => setTimeout(resolve, 1000)).then(both);
  const [ours, theirs] = await until(slowly, isSame, waitMs).catch(both);
  deepStrictEqual(ours, theirs);
  ok(isComplete(ours), `${what} are incomplete: ${ours.join('\n')}`);
  return ours;
}

/** Compares each last sample of the rules that read only raw series with Prometheus' result at the sample's time. */
async function compareValues(
  ours: PrometheusClient,
  theirs: PrometheusClient,
  rules: ReturnType<typeof shortGroups>[number]['rules'],
) {
  const records = rules.filter(({ record }) => record);
  let compared = 0;
  for (const { record, expr, labels = {} } of records) {
    if (records.some((other) => expr.includes(other.record!))) continue;
    const selector = Object.entries({ __name__: record, ...labels }).map(([key, value]) => `${key}="${value}"`);
    const recorded = await query(ours, `{${selector}}[1m]`);
    const time = Math.max(...recorded.map(({ values }) => values.at(-1)![0]));
    for (const { metric, value } of recorded.length > 0 ? await query(theirs, expr, time) : []) {
      const key = textOf({ ...metric, ...labels, __name__: record });
      const sample = recorded.find((series) => textOf(series.metric) === key)?.values.find(([at]) => at === time);
      const [found, wanted] = [Number(sample?.[1]), Number(value[1])];
      ok(
        sample?.[1] === value[1] || Math.abs(found - wanted) <= 1e-9 * Math.abs(wanted),
        `${key}: ${found}, not ${wanted}`,
      );
      compared++;
    }
  }
  return compared;
}

export async function run(context: SuiteContext): Promise<void> {
  const { log } = context;
  const prometheus = await prometheus3(context);
  const alertmanager = await alertmanagerProgram(context);
  const nodeExporter =
    process.env.NODE_EXPORTER ?? (await debianProgram(context, 'prometheus-node-exporter', 'prometheus-node-exporter'));
  const cwd = await mkdtemp(join(tmpdir(), 'signaldb-rules-'));
  const receiver = await startReceiver();
  const [exporterAt, ...managersAt] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [
    string,
    string,
    string,
  ];
  const program = (command: string, address: string, path: string, args: string[] = []) =>
    new ServiceProcess({
      name: command,
      command,
      program: `--web.listen-address=${address}`,
      args,
      cwd,
      readyUrl: `http://${address}${path}`,
    });
  const exporter = program(nodeExporter, exporterAt, '/');
  const managers = managersAt.map((address, side) =>
    program(alertmanager, address, '/-/ready', [
      `--config.file=${side}.json`,
      `--storage.path=${side}`,
      '--cluster.listen-address=',
    ]),
  );
  try {
    const groups = shortGroups();
    const rules = groups.flatMap((group) => group.rules);
    const recordNames = [...new Set(rules.flatMap(({ record }) => record ?? []))].join('|');
    const file = join(cwd, 'rules.json');
    await writeFile(file, JSON.stringify({ groups }));
    for (const side of [0, 1]) {
      const route = { receiver: 'hook', group_by: ['...'], group_wait: '0s', group_interval: '1s' };
      const receivers = [{ name: 'hook', webhook_configs: [{ url: `${receiver.url}/${side}` }] }];
      await writeFile(join(cwd, `${side}.json`), JSON.stringify({ route, receivers }));
    }
    await Promise.all([exporter, ...managers].map((each) => each.restart()));

    await withSignaldb(
      [`--rules-files=${file}`, `--rules-alertmanagers=http://${managersAt[0]}`],
      async ({ ports }) => {
        const job = (job_name: string, target: string) => ({
          job_name,
          static_configs: [{ targets: [target], labels: { namespace: 'monitoring' } }],
        });
        const config = {
          global: { scrape_interval: '2s' },
          rule_files: [file],
          alerting: { alertmanagers: [{ static_configs: [{ targets: [managersAt[1]] }] }] },
          scrape_configs: [job('node-exporter', exporterAt), job('alertmanager-main', managersAt[1])],
          remote_write: [
            {
              url: `http://127.0.0.1:${ports.otlpHttp}/api/v1/write`,
              queue_config: { batch_send_deadline: '500ms' },
              write_relabel_configs: [
                { source_labels: ['__name__'], regex: `ALERTS.*|${recordNames}`, action: 'drop' },
              ],
            },
          ],
        };
        await withPrometheus(prometheus, config, async (origin) => {
          const clients = [prometheusClientOf(ports), connectPrometheus(origin, origin)] as const;
          const health = async (side: 0 | 1) => {
            const found: { rules: SeenRule[] }[] = (await clients[side].ask('rules', {}, 'GET')).data.groups;
            return found.flatMap((group) => group.rules.map((rule) => `${rule.name} ${rule.health}`));
          };
          const recorded = async (side: 0 | 1) =>
            (await query(clients[side], `{__name__=~"ALERTS|${recordNames}"}`)).map(({ metric }) => textOf(metric));
          const alerts = async (side: 0 | 1) =>
            (await clients[side].ask('alerts', {}, 'GET')).data.alerts.map(
              (one: SeenAlert) => `${one.state} ${alertText(one)}`,
            );
          const targets = async (side: 0 | 1) =>
            (await clients[side].ask('targets', {}, 'GET')).data.activeTargets.map(
              (one: Record<string, object>) => `${one.scrapePool} ${one.health} ${textOf(one.labels!)}`,
            );
          /** The last notification of each alert. One that depends on the machine's load may have ended on one side only. */
          async function notified(side: 0 | 1): Promise<string[]> {
            const all = receiver.requests
              .filter(({ path }) => path === `/${side}`)
              .flatMap(({ body }): PostedAlert[] => body.alerts);
            const last = [...new Map(all.map((alert) => [textOf(alert.labels), alert])).values()];
            const counted = last.filter(
              ({ status, labels }) => status === 'firing' || labels.alertname === 'TargetDown',
            );
            return counted.map((alert) => `${alert.status} ${alertText(alert)}`);
          }
          async function compare(phase: string, wanted: RegExp): Promise<void> {
            const messages = await agreed('notifications', notified, (lines) =>
              lines.some((line) => wanted.test(line)),
            );
            await agreed('targets', targets);
            const [active, series] = [await agreed('alerts', alerts), await agreed('series', recorded)];
            log(
              `${phase}: ${series.length} series, ${active.length} alerts and ${messages.length} notifications agree`,
            );
          }

          await agreed(
            'rules',
            health,
            (lines) => lines.length === rules.length && lines.every((line) => line.endsWith(' ok')),
          );
          log(`${rules.length} rules are healthy on both sides`);
          // Because of the offset, the first evaluations find no samples, and both sides agree on nothing.
          await agreed('recorded series', recorded, (lines) => lines.some((line) => !line.includes('"ALERTS"')));
          await compare('at first', /^firing/);
          const compared = await compareValues(...clients, rules);
          ok(compared > 0, 'no values were recorded');
          log(`${compared} recorded values equal the results of Prometheus at their times`);
          await exporter.kill();
          await compare('without the exporter', /^firing.*"TargetDown"/);
          await exporter.restart();
          await compare('with the exporter again', /^resolved.*"TargetDown"/);
        });
      },
    );
  } finally {
    await Promise.all([exporter, ...managers].map((each) => each.kill()));
    receiver.close();
    await rm(cwd, { recursive: true, force: true });
  }
}
