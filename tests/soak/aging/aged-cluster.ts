// SignalDB and an imitated bucket under one stepping clock.
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { startSteppingClock } from '../../../bench/kit/stepping-clock.ts';
import { sum } from '../../../bench/report.ts';
import { type Cluster, type ProcessName, startCluster } from '../../system/cluster.ts';
import { treeOf } from '../process-tree.ts';

export interface AgedOptions {
  readonly dir: string;
  readonly processes: 'one' | 'five';
  /** Settings by the service that reads them. */
  readonly flags: Partial<Record<ProcessName, readonly string[]>>;
  readonly nodeFlags?: readonly string[];
  readonly onLine: (line: string) => void;
}

export interface AgedCluster extends AsyncDisposable {
  readonly cluster: Cluster;
  now(): number;
  /** SignalDB's processes. Throws if one has ended. */
  pids(): number[];
  /** Steps the clock between two moments at which nothing works, so that no request times out. */
  advance(ms: number): Promise<void>;
  /** The heaps and buffers of the main threads after a collection, without compiled code. */
  keptBytes(): Promise<number>;
  /** The values of a metric in all processes, added up. Only series that match `labels` count. */
  total(metric: string, labels?: RegExp): Promise<number>;
}

function isWorking(pid: number): boolean {
  try {
    const stateOf = (task: string): string => readFileSync(`/proc/${pid}/task/${task}/stat`, 'utf8');
    return readdirSync(`/proc/${pid}/task`).some((task) => /\) [RD] /.test(stateOf(task)));
  } catch {
    return true; // A thread has just ended.
  }
}

/** Longer than the pauses within a commit or a query. */
const [calmChecks, checkMs] = [4, 15];

export async function startAgedCluster(options: AgedOptions): Promise<AgedCluster> {
  const { dir, processes, flags, nodeFlags = [], onLine } = options;
  const clock = await startSteppingClock();
  const probes = join(dir, 'probes');
  mkdirSync(probes, { recursive: true });
  const cluster = await startCluster({
    dir: join(dir, 'data'),
    processes,
    ports: 'free',
    store: 's3',
    storeNodeFlags: [clock.nodeFlag],
    runners: 1,
    isPatient: true,
    nodeFlags: [clock.nodeFlag, `--import=${new URL('probe.ts', import.meta.url)}`, ...nodeFlags],
    flags: { ...flags, signaldb: Object.values(flags).flatMap((own) => own ?? []) },
    environment: () => ({ PROBES: probes }),
    onLine: (name, line) => onLine(`${name} ${line}`),
  });
  const kill = (): void => {
    for (const own of cluster.processes.values()) own.signal('SIGKILL');
  };
  process.once('exit', kill);
  const services = [...cluster.processes].filter(([name]) => name !== 's3');
  const pids = (): number[] =>
    services.map(([name, { pid, output }]) => {
      if (pid === undefined) throw new Error(`${name} ended by itself: ${output}`);
      return pid;
    });
  async function settle(): Promise<void> {
    for (let calm = 0; calm < calmChecks; await sleep(calm > 0 ? checkMs : calmChecks * checkMs))
      calm = [...pids(), cluster.process('s3').pid!].flatMap(treeOf).some(isWorking) ? 0 : calm + 1;
  }
  const aged: AgedCluster = {
    cluster,
    now: clock.now,
    pids,
    async advance(ms) {
      await settle();
      await clock.step(Math.round(ms));
      await settle();
    },
    keptBytes: async () =>
      sum(await Promise.all(pids().map(async (pid) => +(await text(connect(join(probes, `${pid}`))))))),
    async total(metric, labels = /^/) {
      const pages = await Promise.all(
        services.map(async ([, { readyUrl }]) => (await fetch(new URL('/metrics', readyUrl))).text()),
      );
      const series = pages.flatMap((page) => [...page.matchAll(new RegExp(`^${metric}(\\{.*\\})? (.+)$`, 'gm'))]);
      return sum(series.filter(([, own = '']) => labels.test(own)).map(([, , value]) => Number(value)));
    },
    async [Symbol.asyncDispose]() {
      await cluster.stop('SIGKILL');
      process.off('exit', kill);
      clock[Symbol.dispose]();
    },
  };
  await cluster.ready(120_000);
  return aged;
}
