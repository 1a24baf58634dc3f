// Starts the single process or the chart's default processes, with the chart's rules, and reads their metrics.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '../../tests/system/cluster.ts';
import { compileServices } from '../../tests/system/programs.ts';
import { type SystemOptions, startSystem } from '../system.ts';

export interface Installation {
  /** Without the object store. */
  readonly pids: readonly number[];
  readonly writeUrl: string;
  readonly queryUrl: string;
  readonly opsUrls: readonly string[];
  end(): Promise<void>;
}

const chartFiles = join(import.meta.dirname, '..', '..', 'helm', 'signaldb', 'files');

/** Returns the setting for the rules of `collect.rules`. */
function writeRules(dir: string): Record<string, string> {
  const folder = join(dir, 'chart-rules');
  mkdirSync(folder);
  for (const name of ['cluster', 'component', 'recording', 'resource'])
    copyFileSync(join(chartFiles, `${name}-rules.yaml`), join(folder, `${name}.yaml`));
  const alerts = readFileSync(join(chartFiles, 'alerts.yaml'), 'utf8').replace(/^/gm, '    ');
  writeFileSync(join(folder, 'signaldb.yaml'), `groups:\n- name: signaldb\n  rules:\n${alerts}`);
  return { SIGNALDB_RULES_FILES: folder };
}

export async function startSingle(dir: string, memory: string, options: SystemOptions): Promise<Installation> {
  const env = { ...writeRules(dir), SIGNALDB_MEMORY_BYTES_MAX: memory };
  const { pid, otlpHttpUrl, tempoUrl, opsUrl, end } = await startSystem({ ...options, dir: join(dir, 'data'), env });
  return { pids: [pid], writeUrl: otlpHttpUrl, queryUrl: tempoUrl, opsUrls: [opsUrl], end };
}

/** The memory limits of the chart's values.yaml. */
const limitsMiB = { acceptor: 1536, writer: 2048, querier: 4096, router: 768, runner: 1024, flowctl: 768 };

export async function startChart(dir: string, nodeFlags: readonly string[]): Promise<Installation> {
  const rules = writeRules(dir);
  const cluster = await startCluster({
    dir,
    ports: 'free',
    store: 's3',
    programs: compileServices(),
    acceptors: 2,
    writers: 2,
    queriers: 2,
    routers: 2,
    runners: 1,
    environment: (name) => ({
      NODE_OPTIONS: nodeFlags.join(' '),
      SIGNALDB_MEMORY_BYTES_MAX: `${limitsMiB[name.split('-')[0] as keyof typeof limitsMiB]}MiB`,
      ...(name === 'runner' && rules),
    }),
  });
  const end = () => cluster.stop('SIGKILL');
  await cluster.ready().catch(async (error) => {
    await end();
    throw error;
  });
  const services = [...cluster.processes].filter(([name]) => name !== 's3').map(([, service]) => service);
  return {
    pids: services.map(({ pid }) => pid!),
    writeUrl: `http://127.0.0.1:${cluster.portsOf('router-2').routerHttp}`,
    queryUrl: `http://127.0.0.1:${cluster.ports.routerHttp}`,
    opsUrls: services.map(({ readyUrl }) => new URL(readyUrl).origin),
    end,
  };
}

/** Returns a function that adds up a metric over all processes, by the value of its first label. */
export async function scrape({ opsUrls }: Installation): Promise<(name: string) => Map<string, number>> {
  const texts = await Promise.all(opsUrls.map(async (url) => (await fetch(`${url}/metrics`)).text()));
  return (name) => {
    const sums = new Map<string, number>();
    const lines = new RegExp(`^signaldb_${name}(?:\\{\\w+="([^"]*).*)? (\\S+)$`, 'gm');
    for (const [, label = '', value] of texts.join('\n').matchAll(lines))
      sums.set(label, (sums.get(label) ?? 0) + Number(value));
    return sums;
  };
}
