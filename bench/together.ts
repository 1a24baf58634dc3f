// All signals of a cluster at once, with the chart's rules and people querying, across the end of an hour. It fails if a
// row is missing, or if a write, a panel or an evaluation has failed.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { cpuOf } from './process-usage.ts';
import { userPath } from './program.ts';
import { watchPss } from './pss.ts';
import { figure, geometricMean, hardware, printTable, quantile } from './report.ts';
import { pause } from './system.ts';
import { clockBackFlag, setClockBack } from './together/clock.ts';
import { type Installation, scrape, startChart, startSingle } from './together/installation.ts';
import { type Asked, askUntil } from './together/people.ts';
import type { Load, Writes } from './together/sender-thread.ts';

const MiB = 2 ** 20;
const podsPerNode = 20;
const lateSecondsMax = 60;
/** Rules write series too. Their names have a colon, or are those of alerts. */
const sentRows: Record<Load['signal'], string> = {
  spans: 'traces',
  lines: 'logs',
  samples: "metrics_gauge WHERE name NOT LIKE '%:%' AND name NOT LIKE 'ALERTS%'",
};
const signals = Object.keys(sentRows) as Load['signal'][];

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      minutes: { type: 'string', default: '20' },
      // Runs the chart's default processes on an S3 server, instead of the single process on a directory.
      chart: { type: 'boolean', default: false },
      // Default: 200, or 50 with --chart.
      nodes: { type: 'string' },
      // These three apply to the single process.
      memory: { type: 'string', default: '2GiB' },
      checkout: { type: 'string' },
      'node-flag': { type: 'string', multiple: true, default: [] },
    },
  });
  const [minutes, nodes] = [Number(values.minutes), Number(values.nodes ?? (values.chart ? 50 : 200))];
  if (!Number.isInteger(minutes) || minutes < 3 || !Number.isInteger(nodes) || nodes < 1 || nodes > 200)
    throw new Error('--minutes needs a whole number from 3 on, and --nodes one from 1 to 200');
  // The hour ends after a fifth of the run, which leaves time for its compaction and its roll-ups.
  const clockBackMs = (Date.now() + minutes * 12_000) % 3_600_000;
  setClockBack(clockBackMs);
  const nodeFlags = [clockBackFlag(clockBackMs), ...values['node-flag']];
  await using cleanUp = new AsyncDisposableStack();
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-together-'));
  cleanUp.defer(() => rm(dir, { recursive: true, force: true }));
  const single = { nodeFlags, ...(values.checkout && { checkout: userPath(values.checkout) }) };
  const installation = await (values.chart ? startChart(dir, nodeFlags) : startSingle(dir, values.memory, single));
  cleanUp.defer(() => installation.end());
  const start = Math.ceil(Date.now() / 1000) + 3;
  await measure(installation, { url: installation.writeUrl, nodes, start, seconds: 60 * minutes, clockBackMs });
  console.log(`${nodes} nodes for ${minutes} minutes; ${hardware()}.`);
}

const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);

async function send(load: Load): Promise<Writes> {
  await using worker = new Worker(new URL('together/sender-thread.ts', import.meta.url), { workerData: load });
  const signal = AbortSignal.timeout(1000 * (load.seconds + lateSecondsMax));
  const [writes] = await once(worker, 'message', { signal }).catch((error) => {
    throw signal.aborted ? new Error(`the ${load.signal} are more than ${lateSecondsMax} s behind their time`) : error;
  });
  return writes;
}

async function countRows({ queryUrl }: Installation, from: string): Promise<number> {
  const response = await fetch(`${queryUrl}/api/sql`, { method: 'POST', body: `SELECT count(*) AS n FROM ${from}` });
  if (!response.ok) throw new Error(`counting the rows of ${from} has failed: ${await response.text()}`);
  return Number(((await response.json()) as { rows: { n: number }[] }).rows[0]!.n);
}

async function printRuleErrors({ queryUrl }: Installation): Promise<void> {
  const response = await fetch(`${queryUrl}/prometheus/api/v1/rules?exclude_alerts=true`);
  const { data } = (await response.json()) as { data: { groups: { rules: { name: string; lastError?: string }[] }[] } };
  for (const { name, lastError } of data.groups.flatMap(({ rules }) => rules))
    if (lastError) console.error(`${name}: ${lastError}`);
}

async function measure(installation: Installation, load: Omit<Load, 'signal'>): Promise<void> {
  const cpuSeconds = (): number => sum(installation.pids.map((pid) => cpuOf(pid).total));
  const cpuBefore = cpuSeconds();
  using memory = watchPss(() => installation.pids);
  using _progress = setInterval(async () => {
    const parts = [...(await scrape(installation))('memory_used_bytes')].filter(([, bytes]) => bytes > 10 * MiB);
    const used = parts.map(([part, bytes]) => `${part} ${Math.round(bytes / MiB)}`).join(', ');
    console.error(`${figure(cpuSeconds())} CPU s; peak ${figure(memory.peakBytes() / MiB)} MiB; now ${used}`);
  }, 60_000);
  using _rules = setInterval(() => void printRuleErrors(installation).catch(console.error), 20_000);
  const asked: Asked[] = [];
  const endMs = 1000 * (load.start + load.seconds);
  const [writes] = await Promise.all([
    Promise.all(signals.map((signal) => send({ ...load, signal }))),
    pause(60_000).then(() => askUntil(installation.queryUrl, podsPerNode * load.nodes, endMs, asked)),
  ]);
  const metric = await scrape(installation);
  const total = (name: string): number => sum(metric(name).values());
  const failures = {
    'failed writes': sum(writes.map(({ failures }) => failures)),
    'failed panels': asked.filter(({ kind, error }) => kind !== 'scan' && error).length,
    'failed evaluations': total('rule_evaluation_failures_total'),
    'missed evaluations of groups': total('rule_group_iterations_missed_total'),
  };
  printTable([
    ['', 'SignalDB'],
    ['cores', ((cpuSeconds() - cpuBefore) / (Date.now() / 1000 - load.start)).toFixed(2)],
    ['peak memory (PSS), MiB', figure(memory.peakBytes() / MiB)],
    ['evaluations of rules', figure(total('rule_evaluations_total'))],
    ...Object.entries(failures).map(([name, count]) => [name, String(count)]),
    ...[...metric('memory_actions_total')].map(([action, count]) => [`memory: ${action}`, String(count)]),
  ]);
  printWrites(writes);
  printQueries(asked);
  if (sum(Object.values(failures)) > 0 || total('rule_evaluations_total') === 0) process.exitCode = 1;
  for (const [i, signal] of signals.entries()) {
    const [sent, stored] = [writes[i]!.rows, await countRows(installation, sentRows[signal])];
    console.log(`${signal}: ${sent} sent, ${stored} stored`);
    if (stored !== sent) process.exitCode = 1;
  }
}

function printWrites(writes: readonly Writes[]): void {
  const durations = writes.map(({ durationsMs }) => durationsMs);
  const rowOf = (name: string, ms: readonly number[]) => [name, ...[0.5, 0.99, 1].map((q) => figure(quantile(ms, q)))];
  printTable([
    ['writes, ms', 'median', 'p99', 'worst'],
    ...signals.map((signal, i) => rowOf(signal, durations[i]!)),
    rowOf('**all**', durations.flat()),
    rowOf(
      'all, after the first minute',
      writes.flatMap(({ durationsMs, early }) => durationsMs.slice(early)),
    ),
  ]);
}

function printQueries(asked: readonly Asked[]): void {
  const cellsOf = (some: readonly Asked[], kind: Asked['kind']): string[] => {
    const times = some.filter((each) => each.kind === kind).map(({ ms }) => ms);
    return [geometricMean(times), quantile(times, 1)].map(figure);
  };
  const byName = (some: readonly Asked[]) => [...Map.groupBy(some, ({ name }) => name)];
  const panels = [...byName(asked.filter(({ kind }) => kind !== 'scan')), ['**all**', asked] as const];
  printTable([
    ['panels, ms', 'geometric mean', 'worst', 'beside two scans: geometric mean', 'worst'],
    ...panels.map(([name, own]) => [name, ...cellsOf(own, 'alone'), ...cellsOf(own, 'beside scans')]),
  ]);
  printTable([
    ['scans, ms', 'geometric mean', 'worst', 'failed'],
    ...byName(asked.filter(({ kind }) => kind === 'scan')).map(([name, own]) => [
      name,
      ...cellsOf(own, 'scan'),
      `${own.filter(({ error }) => error).length} of ${own.length}`,
    ]),
  ]);
  for (const failure of new Set(asked.flatMap(({ name, error }) => (error ? `${name}: ${error}` : []))))
    console.error(failure);
}
