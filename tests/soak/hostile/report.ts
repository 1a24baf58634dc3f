import { type Outcome, type RequestKind, requestKinds } from './honest.ts';

/** What honest clients experienced for a while, and the memory of the process. */
export interface Phase {
  readonly name: string;
  readonly ms: number;
  readonly outcomes: readonly Outcome[];
  /** The CPU time of the server and of the attacker, as shares of one core. */
  readonly cpuShare: number;
  readonly attackerCpuShare: number;
  readonly peakMiB: number;
  /** At the end of the phase, after a garbage collection. */
  readonly lastMiB: number;
}

/** An absolute bound, because the attacker and the server share the machine's cores. */
const p99MsMax = 2000;
/** After the attacks, the memory may be this much larger than before. */
const memoryAllowanceMiB = 200;
/** Caches and memory grow for some minutes even without attacks, so only a longer quiet time shows the usual size. */
const warmUpMs = 240_000;

const widths = [16, 9, 7, ...requestKinds.map(() => 12), 6, 8, 9, 9];
const line = (cells: readonly string[]) => cells.map((cell, i) => cell.padStart(widths[i]!)).join(' ');

/** The column titles of {@link phaseLine}. */
export const headerLine = () =>
  line(['p50/p99 in ms', 'requests', 'errors', ...requestKinds, 'CPU', 'attacker', 'peak MiB', 'end MiB']);

export function phaseLine({ name, outcomes, cpuShare, attackerCpuShare, peakMiB, lastMiB }: Phase): string {
  const times = requestKinds.map((kind) => `${timeOf(outcomes, kind, 0.5)}/${timeOf(outcomes, kind, 0.99)}`);
  const errors = outcomes.filter(({ error }) => error !== undefined).length;
  const memory = [peakMiB, lastMiB].map((value) => value.toFixed(0));
  const cpu = [cpuShare, attackerCpuShare].map((share) => `${Math.round(share * 100)} %`);
  return line([name, String(outcomes.length), String(errors), ...times, ...cpu, ...memory]);
}

/** Describes what the honest clients shouldn't have noticed. */
export function problemsOf(before: Phase, attacked: readonly Phase[], after: Phase): string[] {
  const problems: string[] = [];
  for (const { name, outcomes } of [before, ...attacked, after]) {
    const errors = outcomes.filter(({ error }) => error !== undefined);
    const [first] = errors;
    if (first) problems.push(`${name}: ${errors.length} requests failed; the first: ${first.kind}: ${first.error}`);
  }
  for (const { name, outcomes } of [before, ...attacked, after]) {
    for (const kind of requestKinds) {
      const p99Ms = timeOf(outcomes, kind, 0.99);
      if (p99Ms > p99MsMax)
        problems.push(`${name}: the 99th percentile of ${kind} is ${p99Ms} ms, over ${p99MsMax} ms`);
    }
  }
  if (before.ms >= warmUpMs && after.lastMiB > before.peakMiB + memoryAllowanceMiB)
    problems.push(`memory did not come back: ${after.lastMiB.toFixed(0)} MiB after ${before.peakMiB.toFixed(0)} MiB`);
  return problems;
}

/** A quantile of the durations of one kind, in whole milliseconds. */
function timeOf(outcomes: readonly Outcome[], kind: RequestKind, quantile: number): number {
  const times = outcomes.filter((outcome) => outcome.kind === kind).map(({ ms }) => ms);
  times.sort((a, b) => a - b);
  return Math.round(times[Math.floor(times.length * quantile)] ?? 0);
}
