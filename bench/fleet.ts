// `npm run bench -- fleet [--prometheus PATH --victoria-metrics PATH]`: sends the million series of a Kubernetes cluster to
// each store in turn, queries it, and compares the results with Prometheus'. With `--logs`, it measures the cluster's
// logs instead. README.md explains the flags.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { Alternation } from './fleet/alternation.ts';
import { intervalMs, seriesPerPod } from './fleet/cluster.ts';
import { measureLogs } from './fleet/logs/measure.ts';
import { type Measurement, measure, type Plan } from './fleet/measure.ts';
import { peer, processCluster, runningServer, type StartStore, singleProcess } from './fleet/stores.ts';
import type { StreamOptions } from './fleet/stream.ts';
import {
  printAgainstVersion,
  printComparison,
  printIngest,
  printQueries,
  printStates,
  warmOf,
} from './fleet/tables.ts';
import { type Timeline, timelineOf } from './fleet/timeline.ts';
import type { WarmPlan } from './fleet/warm.ts';
import { peerNames, titleOf } from './metrics/databases.ts';
import { programAt, userPath } from './program.ts';
import { figure, hardware } from './report.ts';

const minuteMs = 60_000;

export async function main(args: string[]): Promise<void> {
  if (args.includes('--logs')) return measureLogs(args.filter((arg) => arg !== '--logs'));
  const flags = flagsOf(args);
  const shape = shapeOf(flags);
  const plan = planOf(flags);
  const stores = storesOf(flags);
  if (stores.length === 0) throw flagError('there is no store to run');
  const all: Measurement[] = [];
  for (const together of stores) all.push(...(await runTogether(together, flags, plan)));
  const seconds = (shape.rounds * intervalMs) / 1000;
  console.log(`\n${figure(shape.pods * seriesPerPod)} series for ${seconds / 60} minutes; ${hardware()}.`);
  printIngest(all, seconds);
  printQueries(all);
  if (!printComparison(all)) process.exitCode = 1;
  if (flags.signaldb && flags.against && !printAgainstVersion(all[0]!, all[1]!)) process.exitCode = 1;
  const warm = warmOf(all);
  if (!plan.warm || warm.length === 0) return;
  console.log(`\nWarm: new queries after ${figure(plan.warm.queries)} others, during ingest and across an hour's end.`);
  printQueries(warm);
  if (!printComparison(warm)) process.exitCode = 1;
  if (flags.signaldb && flags.against && !printAgainstVersion(warm[0]!, warm[1]!)) process.exitCode = 1;
  if (!printStates(all)) process.exitCode = 1;
}

function flagsOf(args: string[]) {
  const [text, option] = [{ type: 'string' }, { type: 'boolean', default: false }] as const;
  const options = {
    // The stream
    series: text,
    minutes: text,
    connections: text,
    senders: text,
    fast: option,
    'cross-hour': option,
    day: option,
    // The phases
    settle: text,
    restart: option,
    kill: option,
    rounds: text,
    warm: text,
    'warm-rounds': text,
    lead: text,
    only: { type: 'string', default: '' },
    // The stores
    signaldb: { type: 'boolean', default: true },
    checkout: text,
    against: text,
    'node-flag': { type: 'string', multiple: true },
    acceptors: text,
    writers: text,
    queriers: text,
    copies: { type: 'boolean', default: true },
    'through-router': option,
    'write-url': text,
    'api-url': text,
    pid: { type: 'string', multiple: true },
    prometheus: text,
    'victoria-metrics': text,
    // What is kept
    dir: text,
  } as const;
  return parseArgs({ args, options, allowNegative: true }).values;
}

type Flags = ReturnType<typeof flagsOf>;
type Shape = Omit<StreamOptions, 'endMs'>;

interface NamedStore {
  /** The name of its directory. */
  readonly id: string;
  readonly name: string;
  readonly start: StartStore;
}

const flagError = (message: string): Error =>
  Object.assign(new Error(message), { code: 'ERR_PARSE_ARGS_INVALID_OPTION_VALUE' });

function integerOf(flags: Flags, flag: keyof Flags, fallback: number, min = 1): number {
  const value = Number(flags[flag] ?? fallback);
  if (Number.isSafeInteger(value) && value >= min) return value;
  throw flagError(`--${flag} must be an integer of at least ${min}, not "${flags[flag]}"`);
}

function shapeOf(flags: Flags): Shape {
  return {
    pods: Math.ceil(integerOf(flags, 'series', flags.day ? 100_000 : 1_000_000) / seriesPerPod),
    rounds: (integerOf(flags, 'minutes', flags.day ? 24 * 60 : 10) * minuteMs) / intervalMs,
  };
}

/** SignalDB commits within five minutes, and maintains its tables within one more. */
const maintenanceSeconds = 420;

const settleMsOf = (flags: Flags): number =>
  1000 * integerOf(flags, 'settle', flags.day || flags['cross-hour'] ? maintenanceSeconds : 0, 0);

/** The time from the stream's end to the hour's end. Whole intervals give subqueries the same steps in each run. */
const leadMsOf = (flags: Flags): number =>
  intervalMs * Math.ceil((minuteMs * integerOf(flags, 'lead', 12) + settleMsOf(flags)) / intervalMs);

function warmPlanOf(flags: Flags): WarmPlan | undefined {
  const hindrance = (['dir', 'cross-hour', 'day'] as const).find((flag) => flags[flag]);
  const queries = integerOf(flags, 'warm', hindrance ? 0 : 2000, 0);
  if (queries === 0) return undefined;
  if (hindrance) throw flagError(`--warm can't be used with --${hindrance}`);
  const rounds = integerOf(flags, 'warm-rounds', 2 + (1000 * maintenanceSeconds) / intervalMs);
  return { queries, rounds, leadMs: leadMsOf(flags) };
}

function planOf(flags: Flags): Plan {
  return {
    isRealTime: !flags.fast && !flags.day,
    connections: integerOf(flags, 'connections', 8),
    senders: integerOf(flags, 'senders', 50),
    settleMs: settleMsOf(flags),
    restart: flags.kill ? 'SIGKILL' : flags.restart || flags.day ? 'SIGTERM' : undefined,
    end: flags.dir || flags['node-flag'] ? 'SIGTERM' : 'SIGKILL',
    queryRounds: integerOf(flags, 'rounds', 3, 0),
    kinds: new RegExp(flags.only),
    warm: warmPlanOf(flags),
  };
}

function signaldbOf(flags: Flags): NamedStore {
  const { checkout, 'write-url': writeUrl, 'api-url': apiUrl } = flags;
  if (writeUrl || apiUrl) {
    if (!writeUrl || !apiUrl) throw flagError('a server that runs needs both --write-url and --api-url');
    if (flags.against) throw flagError("--against can't be used with a server that runs");
    if (flags.kill || flags.restart || flags.day) throw flagError("a server that runs can't be restarted");
    return { id: 'server', name: 'server', start: runningServer(writeUrl, apiUrl, flags.pid?.map(Number) ?? []) };
  }
  if (flags.acceptors || flags.writers || flags.queriers) {
    if (flags['node-flag']) throw flagError('--node-flag applies only to the single process');
    const writers = integerOf(flags, 'writers', 1);
    // An acceptor sends to one writer.
    const counts = {
      writers,
      acceptors: integerOf(flags, 'acceptors', writers),
      queriers: integerOf(flags, 'queriers', 1),
    };
    const start = processCluster(counts, {
      hasCopies: flags.copies,
      isThroughRouter: flags['through-router'],
      checkout: checkout && userPath(checkout),
    });
    return { id: `cluster-${Object.values(counts).join('-')}`, name: 'SignalDB', start };
  }
  const options = { nodeFlags: flags['node-flag'] ?? [], ...(checkout && { checkout: userPath(checkout) }) };
  return { id: 'signaldb', name: 'SignalDB', start: singleProcess(options) };
}

/** The stores of each group run at the same time. */
function storesOf(flags: Flags): NamedStore[][] {
  const peers = peerNames.flatMap((id) =>
    flags[id] ? [[{ id, name: titleOf(id), start: peer(id, programAt(flags[id])) }]] : [],
  );
  if (!flags.signaldb) return peers;
  const { against: checkout } = flags;
  const other = checkout ? [{ ...signaldbOf({ ...flags, checkout }), id: 'against', name: basename(checkout) }] : [];
  return [[signaldbOf(flags), ...other], ...peers];
}

/** The stores run at the same time, and get each query in turn. */
async function runTogether(stores: readonly NamedStore[], flags: Flags, plan: Plan): Promise<Measurement[]> {
  const turns = new Alternation(stores.length);
  const leadMs = flags['cross-hour'] ? undefined : leadMsOf(flags);
  const timeline = timelineOf({ rounds: shapeOf(flags).rounds, isRealTime: plan.isRealTime, leadMs }, Date.now());
  const runs = stores.map((store) => run(store, flags, plan, turns, timeline).finally(() => turns.leave()));
  // If one fails, the others still have to stop their processes.
  await Promise.allSettled(runs);
  return Promise.all(runs);
}

/** With `--dir`, a store that has the stream from an earlier run is only queried. */
async function run(
  { id, name, start }: NamedStore,
  flags: Flags,
  plan: Plan,
  turns: Alternation,
  timeline: Timeline,
): Promise<Measurement> {
  const shape = shapeOf(flags);
  const dir = flags.dir ? join(userPath(flags.dir), id) : await mkdtemp(join(tmpdir(), 'signaldb-bench-fleet-'));
  const [dataDir, streamFile] = [join(dir, 'data'), join(dir, 'stream.json')];
  await mkdir(dataDir, { recursive: true });
  const stored: StreamOptions | undefined = existsSync(streamFile)
    ? JSON.parse(await readFile(streamFile, 'utf8'))
    : undefined;
  const isUsable = stored
    ? stored.pods === shape.pods && stored.rounds === shape.rounds
    : (await readdir(dataDir)).length === 0;
  if (!isUsable) throw flagError(`${dir} has another stream or an incomplete one; delete it, or choose another --dir`);
  const stream = stored ?? { ...shape, endMs: timeline.endMs };
  // The clock of stored data must not go back.
  const clockBackMs = stored ? 0 : timeline.clockBackMs;
  const onSent = () => writeFile(streamFile, JSON.stringify(stream));
  try {
    return await measure({ name, start, turns, dir: dataDir, stream, isStored: !!stored, clockBackMs, onSent }, plan);
  } finally {
    if (!flags.dir) await rm(dir, { recursive: true, force: true });
  }
}
