// Each earlier release stores data and is killed. This code then opens the data. It also has to keep the settings and
// metrics of the last release, and to run its example. RELEASE=COMMIT in the environment selects one release. The short
// form runs only the first and the last, and stores nothing in a bucket.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { upgradeBucket } from '../releases/bucket-formats.ts';
import { checkOut, environmentOf, repository } from '../releases/checkout.ts';
import { upgradeCluster } from '../releases/cluster-formats.ts';
import { checkCounters, checkRebuiltCounters, storeCounters } from '../releases/counter-roll-ups.ts';
import { upgradeDirectory } from '../releases/directory-formats.ts';
import { upgradeAfterFlood } from '../releases/flood-formats.ts';
import { checkIndexed, storeIndexed, teamFlag } from '../releases/indexed-formats.ts';
import { writeOrders } from '../releases/keyed-writes.ts';
import { checkPushes, sendPushes } from '../releases/pushes.ts';
import { type Release, releases, shortReleases } from '../releases/releases.ts';
import { checkRules, startRules } from '../releases/rules.ts';
import { get, type Ports, withServer } from '../releases/server.ts';
import { sendSignals, traceIdOf } from '../releases/signals.ts';
import { checkFormats, eagerFlags, storeFormats } from '../releases/stored-formats.ts';
import type { SuiteContext } from '../suite.ts';

export const name = 'earlier-releases';

const execute = promisify(execFile);

export async function run({ cacheDir, isShort, log }: SuiteContext): Promise<void> {
  const selected = releases.filter(({ commit }) => commit.startsWith(process.env.RELEASE ?? ''));
  assert.ok(selected.length > 0, `RELEASE has to be one of ${releases.map(({ commit }) => commit).join(', ')}`);
  for (const release of selected) {
    if (isShort && !shortReleases.includes(release)) continue;
    const checkout = await checkOut(release.commit, cacheDir);
    const dir = await mkdtemp(join(tmpdir(), 'signaldb-release-'));
    try {
      await upgrade(release, checkout, join(dir, 'data'));
      if (release.hasBackups) {
        await upgradeDirectory(checkout, join(dir, 'directory'));
        if (!isShort) await upgradeBucket(release, checkout, join(dir, 'bucket'));
      }
      if (release.hasDropRules) await upgradeAfterFlood(checkout, join(dir, 'flood'));
      if (release.hasRollUps && !isShort) await upgradeCluster(checkout, join(dir, 'cluster'));
    } finally {
      await rm(dir, { recursive: true, force: true });
    }
    log(`${release.commit}: its data opens whole`);
  }
}

/** The settings of the last release that are gone on purpose. The changelog has an upgrade step for each. */
const removedSettings = ['SIGNALDB_QUERIER_PROMQL_SCOPE_LABEL', 'SIGNALDB_QUERIER_PROMQL_START_TIMES'];

const settingNames = async (checkout: string): Promise<Set<string>> =>
  new Set((await readFile(join(checkout, 'docs/configuration.md'), 'utf8')).match(/(?<=\| `)SIGNALDB_\w+/g));

/** The metrics of SignalDB in a scrape, each with its type. */
const metricNames = (scrape: string): Set<string> => new Set(scrape.match(/(?<=^# TYPE )signaldb_\w+ \w+/gm));

/** Checks what a release's manual promises: its example runs with its libraries, and its settings and metrics exist. */
async function checkManual(checkout: string, metrics: Set<string>, ports: Ports): Promise<void> {
  const env = { ...environmentOf(checkout), SIGNALDB_HOST: `127.0.0.1:${ports.flight}` };
  const { stdout } = await execute(process.execPath, ['main.ts'], { cwd: join(checkout, 'examples/typescript'), env });
  assert.match(stdout, /attic: 2 readings/);
  assert.deepEqual([...(await settingNames(checkout)).difference(await settingNames(repository))], removedSettings);
  assert.deepEqual([...metrics.difference(metricNames(await get(ports.ops, '/metrics')))], []);
}

async function upgrade(release: Release, checkout: string, dataDir: string): Promise<void> {
  const { tenants, flags, hasPipelines, hasRules, hasDashboards, hasRollUps } = release;
  const write = (round: string) => async (ports: Ports) => {
    for (const tenant of tenants) await sendSignals(ports.otlp, tenant, round);
    await Promise.all(tenants.map((tenant) => writeOrders(ports, tenant, round)));
    if (hasPipelines) await sendPushes(ports, round);
    return metricNames(await get(ports.ops, '/metrics'));
  };
  const args = [`--data-dir=${dataDir}`, ...flags];
  const teamFlags = hasRollUps ? [teamFlag(`${dataDir}-accounts.json`)] : [];
  if (hasDashboards)
    await withServer(checkout, [...args, ...eagerFlags, ...teamFlags], 'SIGTERM', (ports) =>
      Promise.all([
        storeFormats(ports, dataDir),
        hasRollUps && storeIndexed(ports, dataDir),
        hasRollUps && storeCounters(ports, dataDir),
      ]),
    );
  const alerts = hasRules ? await withServer(checkout, args, 'SIGTERM', startRules) : undefined;
  // The first round is committed when the server stops. The second one is only in the write-ahead log.
  await withServer(checkout, args, 'SIGTERM', write('a'));
  const metrics = await withServer(checkout, [...args, '--writer-commit-interval-ms=600000'], 'SIGKILL', write('b'));

  await withServer(repository, args, 'SIGKILL', async (ports) => {
    if (hasRollUps) await checkCounters(ports);
    if (hasDashboards) await checkFormats(ports);
    if (hasRollUps) await checkIndexed(ports, dataDir);
    for (const tenant of tenants) {
      await sendSignals(ports.otlp, tenant, 'c');
      const all = ['a', 'b', 'c'];
      const expected = { orders: all, traces: all, logs: all, metrics: all };
      assert.deepEqual(await writeOrders(ports, tenant, ...all), expected, `repeated writes of ${tenant} count once`);
      const trace = await get(ports.tempo, `/api/traces/${traceIdOf('a')}`, tenant);
      assert.match(trace, /"http\.route"/);
      const search = await get(ports.tempo, `/api/search?q=${encodeURIComponent('{span.http.route=~"a|c"}')}`, tenant);
      assert.equal(JSON.parse(search).traces.length, 2);
    }
    if (hasPipelines) {
      await sendPushes(ports, 'c');
      await checkPushes(ports, ['a', 'b', 'c']);
    }
    if (alerts) await checkRules(ports, alerts);
    const { orders } = await writeOrders(ports, 'shop', 'recreate', 'a');
    assert.deepEqual(orders, ['a'], 'a new table of the same name takes a key of the former one');
    if (release === releases.at(-1)) await checkManual(checkout, metrics, ports);
  });
  if (hasRollUps)
    await withServer(repository, [...args, ...eagerFlags], 'SIGKILL', (ports) => checkRebuiltCounters(ports, dataDir));
}
