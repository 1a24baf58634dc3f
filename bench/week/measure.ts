// The measurements of `npm run bench week`. Times are those that a client waits, in milliseconds.

import { postUntilAccepted, protobufHeaders, uncompressed } from '../kit/sender.ts';
import { pause, type System } from '../kit/system.ts';
import { logRequests } from '../logs/lines.ts';
import type { PeerProcess } from '../program.ts';
import { figure, geometricMean, quantile } from '../report.ts';
import { scan } from './logql.ts';
import { type Asked, type Panel, type Range, rangeBefore } from './panel.ts';
import { requestsOf, type Signal, secondsOf, send, sendToPeer, type Week } from './requests.ts';

export const spansOfTime = { hour: 3600, day: 86_400, all: Infinity } as const;

export interface Dashboard {
  readonly week: Week;
  readonly panels: readonly Panel[];
  /** The length of the range. A signal with less data gets all of it. */
  readonly seconds: number;
  readonly system: System;
  readonly peers?: Partial<Record<Signal, PeerProcess>>;
  readonly tenant?: string;
}

async function ask(url: string, tenant?: string, posted?: string): Promise<{ ms: number; body: string }> {
  const beganMs = performance.now();
  const response = await fetch(url, {
    ...(posted && { method: 'POST', body: posted }),
    headers: { ...uncompressed, ...(tenant && { 'x-scope-orgid': tenant }) },
  });
  const body = await response.text();
  if (!response.ok) throw new Error(`${decodeURIComponent(url)} responds with ${response.status}: ${body}`);
  return { ms: performance.now() - beganMs, body };
}

function rangeOf({ week, seconds }: Dashboard, signal: Signal, refresh: number): Range {
  const length = Math.min(seconds, secondsOf[signal]);
  return rangeBefore(week.end + (refresh * length) / 720, length);
}

interface Timed extends Asked {
  readonly panel: Panel;
  /** Of SignalDB and of the peer. */
  readonly times: number[];
}

async function timeAll(dashboard: Dashboard, refresh: number): Promise<Timed[]> {
  const { week, panels, system, peers, tenant } = dashboard;
  const askAgain = async (path: string, posted?: string) => (await ask(system.tempoUrl + path, tenant, posted)).body;
  const timed: Timed[] = [];
  for (const panel of panels) {
    const range = rangeOf(dashboard, panel.signal, refresh);
    const peer = peers?.[panel.signal];
    const own = await ask(system.tempoUrl + panel.own(range), tenant);
    const other = peer && panel.peer && (await ask(peer.apiUrl + panel.peer(range)));
    const times = [own.ms, other?.ms ?? NaN];
    timed.push({ panel, times, week, range, refresh, tenant, body: own.body, peerBody: other?.body, ask: askAgain });
  }
  return timed;
}

/** A wrong result makes the benchmark fail. Checks may send queries, so they follow all measurements. */
async function checkAll(timed: readonly Timed[]): Promise<void> {
  for (const asked of timed) {
    const problem = await asked.panel.check?.(asked);
    if (problem === undefined) continue;
    console.log(`${asked.panel.name}${asked.refresh > 0 ? `, refresh ${asked.refresh}` : ''}: ${problem}`);
    process.exitCode = 1;
  }
}

/** The times of SignalDB and of the peer, for each panel. */
export async function askAll(dashboard: Dashboard): Promise<number[][]> {
  const timed = await timeAll(dashboard, 0);
  await checkAll(timed);
  return timed.map(({ times }) => times);
}

const earlierRounds = 12;

/** Makes each system a running one: it shows the panels over the last one to four hours. No result has a later query's step. */
export async function showRecentHours({ week, panels, system, peers }: Dashboard): Promise<void> {
  for (let round = 0; round < earlierRounds; round++) {
    const range = { start: week.end - 3600 * (1 + (round % 4)), end: week.end - round, step: 16 + 15 * round };
    for (const panel of panels) {
      const peer = peers?.[panel.signal];
      await ask(system.tempoUrl + panel.own(range));
      if (peer && panel.peer) await ask(peer.apiUrl + panel.peer(range));
    }
  }
}

/** Sends the data of one more step, and waits until each system shows it. */
async function advance(dashboard: Dashboard, signal: Signal, refresh: number): Promise<void> {
  const { week, system, peers } = dashboard;
  const { step } = rangeOf(dashboard, signal, 0);
  const start = week.end + (refresh - 1) * step;
  await send(`${system.otlpHttpUrl}/v1/${signal}`, requestsOf(week, signal, start, step));
  const peer = peers?.[signal];
  if (peer) await sendToPeer(peer, week, signal, start, step);
}

/** Asks for each panel once, and then refreshes. Before each refresh, the data of one more step arrives. */
export async function firstAndRefreshed(dashboard: Dashboard, refreshes: number): Promise<string[][]> {
  const { panels } = dashboard;
  const signals = new Set(panels.map(({ signal }) => signal));
  const rounds = [await timeAll(dashboard, 0)];
  for (let refresh = 1; refresh <= refreshes; refresh++) {
    for (const signal of signals) await advance(dashboard, signal, refresh);
    await pause(1000);
    rounds.push(await timeAll(dashboard, refresh));
  }
  await checkAll(rounds.flat());
  const [first, ...later] = rounds.map((round) => round.map(({ times }) => times));
  const median = (panel: number, system: number) =>
    quantile(
      later.map((round) => round[panel]![system]!),
      0.5,
    );
  const times = first!.map(([own, peer], i) => [own!, median(i, 0), peer!, median(i, 1)]);
  const row = (name: string, values: number[]) => [name, ...values.map((ms) => (Number.isNaN(ms) ? '' : figure(ms)))];
  const means = Array.from(signals, (signal) => {
    const own = times.filter((_, i) => panels[i]!.signal === signal);
    const columns = own[0]!.map((_, column) => own.map((values) => values[column]!));
    return row(`**geometric mean of ${signal}**`, columns.map(geometricMean));
  });
  const slow = times.filter(([own, , peer]) => own! > 2 * peer! + 20).length;
  return [
    ['ms', 'SignalDB: first time', 'refresh', 'peer: first time', 'refresh'],
    ...panels.map(({ name }, i) => row(name, times[i]!)),
    ...means,
    ...(times.some(([, , peer]) => peer! >= 0)
      ? [["over twice the peer's time plus 20 ms", `${slow}`, '', '', '']]
      : []),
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
