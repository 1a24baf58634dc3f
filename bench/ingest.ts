// `npm run bench ingest [-- --spans 1000000 --concurrency 32 --checkout DIR]`: a second process sends OTLP over gRPC to the
// single process, and then the same requests to that of another installed checkout. Measures until the spans are committed.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { committed, folderBytes, type SystemOptions, startSystem } from './kit/system.ts';
import { type LoadReport, startLoad } from './load.ts';
import type { LoadOptions } from './load-process.ts';
import { type CpuUsage, cpuOf, peakMemoryOf, untilIdle } from './process-usage.ts';
import { programAt } from './program.ts';
import { figure, hardware, printTable } from './report.ts';
import { waitFor } from './subjects/wait-for.ts';

const spansPerRequest = 500;

type Load = Omit<LoadOptions, 'url'>;

interface Result {
  readonly name: string;
  readonly report: LoadReport;
  /** From the first request until everything was stored. */
  readonly seconds: number;
  readonly cpu: CpuUsage;
  /** The same until the system is idle. */
  readonly maintainedCpu: CpuUsage;
  readonly storedBytes: number;
  readonly peakBytes: number;
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      spans: { type: 'string', default: '1000000' },
      concurrency: { type: 'string', default: '32' },
      profile: { type: 'boolean', default: false },
      checkout: { type: 'string' },
    },
  });
  const load: Load = {
    requests: Math.ceil(Number(values.spans) / spansPerRequest),
    spansPerRequest,
    concurrency: Number(values.concurrency),
    seed: 1,
    startTimeMs: Date.now() - 300_000,
  };
  const nodeFlags = values.profile ? ['--cpu-prof', '--cpu-prof-dir=.'] : [];
  const results = [await measure({ nodeFlags }, load)];
  if (values.checkout) results.push(await measure({ checkout: programAt(values.checkout) }, load));
  print(results, load);
}

async function measure(options: SystemOptions, load: Load): Promise<Result> {
  const name = options.checkout ?? 'SignalDB';
  const system = await startSystem(options);
  try {
    const spans = load.requests * spansPerRequest;
    const sender = await startLoad({ ...load, url: system.otlpGrpcUrl });
    console.error(`sending ${spans} spans to ${name} …`);
    const before = cpuOf(system.pid);
    const began = performance.now();
    const report = await sender.run();
    if (report.refused > 0) throw new Error(`${name} rejected ${report.refused} requests: lower --concurrency`);
    await waitFor(`the commit of ${spans} spans`, async () => (await committed(system, 'traces')).rows >= spans);
    const storedBytes = await folderBytes(join(system.dir, 'warehouse'));
    const seconds = (performance.now() - began) / 1000;
    const cpu = difference(before, cpuOf(system.pid));
    const peakBytes = peakMemoryOf(system.pid);
    await untilIdle(system, 3000);
    const maintainedCpu = difference(before, cpuOf(system.pid));
    await expectSpans(name, system.tempoUrl, spans);
    return { name, report, seconds, cpu, maintainedCpu, storedBytes, peakBytes };
  } finally {
    await system.stop();
  }
}

/** A system that drops spans would look faster than it is. */
async function expectSpans(name: string, tempoUrl: string, spans: number): Promise<void> {
  const now = Math.floor(Date.now() / 1000);
  const query = new URLSearchParams({ q: '{} | count_over_time()', start: `${now - 3000}`, end: `${now + 600}` });
  const response = await fetch(`${tempoUrl}/api/metrics/query?${query}`);
  if (!response.ok) throw new Error(`${name} can't count its spans: ${await response.text()}`);
  const { series = [] } = (await response.json()) as { series?: { value?: number }[] };
  const counted = series[0]?.value ?? 0;
  if (counted !== spans) throw new Error(`${name} has acknowledged ${spans} spans, but counts ${counted}`);
}

function print(results: readonly Result[], load: Load): void {
  const spans = load.requests * spansPerRequest;
  const own = results[0]!;
  const row = (what: string, cell: (result: Result) => string) => [what, ...results.map(cell)];
  console.log(
    `\n${figure(spans)} spans of ${figure(own.report.bytes / spans)} OTLP bytes, ${load.concurrency} calls at once; ${hardware()}.`,
  );
  printTable([
    row('what', ({ name }) => name),
    row('spans per CPU-second, until they are stored', ({ cpu }) => figure(spans / cpu.total)),
    row('the same, with the maintenance that follows', ({ maintainedCpu }) => figure(spans / maintainedCpu.total)),
    row('spans acknowledged per second', ({ report }) => figure(spans / report.seconds)),
    row('duration of a call, p50 and p99', ({ report }) => `${figure(report.p50)} ms, ${figure(report.p99)} ms`),
    row('stored bytes per span, with indexes and metadata', ({ storedBytes }) => figure(storedBytes / spans)),
    row('peak memory', ({ peakBytes }) => `${figure(peakBytes / 2 ** 20)} MiB`),
  ]);
  const perSpan = (seconds: number) => `${((seconds / spans) * 1e6).toFixed(2)} µs`;
  console.log(`SignalDB commits ${figure(spans / own.seconds)} spans per second.`);
  for (const { name, maintainedCpu: cpu } of results) {
    const threads = [...cpu.byThread]
      .filter(([, seconds]) => seconds >= 0.02)
      .sort((a, b) => b[1] - a[1])
      .map(([thread, seconds]) => `${thread} ${perSpan(seconds)}`);
    console.log(
      `A span costs ${name} ${perSpan(cpu.total)} of CPU, with maintenance. By thread: ${threads.join(', ')}.`,
    );
  }
}

function difference(before: CpuUsage, after: CpuUsage): CpuUsage {
  return {
    total: after.total - before.total,
    byThread: new Map([...after.byThread].map(([name, seconds]) => [name, seconds - (before.byThread.get(name) ?? 0)])),
  };
}
