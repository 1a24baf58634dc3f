// All signals of a cluster at once, with the chart's rules and people querying, across the end of an hour. Lines, spans
// and scans may be shed. It fails if a sample, an evaluation or an acknowledged row is lost, or if a panel fails.
import { parseArgs } from 'node:util';
import { clockBackFlag, setClockBack } from './kit/clock.ts';
import { signals, type Write } from './kit/collector.ts';
import { type Installation, install, printRuleErrors, scrape } from './kit/installation.ts';
import { audit, type Load, podsPerNode, sendLoad } from './kit/load.ts';
import { type Asked, askUntil } from './kit/people.ts';
import { pause } from './kit/system.ts';
import { watchPss } from './pss.ts';
import { figure, geometricMean, hardware, printTable, quantile, sum } from './report.ts';

const MiB = 2 ** 20;

interface Minute {
  readonly peakMiB: number;
  readonly cpuSeconds: number;
  /** For how long a step of maintenance has had work left. */
  readonly behindSeconds: number;
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      minutes: { type: 'string', default: '20' },
      // Runs the chart's default processes on an S3 server, instead of the single process on a directory.
      chart: { type: 'boolean', default: false },
      // The path of MinIO's program, which then is the object store.
      minio: { type: 'string' },
      // Default: 200, or 50 with --chart.
      nodes: { type: 'string' },
      // These two apply to the single process.
      memory: { type: 'string', default: '2GiB' },
      checkout: { type: 'string' },
      'node-flag': { type: 'string', multiple: true, default: [] },
    },
  });
  const [minutes, nodes] = [Number(values.minutes), Number(values.nodes ?? (values.chart ? 50 : 200))];
  if (!Number.isInteger(minutes) || minutes < 3 || !Number.isInteger(nodes) || nodes < 1 || nodes > 200)
    throw new Error('--minutes needs a whole number from 3 on, and --nodes one from 1 to 200');
  // In a short run, the hour ends after a fifth, which leaves time for its compaction and its roll-ups.
  const clockBackMs = minutes > 75 ? 0 : (Date.now() + minutes * 12_000) % 3_600_000;
  setClockBack(clockBackMs);
  const nodeFlags = [clockBackFlag(clockBackMs), ...values['node-flag']];
  await using installation = await install({ ...values, nodeFlags });
  const start = Math.ceil(Date.now() / 1000) + 3;
  await measure(installation, { url: installation.writeUrl, nodes, start, seconds: 60 * minutes, clockBackMs });
  console.log(`${nodes} nodes for ${minutes} minutes; ${hardware()}.`);
}

async function measure(installation: Installation, load: Load): Promise<void> {
  const { cpuSeconds } = installation;
  const cpuBefore = cpuSeconds();
  using memory = watchPss(() => installation.pids);
  const minutes: Minute[] = [];
  using _progress = setInterval(async () => {
    const metric = await scrape(installation);
    const parts = [...metric('memory_used_bytes')].filter(([, bytes]) => bytes > 10 * MiB);
    const used = parts.map(([part, bytes]) => `${part} ${Math.round(bytes / MiB)}`).join(', ');
    const minute = {
      peakMiB: memory.peakSinceLastBytes() / MiB,
      cpuSeconds: cpuSeconds() - cpuBefore - sum(minutes.map((each) => each.cpuSeconds)),
      behindSeconds: Math.max(0, ...metric('writer_maintenance_behind_seconds').values()),
    };
    minutes.push(minute);
    console.error(`${Object.entries(minute).map(([name, value]) => `${name} ${figure(value)}`)}; now ${used}`);
  }, 60_000);
  using _rules = setInterval(() => void printRuleErrors(installation).catch(console.error), 20_000);
  const asked: Asked[] = [];
  const endMs = 1000 * (load.start + load.seconds);
  const [writes] = await Promise.all([
    sendLoad(load),
    pause(60_000).then(() => askUntil(installation.queryUrl, podsPerNode * load.nodes, endMs, asked)),
  ]);
  const metric = await scrape(installation);
  const total = (name: string): number => sum(metric(name).values());
  const unsent = (signal: string): number =>
    sum(writes.map((one) => (one.signal === signal ? one.rows - one.accepted : 0)));
  const failures = {
    'lost samples': unsent('samples'),
    'invalid writes': writes.filter(({ isFinal, rows, accepted }) => isFinal && accepted < rows).length,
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
    ['shed lines', String(unsent('lines'))],
    ['shed spans', String(unsent('spans'))],
    ['shed scans', String(asked.filter(({ kind, isShed }) => kind === 'scan' && isShed).length)],
    ...[...metric('memory_actions_total')].map(([action, count]) => [`memory: ${action}`, String(count)]),
  ]);
  printHours(minutes);
  printWrites(writes, load);
  printQueries(asked);
  if (sum(Object.values(failures)) > 0 || total('rule_evaluations_total') === 0) process.exitCode = 1;
  for (const signal of signals) {
    const { text, holds } = await audit(installation.queryUrl, signal, writes);
    console.log(`${signal}: ${text}`);
    if (!holds) process.exitCode = 1;
  }
}

function printHours(minutes: readonly Minute[]): void {
  const hours = [...Map.groupBy(minutes, (_, index) => Math.floor(index / 60))];
  printTable([
    ['hour', 'minutes', "a minute's peak PSS, MiB: median", 'worst', 'cores', 'maintenance behind, s: worst', 'last'],
    ...hours.map(([hour, own]) => [
      String(hour + 1),
      String(own.length),
      ...[0.5, 1].map((q) =>
        figure(
          quantile(
            own.map(({ peakMiB }) => peakMiB),
            q,
          ),
        ),
      ),
      (sum(own.map(({ cpuSeconds }) => cpuSeconds)) / 60 / own.length).toFixed(2),
      figure(Math.max(...own.map(({ behindSeconds }) => behindSeconds))),
      figure(own.at(-1)!.behindSeconds),
    ]),
  ]);
}

function printWrites(writes: readonly Write[], { start }: Load): void {
  const rowOf = ([name, some]: [string, readonly Write[]]): string[] => {
    const times = some.filter(({ isFinal }) => isFinal).map(({ ms }) => ms);
    return [name, ...[0.5, 0.99, 1].map((q) => figure(quantile(times, q))), `${sum(some.map((one) => one.failures))}`];
  };
  printTable([
    ['writes with their retries, ms', 'median', 'p99', 'worst', 'rejected attempts'],
    ...[...Map.groupBy(writes, ({ signal }) => signal)].map(rowOf),
    rowOf(['**all**', writes]),
    rowOf(['all, after the first minute', writes.filter(({ atMs }) => atMs >= 1000 * (start + 60))]),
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
