// Runs a moderate load for a long time. The resources that the process uses have to level off: npm run soak -- --help
import { createWriteStream, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readArguments } from '../../scripts/arguments.ts';
import { type Cluster, startCluster } from '../system/cluster.ts';
import { until } from '../system/until.ts';
import { runCommits } from './aging/commits.ts';
import { runDays } from './aging/days.ts';
import { runHostile } from './hostile/run.ts';
import { startSoakLoad } from './load.ts';
import { measures, type Sample } from './measures.ts';
import { runWithinMemory } from './memory/run.ts';
import { parseOptions, usage } from './options.ts';
import { startQueries } from './queries.ts';
import { headerLines, judge, sampleLine } from './report.ts';
import { createSampler } from './sampler.ts';
import { tableUsage } from './table-usage.ts';

const options = readArguments(usage, parseOptions);
if (process.platform !== 'linux') {
  console.error('The soak test reads memory, files and CPU time from /proc, which only Linux has.');
  process.exit(2);
}

const { minutes, spansPerSecond } = options;
const durationMs = minutes * 60_000;
const samples = 180;
const linesShown = 30;
const firstCommitMsMax = 60_000;
/** On a busy machine, a query may sometimes take too long, and reports that. */
const failedShareMax = 0.01;

const fromCaller = (path: string) => resolve(process.env.SIGNALDB_CALLER_DIR ?? process.cwd(), path);
const dir = options.dir ? fromCaller(options.dir) : mkdtempSync(join(tmpdir(), 'signaldb-soak-'));
mkdirSync(dir, { recursive: true });

/** Regular tasks run dozens of times during the test, and data that is kept for a while soon reaches its full size. */
function retentionFlags(): string[] {
  const share = (part: number, msMax: number) => String(Math.round(Math.min(msMax, durationMs / part)));
  return [
    ['--writer-commit-interval-ms', share(120, 5_000)],
    ['--writer-maintenance-interval-ms', share(60, 60_000)],
    ['--writer-snapshot-age-ms-max', share(10, 3_600_000)],
    ['--writer-delete-grace-ms', share(20, 600_000)],
    ['--writer-hot-file-grace-ms', share(20, 60_000)],
  ].flat();
}

const log = createWriteStream(join(dir, 'signaldb.log'));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(130));
const onLine = (line: string) => log.write(`${line}\n`);
if (options.memoryBytes !== undefined) {
  const { memoryBytes: limitBytes, processes } = options;
  const stored = options.stored && fromCaller(options.stored);
  console.log(`Full load within ${limitBytes / 2 ** 20} MiB for ${minutes} minutes. Data: ${dir}`);
  const problems = await runWithinMemory({ dir: join(dir, 'data'), minutes, limitBytes, processes, stored, onLine });
  end(problems, 'SignalDB stayed within its memory.');
}
if (options.days !== undefined) {
  const { days, pods } = options;
  for (const processes of options.agedProcesses) {
    console.log(`\n${days} days as ${processes === 'one' ? 'one process' : 'separate services'}. Data: ${dir}`);
    const problems = await runDays({ dir: join(dir, processes), days, pods, processes, onLine }).catch(unfinished);
    if (problems.length > 0) end(problems, '');
  }
  end([], 'All counts are exact, and nothing that was judged grows.');
}
if (options.commits !== undefined) {
  const { commits, processes } = options;
  console.log(`${commits} commits with queries. Data: ${dir}`);
  end(await runCommits({ dir, commits, processes, onLine }).catch(unfinished), 'The budget knows what grows.');
}
if (options.hostile) {
  const { only, open } = options;
  console.log(`Honest and hostile clients for ${minutes} minutes. Data: ${dir}`);
  end(await runHostile({ dir: join(dir, 'data'), minutes, open, only, onLine }), 'Honest clients were served.');
}

console.log(`${spansPerSecond} spans a second for ${minutes} minutes. Data: ${dir}`);
const cluster = await startCluster({
  dir: join(dir, 'data'),
  processes: 'one',
  ports: 'free',
  flags: { signaldb: retentionFlags() },
  onLine: (_name, line) => log.write(`${line}\n`),
});
process.once('exit', () => cluster.process('signaldb').signal('SIGKILL'));
let problems: string[];
try {
  await cluster.ready(60_000);
  problems = await soak(cluster);
} catch (error) {
  problems = unfinished(error as Error);
} finally {
  await cluster.stop();
}
end(problems, 'Everything levels off.');

function unfinished(error: Error): string[] {
  return [`the run could not be finished: ${error.stack}`];
}

/** Reports the result and exits. The data stays if there are problems. */
function end(problems: readonly string[], success: string): never {
  if (problems.length === 0) {
    rmSync(dir, { recursive: true, force: true });
    console.log(`\n${success}`);
    process.exit(0);
  }
  console.error(`\n${problems.length} problems:`);
  for (const problem of problems.slice(0, 20)) console.error(`  ${problem}`);
  console.error(`\nThe log of the process and its data are in ${dir}.`);
  process.exit(1);
}

/** Runs load, queries and measurements. Returns the problems. */
async function soak(cluster: Cluster): Promise<string[]> {
  const load = startSoakLoad(cluster.ports.otlpGrpc, spansPerSecond);
  const queries = startQueries(cluster.ports, load.recentTrace);
  const sample = createSampler(cluster, load, queries);
  const taken: Sample[] = [];
  // The first commit creates the table.
  await until(
    () => tableUsage(cluster).catch(() => undefined),
    (found) => found !== undefined,
    firstCommitMsMax,
  );
  const began = performance.now();
  console.log(`\n${headerLines()}`);
  for (let i = 1; i <= samples; i++) {
    await sleep(Math.max(0, began + (i * durationMs) / samples - performance.now()));
    const { pid } = cluster.process('signaldb');
    if (pid === undefined) return [`SignalDB ended by itself: ${cluster.process('signaldb').output}`];
    taken.push(await sample());
    if (i % (samples / linesShown) === 0)
      console.log(sampleLine(performance.now() - began, load.acknowledgedSpans, taken.at(-1)!));
  }
  await load.stop();
  const stored = await queries.count();
  await queries.stop();
  writeFileSync(join(dir, 'samples.json'), JSON.stringify(taken));

  const { lines, growing } = judge(taken, measures);
  console.log(`\n${lines.join('\n')}`);
  const problems = [...growing];
  if (load.failedRequests > 0) problems.push(`${load.failedRequests} requests were rejected or not answered`);
  const { failures, answered } = queries;
  const failed = `${failures.length} queries failed, ${answered} were answered; the first failure: ${failures[0]}`;
  if (failures.length > answered * failedShareMax) problems.push(failed);
  else if (failures.length > 0) console.log(`\n${failed}`);
  if (stored < load.acknowledgedSpans || (load.failedRequests === 0 && stored > load.acknowledgedSpans))
    problems.push(`${load.acknowledgedSpans} spans were acknowledged, but ${stored} are stored`);
  return problems;
}
