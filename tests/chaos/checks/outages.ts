import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckedTable, Database } from './database.ts';
import { clock, type Violation } from './violations.ts';

/** How long SQL was unavailable around one fault. */
export interface Outage {
  /** The fault, such as `kill writer`. */
  readonly fault: string;
  readonly at: number;
  /** The longest time between two answers, or between the fault and the first answer. */
  readonly outageMs: number;
  /** The limit for that time. */
  readonly outageMsMax: number;
  /** The share of the time in which processes waited for a CPU. */
  readonly cpuPressure: number;
}

export interface OutageMeter {
  readonly outages: readonly Outage[];
  /** Starts to measure. The returned function ends it, after an answer to a query that was sent after its call. */
  begin(fault: string): (outageMsMax: number) => Promise<void>;
  stop(): Promise<void>;
}

export interface MeterOptions {
  /** How often a query is sent, whether or not the earlier ones were answered. */
  readonly intervalMs?: number;
  readonly timeoutMs?: number;
}

/** Few enough queries not to keep a busy database busy. */
const questionsMax = 3;

/** After this time, the end of an outage isn't awaited any more. */
const endMsMax = 120_000;

/** Above this pressure, the machine is overloaded, and an outage may be several times as long. */
const [cpuPressureMax, overloadFactor] = [0.7, 4];

/** Sends `count(*)` continuously, and measures how long there is no answer. */
export function startOutageMeter(database: Database, table: CheckedTable, options: MeterOptions = {}): OutageMeter {
  const { intervalMs = 300, timeoutMs = 5_000 } = options;
  const outages: Outage[] = [];
  /** When queries were answered, and when those had been sent. */
  const answers: { readonly askedAt: number; readonly at: number }[] = [];
  let [waiting, isStopped] = [0, false];

  const ask = async () => {
    const askedAt = performance.now();
    waiting++;
    try {
      await database.count(table, timeoutMs);
      answers.push({ askedAt, at: performance.now() });
    } catch {
      // The live checks report the reasons. Here, only answers count.
    } finally {
      waiting--;
    }
  };
  const run = async () => {
    while (!isStopped) {
      if (waiting < questionsMax) void ask();
      await sleep(intervalMs);
    }
    while (waiting > 0) await sleep(20);
  };
  const done = run();
  return {
    outages,
    begin(fault) {
      const [from, at, pressure] = [performance.now(), Date.now(), cpuStall()];
      return async (outageMsMax) => {
        const to = performance.now();
        const deadline = to + endMsMax;
        while (!answers.some(({ askedAt }) => askedAt >= to) && performance.now() < deadline) await sleep(50);
        const times = answers.filter(({ at }) => at >= from).map(({ at }) => at);
        const ends = [from, ...times, ...(performance.now() >= deadline ? [deadline] : [])];
        const outageMs = Math.max(...ends.slice(1).map((end, i) => end - ends[i]!));
        const stalled = (await cpuStall()) - (await pressure);
        const cpuPressure = stalled / ((performance.now() - from) * 1000);
        const factor = cpuPressure > cpuPressureMax ? overloadFactor : 1;
        outages.push({ fault, at, outageMs, outageMsMax: factor * outageMsMax, cpuPressure });
      };
    },
    async stop() {
      isStopped = true;
      await done;
    },
  };
}

/**
 * How many microseconds some process has waited for a CPU since the start of the machine. 0 if the kernel doesn't
 * report it.
 */
export async function cpuStall(): Promise<number> {
  const text = await readFile('/proc/pressure/cpu', 'utf8').catch(() => '');
  return Number(/^some .*total=(\d+)/.exec(text)?.[1] ?? 0);
}

/** Outages that lasted too long. */
export function tooLong(outages: readonly Outage[]): Violation[] {
  return outages
    .filter(({ outageMs, outageMsMax }) => outageMs > outageMsMax)
    .map(
      ({ fault, at, outageMs, outageMsMax }) =>
        `SQL didn't answer for ${seconds(outageMs)} after "${fault}" at ${clock(at)}; expected: ${seconds(outageMsMax)} at most`,
    );
}

/** The longest outage for each fault as lines of a table, longest first. */
export function describeOutages(outages: readonly Outage[]): string[] {
  const byFault = Map.groupBy(outages, ({ fault }) => fault);
  const longest = [...byFault].map(([fault, all]) => {
    const worst = all.reduce((a, b) => (b.outageMs > a.outageMs ? b : a));
    return { fault, count: all.length, worst };
  });
  return longest
    .sort((a, b) => b.worst.outageMs - a.worst.outageMs)
    .map(({ fault, count, worst }) => {
      const busy = worst.cpuPressure > cpuPressureMax ? ', on an overloaded machine' : '';
      return `${seconds(worst.outageMs).padStart(7)}  ${fault} (${count} times; the longest at ${clock(worst.at)}${busy})`;
    });
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
