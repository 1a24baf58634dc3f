// A redundant cluster of the last release is upgraded to this code and rolled back, under writes and queries, and with
// firing alerts. Clients that never retry see no failure, those that retry give nothing up, each row is stored once, and
// no alert resolves or begins again. The short form doesn't pause between the waves.
import assert from 'node:assert/strict';
import { createWriteStream, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createRandom } from '../../../bench/shop/random.ts';
import { type RedundantCluster, startRedundant } from '../../../bench/stops/redundant.ts';
import { logql, promql } from '../../chaos/checks/languages.ts';
import { createLedger } from '../../chaos/checks/ledger.ts';
import { startPages } from '../../chaos/checks/pages.ts';
import { noRepeats } from '../../chaos/checks/repeats.ts';
import { findViolations } from '../../chaos/checks/violations.ts';
import { lokiPush, otlpSums, remoteWrite, startPushLoad } from '../../chaos/clients/push-load.ts';
import type { ProcessName } from '../../system/cluster.ts';
import { compileServices } from '../../system/programs.ts';
import { type Receiver, startReceiver } from '../../system/rule-client.ts';
import { signaldbCommand } from '../../system/signaldb-command.ts';
import { patientQueries, until } from '../../system/until.ts';
import { checkOut, compileRelease, repository, selectPrograms } from '../releases/checkout.ts';
import { releases } from '../releases/releases.ts';
import { checkRules, startRules } from '../releases/rules.ts';
import type { SuiteContext } from '../suite.ts';

export const name = 'upgrade';

/** Helm replaces one pod of each kind at a time. */
const waves: readonly (readonly ProcessName[])[] = [
  ['flowctl-3', 'acceptor-2', 'writer-2', 'querier-2', 'router-2', 'runner-2'],
  ['flowctl-2', 'acceptor', 'writer', 'querier', 'router', 'runner'],
  ['flowctl'],
];

/** The pause after each wave, so that commits, compaction and rules run with mixed versions. */
const mixedMs = 12_000;
/**
 * The 13 processes start three times, and never get warm. Writes don't wait for each other, so on two full cores they
 * would pile up until nothing responds. This load leaves room for the starts.
 */
const pausesMs = { write: 750, query: 1500 };
const pushIntervalMs = 1000;
const settleMsMax = 120_000;

interface Version {
  readonly number: string;
  /** Processes that start from now on have this version. */
  select(): void;
}

export async function run(context: SuiteContext): Promise<void> {
  const { cacheDir, log } = context;
  const checkout = await checkOut(releases.at(-1)!.commit, cacheDir);
  const releasedPrograms = await compileRelease(checkout);
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-upgrade-'));
  const programs = join(dir, 'programs');
  const versionOf = (sources: string, compiled: string): Version => ({
    number: JSON.parse(readFileSync(join(sources, 'package.json'), 'utf8')).version,
    select: () => selectPrograms(programs, compiled),
  });
  const released = versionOf(checkout, releasedPrograms);
  const current = versionOf(repository, compileServices());
  released.select();
  log(`after a failure, the data and the services' log stay in ${dir}`);
  const output = createWriteStream(join(dir, 'services.log'));
  const receiver = await startReceiver();
  let system: RedundantCluster | undefined;
  try {
    system = await startRedundant({
      ...{ dir, programs, series: 1000, pausesMs, runners: 2, store: 's3' },
      flags: {
        acceptor: ['--acceptor-rebalance-delay-ms=500'],
        writer: ['--writer-commit-interval-ms=5000', '--writer-maintenance-interval-ms=10000'],
        // The chart sets this too, so that queries wait for a writer that is replaced together with its acceptor.
        querier: [patientQueries],
        runner: [`--rules-webhooks=${receiver.url}/`, '--rules-sender-backoff-ms-max=16000'],
      },
      onLine: (process, line) => output.write(`${process} ${line}\n`),
    });
    await replaceUnderLoad(system, receiver, [current, released], context);
  } finally {
    await system?.close();
    receiver.close();
    output.end();
  }
  await rm(dir, { recursive: true });
}

async function replaceUnderLoad(
  system: RedundantCluster,
  receiver: Receiver,
  versions: readonly Version[],
  context: SuiteContext,
): Promise<void> {
  const { log } = context;
  const { httpPort: port, ledger, database } = system;
  await system.settled();
  const alerts = await startRules({ tempo: port });
  const violations: string[] = [];
  const retries = { random: createRandom(1), hasLostClients: false, onFailure: () => undefined };
  const pages = await startPages({ ...retries, writePort: port, queryPort: port, receiver });
  const url = `http://127.0.0.1:${port}`;
  const pushed = [
    { encode: lokiPush, language: logql(url, '{job="chaos"}'), ledger: createLedger() },
    { encode: remoteWrite, language: promql(url, 'chaos_sample'), ledger: createLedger() },
    { encode: otlpSums, language: promql(url, 'chaos_point'), ledger: createLedger() },
  ];
  const loads = [
    pages,
    ...pushed.map((each) => startPushLoad({ ...retries, ...each, port, intervalMs: pushIntervalMs })),
  ];
  const pagesOf = (alert: string) => receiver.alertsAt('/', alert);
  const paging = ['PodSample', 'PodLine'];
  try {
    await until(() => paging.every((alert) => pagesOf(alert).length > 0), Boolean, settleMsMax);
    for (const version of versions) {
      violations.push(...(await replaceAll(system, version, context)));
      await checkRules({ tempo: port }, alerts);
    }
  } finally {
    await Promise.all([system.stopLoad(), ...loads.map((load) => load.stop())]);
  }
  violations.push(...(await pages.verify(settleMsMax, log)));
  for (const alert of paging)
    for (const [pod, sent] of Map.groupBy(pagesOf(alert), ({ labels }) => labels.pod))
      if (new Set(sent.map(({ startsAt }) => startsAt)).size > 1) violations.push(`${alert} of ${pod} began again`);
  for (const { ledger: sent, language } of pushed) {
    assert.ok(sent.acknowledged > 0);
    assert.equal(sent.requestsGivenUp, 0);
    violations.push(...findViolations(sent, await language.ids()));
  }
  assert.deepEqual(violations, []);
  // Until the next commit, SQL may see a repeated write twice.
  await until(
    async () => findViolations(ledger, await database.ids({ name: 'traces', idColumn: 'span_id' }), noRepeats),
    (found) => found.length === 0,
  );
}

/** Returns the requests that have failed meanwhile. */
async function replaceAll(
  system: RedundantCluster,
  version: Version,
  { isShort, log }: SuiteContext,
): Promise<string[]> {
  version.select();
  const failures: string[] = [];
  for (const wave of waves) {
    const outcomes = await system.during(async () => {
      await system.restart(wave);
      await Promise.all([system.settled(), sleep(isShort ? 0 : mixedMs)]);
    });
    assert.ok(outcomes.length > 0);
    const step = `${wave.join(', ')} to ${version.number}`;
    const failed = outcomes.flatMap(({ failure }) => (failure ? `${step}: ${failure}` : []));
    log(`${step}: ${failed.length} of ${outcomes.length} requests failed`);
    failures.push(...failed);
  }
  const { cluster } = system;
  const catalog = `--control-plane-catalog-uri=http://127.0.0.1:${cluster.ports.flowctlHttp}`;
  const status: { services: { version: string }[] } = JSON.parse(
    await signaldbCommand(cluster, 'status', '--json', catalog),
  );
  assert.deepEqual(new Set(status.services.map((service) => service.version)), new Set([version.number]));
  return failures;
}
