// Ingest at full speed and heavy queries, within a memory limit. No process may be killed.
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cluster, type ProcessName, startCluster } from '../../system/cluster.ts';
import { serviceNames } from '../../system/ports.ts';
import { until } from '../../system/until.ts';
import { privateBytesOf } from '../process-tree.ts';
import { median } from '../trend.ts';
import { spansPerSecond, startFullLoad } from './full-load.ts';
import { firstValue, type HeavyQueries, type StoredTimes, startHeavyQueries } from './heavy-queries.ts';
import { createMemoryLimit, type MemoryLimit } from './memory-limit.ts';

export interface MemoryRunOptions {
  readonly dir: string;
  readonly minutes: number;
  /** The limit of each process with its children. */
  readonly limitBytes: number;
  readonly processes: 'one' | 'five';
  /** A folder that keeps a copy of the stored spans for further runs. */
  readonly stored: string | undefined;
  readonly onLine: (line: string) => void;
}

const storedSpans = 3_000_000;
const sampleMs = 50;
const linesShown = 30;
/** How long the writer may need for the rows that wait in the write-ahead log at the end. */
const catchUpMsMax = 300_000;
const MiB = 2 ** 20;

/** Runs the mix and prints what happens. Returns the problems. */
export async function runWithinMemory(options: MemoryRunOptions): Promise<string[]> {
  const { dir, limitBytes, processes, onLine } = options;
  const stored = await storeSpans(options);
  const names: readonly ProcessName[] = processes === 'one' ? ['signaldb'] : serviceNames;
  const limits = new Map(names.map((name) => [name, createMemoryLimit(name, limitBytes)]));
  if ([...limits.values()].includes(undefined))
    console.log('No control group can be created here. The limit is a setting, and the memory is summed from /proc.');
  const cluster = await startCluster({
    dir,
    processes,
    ports: 'free',
    network: { addressOf: () => '127.0.0.1', launcher: (name) => limits.get(name)?.launcher ?? [] },
    environment: (name) => (limits.get(name) ? {} : { SIGNALDB_MEMORY_BYTES_MAX: String(limitBytes) }),
    onLine: (_name, line) => onLine(line),
  });
  process.once('exit', () => {
    for (const name of names) cluster.process(name).signal('SIGKILL');
    for (const limit of limits.values()) limit?.remove();
  });
  try {
    await cluster.ready(120_000);
    return await runMix(cluster, limits, stored, options);
  } finally {
    await cluster.stop();
  }
}

/** Fills the data folder with spans of half an hour ago, without a limit. */
async function storeSpans({ dir, processes, stored, onLine }: MemoryRunOptions): Promise<StoredTimes> {
  const timesFile = join(dir, 'stored-times.json');
  if (stored !== undefined && existsSync(stored)) {
    cpSync(stored, dir, { recursive: true });
    return JSON.parse(readFileSync(timesFile, 'utf8'));
  }
  console.log(`Storing ${storedSpans} spans …`);
  const from = Math.floor(Date.now() / 1000) - 1800;
  const times = { from, to: from + storedSpans / spansPerSecond + 30 };
  const cluster = await startCluster({ dir, processes, ports: 'free', onLine: (_name, line) => onLine(line) });
  try {
    await cluster.ready(120_000);
    await startFullLoad({ port: cluster.ports.otlpGrpc, startTimeMs: from * 1000, spans: storedSpans }).done;
    await countSpans(cluster);
  } finally {
    await cluster.stop();
  }
  writeFileSync(timesFile, JSON.stringify(times));
  if (stored !== undefined) cpSync(dir, stored, { recursive: true });
  return times;
}

async function countSpans({ ports }: Cluster): Promise<number> {
  const count = () => firstValue(ports, 'SELECT count(*) FROM traces').catch(() => sleep(1000));
  return Number(await until(count, (found) => found !== undefined, catchUpMsMax));
}

async function runMix(
  cluster: Cluster,
  limits: ReadonlyMap<ProcessName, MemoryLimit | undefined>,
  stored: StoredTimes,
  { minutes, limitBytes }: MemoryRunOptions,
): Promise<string[]> {
  const load = startFullLoad({ port: cluster.ports.otlpGrpc, startTimeMs: Date.now() - 600_000 });
  const queries = startHeavyQueries(cluster.ports, stored);
  const names = [...limits.keys()];
  const usedBy = (name: ProcessName) => limits.get(name)?.usedBytes() ?? privateBytesOf(cluster.process(name).pid);
  const line = (cells: readonly unknown[]) => console.log(cells.map((cell) => String(cell).padStart(14)).join(''));
  line(['seconds', 'spans', 'repeated', ...names.map((name) => `${name} MiB`)]);
  const began = performance.now();
  let peaks = names.map(() => 0);
  for (let shown = 1; shown <= linesShown; shown++) {
    let latest = names.map(() => 0);
    while (performance.now() < began + (shown * minutes * 60_000) / linesShown) {
      await sleep(sampleMs);
      latest = names.map((name, i) => Math.max(latest[i]!, usedBy(name)));
    }
    peaks = peaks.map((peak, i) => Math.max(peak, latest[i]!));
    const seconds = Math.round((performance.now() - began) / 1000);
    line([seconds, load.acknowledgedSpans, load.repeats, ...latest.map((bytes) => Math.round(bytes / MiB))]);
    const ended = names.find((name) => !cluster.process(name).running);
    if (ended === undefined) continue;
    load.stop();
    await queries.stop();
    return [`${ended} has ended: ${limits.get(ended)?.kills() ? 'out of memory' : cluster.process(ended).output}`];
  }
  load.stop();
  await Promise.all([queries.stop(), load.done]);
  line(['peak', '', '', ...peaks.map((bytes) => Math.round(bytes / MiB))]);
  console.log(`\n${Math.round(load.acknowledgedSpans / minutes / 60)} spans a second`);

  const problems = [...load.problems, ...judgeQueries(queries)];
  const [expected, found] = [storedSpans + load.acknowledgedSpans, await countSpans(cluster)];
  if (found !== expected) problems.push(`${expected} spans were acknowledged, but ${found} are stored`);
  for (const [i, name] of names.entries()) {
    const kills = limits.get(name)?.kills() ?? 0;
    if (kills > 0) problems.push(`Linux killed ${kills} processes of ${name} for lack of memory`);
    if (peaks[i]! > limitBytes) problems.push(`${name} used ${Math.round(peaks[i]! / MiB)} MiB`);
  }
  return problems;
}

/** A query may fail, if the error names the setting that limits it. But each user has to get some answers. */
function judgeQueries({ results }: HeavyQueries): string[] {
  const problems: string[] = [];
  for (const [name, { answered, failures }] of results) {
    const time = answered.length > 0 ? `, in ${median(answered).toFixed(1)} s` : '';
    console.log(`${name}: ${answered.length} answered${time}`);
    for (const [message, count] of failures) {
      console.log(`  ${count} failed: ${message}`);
      if (!/\b(memory|querier|router|writer)\.\w+/.test(message))
        problems.push(`an error names no setting: ${message}`);
    }
  }
  for (const user of ['compare', 'SQL']) {
    const isAnswered = [...results].some(([name, { answered }]) => name.startsWith(user) && answered.length > 0);
    if (!isAnswered) problems.push(`no query of the kind "${user}" was answered`);
  }
  return problems;
}
