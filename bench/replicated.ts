// `npm run bench replicated [-- --spans 900000 --concurrency 32]`: what copies of the write-ahead logs cost. OTLP/gRPC into three acceptors, with and without
// copies, in spans per CPU-second of all acceptors together.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startCluster } from '../tests/system/cluster.ts';
import { pause } from './kit/system.ts';
import { startLoad } from './load.ts';
import { cpuOf } from './process-usage.ts';

const spansPerRequest = 500;
const acceptors = ['acceptor', 'acceptor-2', 'acceptor-3'] as const;

interface Result {
  readonly spansPerCpuSecond: number;
  readonly spansPerSecond: number;
  readonly p50: number;
  readonly p99: number;
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      spans: { type: 'string', default: '900000' },
      rounds: { type: 'string', default: '2' },
      concurrency: { type: 'string', default: '32' },
      profile: { type: 'boolean', default: false },
    },
  });
  const options = {
    spans: Number(values.spans),
    concurrency: Number(values.concurrency),
    isProfiled: values.profile,
  };
  const kinds = { disk: ['--acceptor-copies', '0'], replicated: ['--acceptor-durability', 'replicated'] };
  const best = new Map<string, number>();
  for (let round = 1; round <= Number(values.rounds); round++) {
    for (const [kind, flags] of Object.entries(kinds)) {
      const { spansPerCpuSecond, spansPerSecond, p50, p99 } = await measure(flags, options);
      best.set(kind, Math.max(best.get(kind) ?? 0, spansPerCpuSecond));
      console.log(
        `${kind.padEnd(10)} ${spansPerCpuSecond.toFixed(0)} spans per CPU-second of all acceptors, ${spansPerSecond.toFixed(0)} spans a second, p50 ${p50.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms`,
      );
    }
  }
  const cost = 1 - best.get('replicated')! / best.get('disk')!;
  console.log(`copies cost ${(100 * cost).toFixed(0)} % of the spans per CPU-second (best rounds compared)`);
}

interface MeasureOptions {
  readonly spans: number;
  /** Requests under way at each acceptor. */
  readonly concurrency: number;
  /** Writes a CPU profile of each acceptor into the current folder. */
  readonly isProfiled: boolean;
}

async function measure(flags: readonly string[], options: MeasureOptions): Promise<Result> {
  const { spans, concurrency, isProfiled } = options;
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-bench-'));
  const cluster = await startCluster({
    dir,
    ports: 'free',
    acceptors: acceptors.length,
    flags: { acceptor: [...flags, '--log-level', 'warn'] },
    without: ['querier', 'router'],
    environment: (name) =>
      isProfiled && name.startsWith('acceptor') ? { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir=${process.cwd()}` } : {},
  });
  try {
    await cluster.ready(60_000);
    await pause(1000); // until the copies are there
    const requests = Math.ceil(spans / spansPerRequest / acceptors.length);
    const loads = await Promise.all(
      acceptors.map((name, i) =>
        startLoad({
          url: `http://127.0.0.1:${cluster.portsOf(name).otlpGrpc}`,
          requests,
          spansPerRequest,
          concurrency,
          seed: i + 1,
          startTimeMs: Date.now() - 600_000,
        }),
      ),
    );
    const cpuSeconds = () => acceptors.reduce((sum, name) => sum + cpuOf(cluster.process(name).pid!).total, 0);
    const before = cpuSeconds();
    const reports = await Promise.all(loads.map((load) => load.run()));
    await pause(1000); // until the last rows are with the writer and the last records are copied
    const refused = reports.reduce((sum, report) => sum + report.refused, 0);
    if (refused > 0) throw new Error(`${refused} requests were refused`);
    const sent = requests * spansPerRequest * acceptors.length;
    return {
      spansPerCpuSecond: sent / (cpuSeconds() - before),
      spansPerSecond: sent / Math.max(...reports.map(({ seconds }) => seconds)),
      p50: Math.max(...reports.map((report) => report.p50)),
      p99: Math.max(...reports.map((report) => report.p99)),
    };
  } finally {
    await cluster.stop(isProfiled ? 'SIGTERM' : 'SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  }
}
