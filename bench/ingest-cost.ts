// `npm run bench ingest-cost -- --checkout DIRECTORY`: the CPU time that each signal's ingest takes in this version and in
// another installed one. Both run at once with their defaults and get the same requests, so a noisy machine slows both.
// The time includes maintenance meanwhile, and the commits of the stop. Afterwards, the tables must have all rows.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { postUntilAccepted, protobufHeaders } from './kit/sender.ts';
import { committed, pause, type System, type SystemOptions, startSystem } from './kit/system.ts';
import { logRequests } from './logs/lines.ts';
import { pointsPerPod, scrapes, seriesPerPod } from './metrics/scrapes.ts';
import { cpuOf, untilIdle } from './process-usage.ts';
import { userPath } from './program.ts';
import { figure, hardware, printTable } from './report.ts';
import { makeTraceRequests } from './spans.ts';

interface Load {
  readonly path: string;
  readonly headers?: Record<string, string>;
  readonly tables: readonly string[];
  readonly rows: number;
  readonly requests: readonly Uint8Array[];
}

const nowNs = (): bigint => BigInt(Date.now()) * 1_000_000n;

function spans(seconds: number): Load {
  const rows = 10_000 * seconds;
  const requests = [...makeTraceRequests({ requests: rows / 500, spansPerSecond: 10_000, startTimeNs: nowNs() })];
  return { path: '/v1/traces', tables: ['traces'], rows, requests };
}

function lines(seconds: number, isBare: boolean): Load {
  const rows = 20_000 * seconds;
  const requests = [...logRequests({ lines: rows, linesPerSecond: 20_000, startNs: nowNs(), isBare })];
  return { path: '/v1/logs', tables: ['logs'], rows, requests };
}

function samples(steps: number, isRemoteWrite: boolean): Load {
  const pods = 250;
  return {
    ...(isRemoteWrite ? { path: '/api/v1/write', headers: remoteWriteHeaders[1] } : { path: '/v1/metrics' }),
    tables: ['metrics_gauge', 'metrics_sum', 'metrics_histogram'],
    rows: pods * steps * (isRemoteWrite ? seriesPerPod : pointsPerPod),
    requests: [...scrapes({ pods, steps, startMs: Date.now(), intervalMs: 1000, churn: 0, isRemoteWrite })].flat(),
  };
}

const loads: Readonly<Record<string, (seconds: number) => Load>> = {
  spans,
  'log records': (seconds) => lines(seconds, false),
  'bare lines': (seconds) => lines(seconds, true),
  'OTLP metrics': (seconds) => samples(seconds, false),
  'remote write': (seconds) => samples(seconds, true),
};

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      checkout: { type: 'string' },
      seconds: { type: 'string', default: '140' },
      only: { type: 'string', default: '' },
      'node-flag': { type: 'string', multiple: true, default: [] },
    },
  });
  const seconds = Number(values.seconds);
  const own = { nodeFlags: values['node-flag'] };
  const versions = values.checkout ? [own, { ...own, checkout: userPath(values.checkout) }] : [own];
  const table = [['CPU ns a row', 'rows', 'this version', ...(values.checkout ? [values.checkout] : [])]];
  for (const [name, create] of Object.entries(loads)) {
    if (!new RegExp(values.only).test(name)) continue;
    const load = create(seconds);
    const cpuSeconds = await measure(versions, load, seconds);
    table.push([name, figure(load.rows), ...cpuSeconds.map((cpu) => figure((cpu * 1e9) / load.rows))]);
  }
  console.log(`${hardware()}.`);
  printTable(table);
}

/** Returns the CPU seconds of each version. */
async function measure(versions: readonly SystemOptions[], load: Load, seconds: number): Promise<number[]> {
  await using cleanUp = new AsyncDisposableStack();
  const stopLater = (system: System) => cleanUp.adopt(system, () => system.stop());
  const systems: System[] = [];
  for (const version of versions) systems.push(stopLater(await startSystem(version)));
  await Promise.all(systems.map((system) => untilIdle(system)));
  const atStart = systems.map(({ pid }) => cpuOf(pid).total);
  await send(systems, load, seconds);
  const cpuSeconds: number[] = [];
  for (const [i, system] of systems.entries()) {
    const before = cpuOfEndedChildren();
    await system.end();
    cpuSeconds.push(cpuOfEndedChildren() - before - atStart[i]!);
  }
  for (const system of systems) {
    const restarted = stopLater(await system.restart());
    let rows = 0;
    for (const table of load.tables) rows += (await committed(restarted, table)).rows;
    if (rows !== load.rows) throw new Error(`${load.tables} have ${rows} rows instead of ${load.rows}`);
    await restarted.end();
  }
  return cpuSeconds;
}

async function send(systems: readonly System[], load: Load, seconds: number): Promise<void> {
  const { path, headers = protobufHeaders, requests } = load;
  const beganMs = performance.now();
  const unsent = requests.entries();
  async function sendEach(): Promise<void> {
    for (const [i, body] of unsent) {
      await pause(Math.max(0, beganMs + (1000 * seconds * i) / requests.length - performance.now()));
      await Promise.all(systems.map(({ otlpHttpUrl }) => postUntilAccepted(otlpHttpUrl + path, headers, body)));
    }
  }
  await Promise.all(Array.from({ length: 4 }, sendEach));
}

/** In seconds: `cutime` and `cstime` of proc_pid_stat(5). */
function cpuOfEndedChildren(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}
