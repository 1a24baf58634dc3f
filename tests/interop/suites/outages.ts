import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Semaphore } from '@signaldb/runtime/async';
import { startCluster } from '../../system/cluster.ts';
import { ruleClient, startReceiver } from '../../system/rule-client.ts';
import { firstAnswer, until } from '../../system/until.ts';
import { createAlertmanagers } from '../alertmanager/servers.ts';
import { minioProgram } from '../conda-tool.ts';
import { judge, type Period, pagesOf, type Reading } from '../outages/judge.ts';
import { situationsOf, startIngress } from '../outages/situations.ts';
import { ruleFile, startTarget } from '../outages/workload.ts';
import { alertmanagerProgram, debianProgram, prometheus3 } from '../peers.ts';
import { withPrometheus } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Prometheus sends its samples to SignalDB on MinIO, and both evaluate the same rules for one Alertmanager, while parts
 * of SignalDB fail. Each of Prometheus' pages has to arrive in time, and no other. `SITUATIONS=PATTERN` selects some.
 * `LAYOUTS=one,five` lists the installations that run side by side.
 */
export const name = 'outages';

type Programs = Record<'prometheus' | 'alertmanager' | 'minio', string>;

/** One installation. Situations mostly sleep, so several installations of a layout share them. */
interface Lane {
  readonly processes: 'one' | 'five';
  /** The names of the situations that lanes of this layout have begun. */
  readonly taken: Set<string>;
  /** Resolves when all lanes have started, so that no start delays a page. */
  started(): Promise<unknown>;
}

const restarts = new Semaphore();

/** Asks every second how far the samples can be read. */
function startReading(client: ReturnType<typeof ruleClient>) {
  const readings: Reading[] = [];
  const timer = setInterval(async () => {
    const [newest] = await client.query('clock_ms').catch(() => []);
    if (newest) readings.push({ atMs: Date.now(), samplesMs: Number(newest.value![1]) });
  }, 1000);
  return { readings, [Symbol.dispose]: () => clearInterval(timer) };
}

const prometheusConfig = (target: string, ingress: string, alertmanager: string, rules: string) => ({
  global: { scrape_interval: '5s' },
  rule_files: [rules],
  scrape_configs: [{ job_name: 'faults', static_configs: [{ targets: [target] }] }],
  remote_write: [
    {
      url: `${ingress}/api/v1/write`,
      // Prometheus drops its queue if it changes the number of shards while its writes fail.
      queue_config: { min_shards: 2, max_shards: 2 },
      write_relabel_configs: [{ source_labels: ['__name__'], regex: 'ALERTS.*|id:.*', action: 'drop' }],
    },
  ],
  alerting: {
    alert_relabel_configs: [{ target_label: 'source', replacement: 'prometheus' }],
    alertmanagers: [{ static_configs: [{ targets: [new URL(alertmanager).host] }] }],
  },
});

async function violationsOf(
  { processes, taken, started }: Lane,
  programs: Programs,
  { log, isShort = false }: SuiteContext,
) {
  await using cleanup = new AsyncDisposableStack();
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-outages-'));
  cleanup.defer(() => rm(dir, { recursive: true, force: true }));
  const receiver = cleanup.adopt(await startReceiver(), (one) => one.close());
  const [manager] = (await createAlertmanagers(programs.alertmanager, dir, receiver.url)).peers;
  cleanup.defer(async () => void (await manager.process.kill()));
  await manager.process.restart();

  const notify = [`--rules-alertmanagers=${manager.url}`];
  const count = isShort ? 1 : 2;
  const cluster = await startCluster({
    ...{ dir: join(dir, 'signaldb'), processes, ports: 'free', store: 'minio', minio: programs.minio },
    ...{ acceptors: count, writers: count, queriers: count, runners: count },
    flags: { signaldb: notify, runner: notify },
  });
  cleanup.defer(() => cluster.stop('SIGKILL'));
  await cluster.ready(180_000);
  if (!isShort) await started();
  const client = ruleClient(`http://127.0.0.1:${cluster.ports.routerHttp}`);
  const target = cleanup.use(await startTarget());
  const ingress = cleanup.use(await startIngress(cluster.ports.routerHttp));
  const { readings } = cleanup.use(startReading(client));
  const rules = join(dir, 'rules.json');
  await writeFile(rules, '{"groups": []}');

  const periods: Period[] = [{ name: 'normal', fromMs: 0 }];
  let endMs = 0;
  const config = prometheusConfig(target.address, ingress.url, manager.url, rules);
  await withPrometheus(programs.prometheus, config, async (_, prometheus) => {
    // Before the first sample, the alert on absence would be true.
    await until(async () => readings.length, Boolean, 120_000);
    await writeFile(rules, JSON.stringify(ruleFile));
    prometheus.signal('SIGHUP');
    await firstAnswer(() => client.json('POST', '/api/rules?namespace=outages', ruleFile));
    await sleep(isShort ? 35_000 : 60_000);
    for (const situation of situationsOf(cluster, ingress, isShort)) {
      if (!new RegExp(process.env.SITUATIONS ?? '').test(situation.name)) continue;
      if (taken.has(situation.name)) continue;
      taken.add(situation.name);
      const begin = () => {
        periods.push({ ...situation, fromMs: Date.now() });
        return situation.run();
      };
      await (situation.restartsAll ? restarts.run(begin) : begin());
      endMs = Date.now();
      const isMissing = ([page, atMs]: [string, number]) => atMs <= endMs && !pagesOf(receiver, undefined).has(page);
      for (let i = 0; i < 45 && (i < 15 || [...pagesOf(receiver, 'prometheus')].some(isMissing)); i++)
        await sleep(1000);
    }
    for (const line of prometheus.output.split('\n')) if (/level=error/i.test(line)) log(`Prometheus: ${line}`);
  });
  const { violations, delaysMs, pages } = judge(receiver, periods, readings, endMs);
  const layout = processes === 'one' ? 'one process' : 'cluster';
  for (const [situation, ms] of delaysMs)
    log(`${layout}, ${situation}: the latest page took ${Math.round(ms / 1000)} s`);
  log(`${layout}: Prometheus has sent ${pages} pages`);
  // Another lane's error would hide them.
  for (const violation of violations) log(`${layout}, ${violation}`);
  assert.ok(pages > 5);
  return violations.map((violation) => `${layout}, ${violation}`);
}

export async function run(context: SuiteContext): Promise<void> {
  const programs = {
    // The short form runs before CI has built Prometheus 3.
    prometheus: await (context.isShort ? debianProgram(context, 'prometheus', 'prometheus') : prometheus3(context)),
    alertmanager: await alertmanagerProgram(context),
    minio: await minioProgram(context.cacheDir, context.log),
  };
  const names = (process.env.LAYOUTS ?? (context.isShort ? 'one,five' : 'one,one,five,five,five')).split(',');
  const taken = { one: new Set<string>(), five: new Set<string>() };
  assert.ok(
    names.every((one) => one === 'one' || one === 'five'),
    'LAYOUTS must list "one" and "five", with commas between them',
  );
  const starts = names.map(() => Promise.withResolvers<void>());
  const layouts = names.map((processes, i) => {
    const { resolve } = starts[i]!;
    const started = () => {
      resolve();
      return Promise.all(starts.map(({ promise }) => promise));
    };
    return violationsOf({ processes, taken: taken[processes], started }, programs, context).finally(resolve);
  });
  await Promise.allSettled(layouts);
  assert.deepEqual((await Promise.all(layouts)).flat(), []);
}
