// `npm run bench light [-- --minutes 20 --victoria-logs PATH --victoria-metrics PATH --prometheus PATH]`: measures memory and
// CPU time at the load of a small cluster, and without load. All databases run at the same time, with their default settings.
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { signals } from '@signaldb/tables';
import { postUntilAccepted, protobufHeaders } from './kit/sender.ts';
import { committed, startSystem } from './kit/system.ts';
import { startVictoriaLogs } from './logs/databases.ts';
import { logRequests } from './logs/lines.ts';
import { peerNames, startPeer } from './metrics/databases.ts';
import { pointsPerPod, scrapes, seriesPerPod } from './metrics/scrapes.ts';
import { cpuOf, memoryOf, peakMemoryOf } from './process-usage.ts';
import { programAt } from './program.ts';
import { figure, hardware, printTable } from './report.ts';

const linesPerSecond = 667;
const pods = 250;
const scrapeMs = 15_000;
const podsPerRequest = 10;

interface Receiver {
  readonly name: string;
  readonly pid: number;
  readonly otlpUrl: string;
  /** Throws unless it has stored this many rows. */
  expectRows?(rows: number): Promise<void>;
  stop(): Promise<void>;
}

interface Load {
  readonly name: string;
  readonly itemsPerSecond: number;
  readonly rows: number;
  readonly requests: Iterable<Uint8Array>;
  readonly requestMs: number;
  readonly receivers: readonly Receiver[];
}

export async function main(args: string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args,
    options: { minutes: { ...text, default: '20' }, 'victoria-logs': text, 'victoria-metrics': text, prometheus: text },
  });
  const seconds = 60 * Number(values.minutes);
  const [ofLogs, ofMetrics, idle]: [Receiver[], Receiver[], Receiver[]] = [[], [], []];
  try {
    idle.push(await startSignaldb('logs'));
    ofLogs.push(await startSignaldb('logs'));
    ofMetrics.push(await startSignaldb('metrics'));
    if (values['victoria-logs']) ofLogs.push(await startVictoriaLogs(programAt(values['victoria-logs'])));
    for (const name of peerNames) if (values[name]) ofMetrics.push(await startPeer(name, programAt(values[name])));
    const noLoad = { name: 'requests', itemsPerSecond: 0, rows: 0, requests: [], requestMs: 0, receivers: idle };
    const loads = [logLoad(seconds, ofLogs), metricLoad(seconds, ofMetrics), noLoad];
    const [rows] = await Promise.all([watch(loads, seconds), ...loads.map(send)]);
    console.log(`\n${values.minutes} minutes; ${hardware()}.`);
    const memory = ['mean memory in each quarter, MiB', 'peak'];
    printTable([['load', 'database', ...memory, 'CPU, ms a second', 'items per CPU-second'], ...rows]);
    for (const load of loads) for (const receiver of load.receivers) await receiver.expectRows?.(load.rows);
  } finally {
    await Promise.all([...ofLogs, ...ofMetrics, ...idle].map((receiver) => receiver.stop()));
  }
}

async function startSignaldb(signal: 'logs' | 'metrics'): Promise<Receiver> {
  let system = await startSystem();
  return {
    name: 'SignalDB',
    pid: system.pid,
    otlpUrl: `${system.otlpHttpUrl}/v1/${signal}`,
    async expectRows(rows) {
      system = await system.restart(); // A stop commits all rows.
      let stored = 0;
      for (const { name } of signals[signal].tables) stored += (await committed(system, name)).rows;
      if (stored !== rows) throw new Error(`SignalDB has acknowledged ${rows} rows of ${signal}, but stored ${stored}`);
    },
    stop: () => system.stop(),
  };
}

function logLoad(seconds: number, receivers: readonly Receiver[]): Load {
  const startNs = BigInt(Date.now()) * 1_000_000n;
  const rows = seconds * linesPerSecond;
  const requests = logRequests({ lines: rows, linesPerRequest: linesPerSecond, startNs });
  return { name: 'log lines', itemsPerSecond: linesPerSecond, rows, requests, requestMs: 1000, receivers };
}

function metricLoad(seconds: number, receivers: readonly Receiver[]): Load {
  const steps = Math.round((seconds * 1000) / scrapeMs);
  const all = scrapes({
    pods,
    steps,
    startMs: Date.now() - scrapeMs,
    intervalMs: scrapeMs,
    churn: 0,
    isRemoteWrite: false,
  });
  return {
    name: 'samples',
    itemsPerSecond: (pods * seriesPerPod * 1000) / scrapeMs,
    rows: steps * pods * pointsPerPod,
    requests: flattened(all),
    requestMs: (scrapeMs * podsPerRequest) / pods,
    receivers,
  };
}

function* flattened<T>(lists: Iterable<readonly T[]>): Generator<T> {
  for (const list of lists) yield* list;
}

async function send({ requests, requestMs, receivers }: Load): Promise<void> {
  let dueMs = performance.now();
  for (const body of requests) {
    for (const { otlpUrl } of receivers) await postUntilAccepted(otlpUrl, protobufHeaders, body);
    dueMs += requestMs;
    await sleep(Math.max(0, dueMs - performance.now()));
  }
}

/** Reads the memory of each database once a second. The CPU time leaves out the first quarter, in which V8 compiles. */
async function watch(loads: readonly Load[], seconds: number): Promise<string[][]> {
  const all = loads.flatMap((load) => load.receivers.map((receiver) => ({ load, ...receiver })));
  const quarters = all.map((): number[] => []);
  let before: number[] | undefined;
  for (let quarter = 0; quarter < 4; quarter++) {
    const sums = all.map(() => 0);
    for (let second = 0; second < seconds / 4; second++) {
      await sleep(1000);
      for (const [i, { pid }] of all.entries()) sums[i]! += memoryOf(pid);
    }
    for (const [i, sum] of sums.entries()) quarters[i]!.push(sum / (seconds / 4));
    before ??= all.map(({ pid }) => cpuOf(pid).total);
  }
  const mebibytes = (bytes: number) => figure(bytes / 2 ** 20);
  const cores = all.map(({ pid }, i) => (cpuOf(pid).total - before![i]!) / (0.75 * seconds));
  return all.map(({ load, name, pid }, i) => [
    `${figure(load.itemsPerSecond)} ${load.name} a second`,
    name,
    quarters[i]!.map(mebibytes).join(', '),
    mebibytes(peakMemoryOf(pid)),
    figure(1000 * cores[i]!),
    figure(load.itemsPerSecond / cores[i]!),
  ]);
}
