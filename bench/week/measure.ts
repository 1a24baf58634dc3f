// The measurements of `npm run bench week`. Times are those that a client waits, in milliseconds.
import { logRequests } from '../logs/lines.ts';
import { postUntilAccepted, protobufHeaders, uncompressed } from '../post.ts';
import type { PeerProcess } from '../program.ts';
import { figure, geometricMean } from '../report.ts';
import { pause, type System } from '../system.ts';
import { type Panel, type Range, rangeBefore, scan, summaryOf } from './panels.ts';
import { requestsOf, type Signal, secondsOf, send, type Week } from './requests.ts';

export const spansOfTime = { hour: 3600, day: 86_400, all: Infinity } as const;
const refreshes = 5;
/** The peers compute rates and align their steps in their own way. */
const meanTolerance = 0.05;

export interface Dashboard {
  readonly week: Week;
  readonly panels: readonly Panel[];
  /** The length of the range. A signal with less data gets all of it. */
  readonly seconds: number;
  readonly system: System;
  readonly peers?: Partial<Record<Signal, PeerProcess>>;
  readonly tenant?: string;
}

async function ask(url: string, tenant?: string): Promise<{ ms: number; body: string }> {
  const beganMs = performance.now();
  const response = await fetch(url, { headers: { ...uncompressed, ...(tenant && { 'x-scope-orgid': tenant }) } });
  const body = await response.text();
  if (!response.ok) throw new Error(`${decodeURIComponent(url)} responds with ${response.status}: ${body}`);
  return { ms: performance.now() - beganMs, body };
}

const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? NaN;

function rangeOf({ week, seconds }: Dashboard, signal: Signal, refresh: number): Range {
  const length = Math.min(seconds, secondsOf[signal]);
  return rangeBefore(week.end + (refresh * length) / 720, length);
}

/** The times of SignalDB and of the peer, for each panel. Results that differ make the benchmark fail. */
export async function askAll(dashboard: Dashboard, refresh = 0): Promise<number[][]> {
  const { panels, system, peers, tenant } = dashboard;
  const times: number[][] = [];
  for (const panel of panels) {
    const [range, peer] = [rangeOf(dashboard, panel.signal, refresh), peers?.[panel.signal]];
    const own = await ask(system.tempoUrl + panel.own(range), tenant);
    const other = peer && panel.peer && (await ask(peer.apiUrl + panel.peer(range)));
    times.push([own.ms, other?.ms ?? NaN]);
    // The peers show new data only after some seconds.
    if (!other || refresh > 0) continue;
    const [a, b] = [summaryOf(own.body), summaryOf(other.body)];
    if (a.count === b.count && Math.abs(a.mean - b.mean) <= meanTolerance * Math.abs(b.mean)) continue;
    console.log(`${panel.name}: the results differ: ${JSON.stringify([a, b])}`);
    process.exitCode = 1;
  }
  return times;
}

/** Asks for each panel once, and then refreshes. Before each refresh, the data of one more step arrives. */
export async function firstAndRefreshed(dashboard: Dashboard): Promise<string[][]> {
  const { week, panels, system, peers } = dashboard;
  const first = await askAll(dashboard);
  const signals = new Set(panels.map(({ signal }) => signal));
  const later: number[][][] = [];
  for (let refresh = 1; refresh <= refreshes; refresh++) {
    for (const signal of signals) {
      const { step } = rangeOf(dashboard, signal, 0);
      const urls = [`${system.otlpHttpUrl}/v1/${signal}`, peers?.[signal]?.otlpUrl ?? []].flat();
      await send(urls, requestsOf(week, signal, week.end + (refresh - 1) * step, step));
    }
    await pause(1000);
    later.push(await askAll(dashboard, refresh));
  }
  const median = (panel: number, system: number) =>
    quantile(
      later.map((round) => round[panel]![system]!),
      0.5,
    );
  const times = first.map(([own, peer], i) => [own!, median(i, 0), peer!, median(i, 1)]);
  const row = (name: string, values: number[]) => [name, ...values.map((ms) => (Number.isNaN(ms) ? '' : figure(ms)))];
  const means = Array.from(signals, (signal) => {
    const own = times.filter((_, i) => panels[i]!.signal === signal);
    const columns = own[0]!.map((_, column) => own.map((values) => values[column]!));
    return row(`**geometric mean of ${signal}**`, columns.map(geometricMean));
  });
  return [
    ['ms', 'SignalDB: first time', 'refresh', 'peer: first time', 'refresh'],
    ...panels.map(({ name }, i) => row(name, times[i]!)),
    ...means,
  ];
}

/** The time of a scan of all lines, and the p99 of acknowledgements before and during such scans. */
export async function scanTimes(system: System, week: Week): Promise<number[]> {
  const range = rangeBefore(week.end, secondsOf.logs);
  const scanOnce = async (variant: number) => (await ask(system.tempoUrl + scan(variant).own(range))).ms;
  const [body] = logRequests({ lines: 100, startNs: BigInt(week.end + 3600) * 1_000_000_000n });
  async function p99During(work: Promise<unknown>): Promise<number> {
    const times: number[] = [];
    const writeUntil = async (isDone: Promise<boolean>) => {
      while (!(await Promise.race([isDone, pause(20)]))) {
        const beganMs = performance.now();
        await postUntilAccepted(`${system.otlpHttpUrl}/v1/logs`, protobufHeaders, body!);
        times.push(performance.now() - beganMs);
      }
    };
    await writeUntil(work.then(() => true));
    return quantile(times, 0.99);
  }
  await p99During(scanOnce(0)); // This compiles the code.
  const ms = Math.min(await scanOnce(1), await scanOnce(2));
  return [ms, await p99During(pause(6000)), await p99During(scanOnce(3).then(() => scanOnce(4)))];
}
