// Prints the measurements of the stores side by side, and compares their results with Prometheus'.
import { titleOf } from '../metrics/databases.ts';
import { figure, geometricMean, printTable } from '../report.ts';
import type { Timing } from './ask.ts';
import { intervalMs } from './cluster.ts';
import type { Ingest, Measurement } from './measure.ts';
import { differenceOf } from './results.ts';

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
const mebibytes = (bytes: number): string => figure(bytes / 2 ** 20);
const isAllowed = (ms: number, prometheusMs: number): boolean => ms <= 2 * prometheusMs + 20;

export function printIngest(all: readonly Measurement[], streamSeconds: number): void {
  const row = (title: string, cell: (ingest: Ingest) => string) => [
    title,
    ...all.map(({ ingest }) => (ingest ? cell(ingest) : '')),
  ];
  const recoveries = all.map(({ recovery }) => recovery);
  printTable(
    [
      ['', ...all.map(({ name }) => name)],
      row('ingest, CPU µs a sample', ({ cpuSeconds, samples }) => ((1e6 * cpuSeconds) / samples).toFixed(2)),
      row('ingest, cores at the real rate', ({ cpuSeconds }) => (cpuSeconds / streamSeconds).toFixed(3)),
      row('peak memory of ingest, MiB', ({ peakBytes }) => mebibytes(peakBytes)),
      ['peak memory with queries, MiB', ...all.map(({ peakBytes }) => mebibytes(peakBytes))],
      row('series in each writer', ({ writerSeries = [] }) => writerSeries.join('; ')),
      row('failed requests', ({ failedRequests }) => String(failedRequests)),
      row('longest delay of a request, ms', ({ delayMsMax }) => (delayMsMax ? figure(delayMsMax) : '')),
      row('time to send, s', ({ seconds }) => figure(seconds)),
      row("the sender's CPU µs a sample", (sent) => ((1e6 * sent.senderCpuSeconds) / sent.samples).toFixed(2)),
      row('bytes sent a sample', ({ bytes, samples }) => figure(bytes / samples)),
      ['right again after `kill -9`, s', ...recoveries.map((own) => (own ? (own.seconds?.toFixed(1) ?? 'never') : ''))],
      ['wrong responses until then', ...recoveries.map((own) => String(own?.wrongResponses ?? ''))],
    ].filter((cells) => cells.slice(1).some(Boolean)),
  );
}

/** The first measurement decides which requests are shown. */
export function printQueries(all: readonly Measurement[]): void {
  const asked = Map.groupBy(all[0]!.timings, ({ kind }) => kind);
  if (asked.size === 0) return;
  const rows = [...asked.values()].map((ofKind) =>
    all.flatMap(({ timings }) => {
      const own = timings.filter(({ key }) => ofKind.some((timing) => timing.key === key));
      const times = own.map(({ ms, result }) => (typeof result === 'string' ? Number.NaN : ms));
      if (times.length === 0 || times.includes(Number.NaN)) return [Number.NaN, Number.NaN, Number.NaN];
      return [median(times), Math.max(...times), median(own.map(({ cpuMs }) => cpuMs))];
    }),
  );
  const cell = (ms: number) => (ms > 0 ? figure(ms) : '-');
  printTable([
    ['ms', ...all.flatMap(({ name }) => [`${name}: median`, 'worst', 'CPU'])],
    ...[...asked.keys()].map((kind, i) => [kind, ...rows[i]!.map(cell)]),
    ['**geometric mean**', ...rows[0]!.map((_, column) => cell(geometricMean(rows.map((row) => row[column]!))))],
  ]);
}

function problemOf({ result }: Timing, expected: Timing | undefined): string | undefined {
  if (typeof result === 'string') return `the request failed: ${result}`;
  return typeof expected?.result === 'object' ? differenceOf(result, expected.result) : undefined;
}

/** Prints failed, wrong and slow queries. Returns whether SignalDB and Prometheus responded to all, and equally. */
export function printComparison(all: readonly Measurement[]): boolean {
  const prometheus = all.find(({ name }) => name === titleOf('prometheus'));
  const expected = new Map(prometheus?.timings.map((timing) => [timing.key, timing]));
  let isRight = true;
  for (const measurement of all) {
    const { name, timings, recovery } = measurement;
    const problems = timings.flatMap((timing) => {
      const problem = problemOf(timing, expected.get(timing.key));
      return problem === undefined ? [] : [{ ...timing, problem }];
    });
    const compared = timings.filter(({ key }) => expected.has(key));
    if (measurement !== prometheus && timings.length > 0)
      console.log(
        `${name}: ${compared.length} of ${timings.length} results were compared with Prometheus'; ${problems.length} differ or failed.`,
      );
    // Its rates and lookback differ by design.
    if (name === titleOf('victoria-metrics')) continue;
    for (const { kind, round, problem } of problems) console.log(`- ${name}, ${kind}, round ${round + 1}: ${problem}`);
    if (problems.length > 0 || (recovery && (recovery.seconds === undefined || recovery.wrongResponses > 0)))
      isRight = false;
    const slow = compared.filter(({ key, ms }) => !isAllowed(ms, expected.get(key)!.ms));
    if (slow.length > 0) console.log(`${name}: ${slow.length} took more than twice Prometheus' time plus 20 ms.`);
    for (const [kind, ofKind] of Map.groupBy(slow, (timing) => timing.kind)) {
      const times = ofKind.map(
        ({ key, round, ms }) => `${figure(ms)} against ${figure(expected.get(key)!.ms)} in round ${round + 1}`,
      );
      console.log(`- ${kind}: ${times.join('; ')}`);
    }
  }
  return isRight;
}

const meanMs = ({ timings }: Measurement) =>
  geometricMean(
    Array.from(Map.groupBy(timings, ({ kind }) => kind).values(), (all) => median(all.map(({ ms }) => ms))),
  );

/** The measurements with their warm queries in place of the first ones. Stores without any are left out. */
export const warmOf = (all: readonly Measurement[]): Measurement[] =>
  all.flatMap(({ name, peakBytes, warm }) => (warm ? [{ name, peakBytes, timings: warm.timings }] : []));

/** Prints both states side by side. Returns false if a store's timed queries began more than a round late. */
export function printStates(all: readonly Measurement[]): boolean {
  const row = (title: string, cell: (measurement: Measurement) => number | undefined) => [
    title,
    ...all.map(cell).map((ms) => (ms ? figure(ms) : '-')),
  ];
  const ofWarm = (value: (warm: Measurement) => number) => (one: Measurement) => warmOf([one]).map(value)[0];
  const worstMs = ({ timings }: Measurement) =>
    geometricMean(
      Array.from(Map.groupBy(timings, ({ kind }) => kind).values(), (own) => Math.max(...own.map(({ ms }) => ms))),
    );
  printTable([
    ['geometric mean of the kinds, ms', ...all.map(({ name }) => name)],
    row('cold: median', meanMs),
    row('cold: worst', worstMs),
    row('warm: median', ofWarm(meanMs)),
    row('warm: worst', ofWarm(worstMs)),
  ]);
  const late = all.filter(({ warm }) => warm && warm.lateMs > intervalMs);
  for (const { name, warm } of late)
    console.log(`${name}: the warm queries began ${figure(warm!.lateMs / 1000)} s late; raise --lead.`);
  return late.length === 0;
}

/** Prints how a run compares with that of another version. Returns false if results differ. */
export function printAgainstVersion(own: Measurement, other: Measurement): boolean {
  if (own.timings.length === 0) return true;
  console.log(`Against ${other.name}:\n- Queries take ${(meanMs(own) / meanMs(other)).toFixed(2)} times as long.`);
  return printDifferences(own, other);
}

function printDifferences(own: Measurement, other: Measurement): boolean {
  const expected = new Map(other.timings.map((timing) => [timing.key, timing]));
  const compared = own.timings.filter(({ key }) => expected.has(key));
  const problems = compared.flatMap((timing) => {
    const problem = problemOf(timing, expected.get(timing.key));
    return problem === undefined ? [] : [`  - ${timing.kind}: ${problem}`];
  });
  console.log([`- ${problems.length} of ${compared.length} results differ.`, ...problems].join('\n'));
  return problems.length === 0;
}
