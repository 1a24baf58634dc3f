// Each earlier release stores data and is killed. This code then opens the data, and serves that release's programs.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { ServiceProcess } from '../../system/service-process.ts';
import { checkOut, repository } from '../releases/checkout.ts';
import { metricNames, packedProtoNames, publicNames } from '../releases/names.ts';
import { checkPushes, sendPushes } from '../releases/pushes.ts';
import { type Release, releases } from '../releases/releases.ts';
import { checkRules, startRules } from '../releases/rules.ts';
import { sendSignals, traceIdOf } from '../releases/signals.ts';
import { checkFormats, eagerFlags, storeFormats } from '../releases/stored-formats.ts';
import type { SuiteContext } from '../suite.ts';

export const name = 'earlier-releases';

const execute = promisify(execFile);

export async function run({ cacheDir, log }: SuiteContext): Promise<void> {
  const names = new Set([...publicNames(repository), ...packedProtoNames(repository)]);
  for (const release of releases) {
    const checkout = await checkOut(release.commit, cacheDir);
    assert.deepEqual(missing(publicNames(checkout), names), [], `names of ${release.commit}`);
    const dataDir = await mkdtemp(join(tmpdir(), 'signaldb-release-'));
    try {
      await upgrade(release, checkout, dataDir);
    } finally {
      await rm(dataDir, { recursive: true, force: true });
    }
    log(`${release.commit}: its data, programs, exports, settings and metrics work`);
  }
}

const missing = (before: ReadonlySet<string>, now: ReadonlySet<string>): string[] =>
  [...before].filter((name) => !now.has(name));

async function upgrade(release: Release, checkout: string, dataDir: string): Promise<void> {
  const { tenants, flags, hasPipelines, hasRules, hasDashboards } = release;
  const examples = join(checkout, 'examples/typescript');
  // In every release, this package depends on the libraries that the program imports.
  const cwd = join(checkout, 'services/router');
  await copyFile(join(import.meta.dirname, '../releases/program.ts'), join(cwd, 'program.ts'));
  const program = async ({ flight }: Ports, tenant: string, ...rounds: string[]) => {
    const { stdout } = await execute(process.execPath, ['program.ts', String(flight), tenant, ...rounds], { cwd });
    return JSON.parse(stdout) as Record<string, string[]>;
  };
  const write = (round: string) => async (ports: Ports) => {
    for (const tenant of tenants) await sendSignals(ports.otlp, tenant, round);
    await Promise.all(tenants.map((tenant) => program(ports, tenant, round)));
    if (hasPipelines) await sendPushes(ports, round);
    return metricNames(await get(ports.ops, '/metrics'));
  };
  const args = [`--data-dir=${dataDir}`, ...flags];
  if (hasDashboards)
    await withServer(checkout, [...args, ...eagerFlags], 'SIGTERM', (ports) => storeFormats(ports, dataDir));
  const alerts = hasRules ? await withServer(checkout, args, 'SIGTERM', startRules) : undefined;
  // The first round is committed when the server stops. The second one is only in the write-ahead log.
  await withServer(checkout, args, 'SIGTERM', write('a'));
  const metrics = await withServer(checkout, [...args, '--writer-commit-interval-ms=600000'], 'SIGKILL', write('b'));

  await withServer(repository, args, 'SIGKILL', async (ports) => {
    if (hasDashboards) await checkFormats(ports);
    for (const tenant of tenants) {
      await sendSignals(ports.otlp, tenant, 'c');
      const all = ['a', 'b', 'c'];
      const expected = { orders: all, traces: all, logs: all, metrics: all };
      assert.deepEqual(await program(ports, tenant, ...all), expected, `repeated writes of ${tenant} count once`);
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
    const { orders } = await program(ports, 'shop', 'recreate', 'a');
    assert.deepEqual(orders, ['a'], 'a new table of the same name takes a key of the former one');
    const env = { ...process.env, SIGNALDB_HOST: `127.0.0.1:${ports.flight}` };
    const { stdout } = await execute(process.execPath, ['main.ts'], { cwd: examples, env });
    assert.match(stdout, /attic: 2 readings/);
    assert.deepEqual(missing(metrics, metricNames(await get(ports.ops, '/metrics'))), []);
  });
}

type Ports = Readonly<Record<'otlp' | 'tempo' | 'flight' | 'ops' | 'catalog', number>>;

/** Runs the single process of a checkout while `use` runs, and then ends it with the signal. */
async function withServer<T>(
  checkout: string,
  args: readonly string[],
  signal: NodeJS.Signals,
  use: (ports: Ports) => Promise<T>,
): Promise<T> {
  const named = ['acceptor-otlp-http', 'router-http', 'router-flight', 'ops', 'flowctl-http'];
  const others = ['acceptor-otlp-grpc', 'acceptor-flight', 'writer-flight', 'querier-flight', 'flowctl-grpc'];
  const free = await freePorts(named.length + others.length);
  const [otlp, tempo, flight, ops, catalog] = free as [number, number, number, number, number];
  const hosts = ['acceptor', 'writer', 'querier', 'router', 'flowctl', 'ops'].map((part) => `--${part}-host=127.0.0.1`);
  const server = new ServiceProcess({
    name: checkout,
    program: 'services/signaldb/src/main.ts',
    args: [...args, ...hosts, ...[...named, ...others].map((name, i) => `--${name}-port=${free[i]}`)],
    cwd: checkout,
    readyUrl: `http://127.0.0.1:${ops}/readyz`,
  });
  server.start();
  try {
    await server.ready();
    return await use({ otlp, tempo, flight, ops, catalog });
  } finally {
    await server.kill(signal);
  }
}

async function get(port: number, path: string, tenant = 'default'): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: { 'x-scope-orgid': tenant } });
  const text = await response.text();
  assert.equal(response.status, 200, `${path}: ${text}`);
  return text;
}
