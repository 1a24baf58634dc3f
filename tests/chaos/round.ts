import { createWriteStream, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { statusName } from '@signaldb/grpc';
import { createRandom } from '../../bench/shop/random.ts';
import { type Cluster, type ProcessName, startCluster } from '../system/cluster.ts';
import { startReceiver } from '../system/rule-client.ts';
import { until } from '../system/until.ts';
import { type Database, openDatabase } from './checks/database.ts';
import { type Deltas, startDeltas } from './checks/deltas.ts';
import { logql, promql } from './checks/languages.ts';
import { createLedger } from './checks/ledger.ts';
import { type CheckedLedger, startLiveChecks } from './checks/live-checks.ts';
import { describeOutages, startOutageMeter, tooLong } from './checks/outages.ts';
import { type Pages, startPages } from './checks/pages.ts';
import { createRepeats, type Repeats } from './checks/repeats.ts';
import { committedRows } from './checks/table-files.ts';
import { verify } from './checks/verify.ts';
import { clock, type Violation } from './checks/violations.ts';
import { type ClientBalancers, openClientBalancers } from './client-balancers.ts';
import { largeSenders, sendLargeRequests, seriesLimitFlag } from './clients/large-senders.ts';
import { lokiPush, otlpSums, type PushLoadOptions, remoteWrite, startPushLoad } from './clients/push-load.ts';
import { createOrdersTable, ordersTable, startRowLoad } from './clients/row-load.ts';
import { startSpanLoad } from './clients/span-load.ts';
import { type Fault, type FaultKind, type Target, traitsOf } from './faults/fault.ts';
import { createNetwork, type Network } from './faults/network.ts';
import { planFaults } from './faults/plan.ts';
import { runPlan } from './faults/run-plan.ts';
import { createShim, type Shim } from './faults/shim/shim.ts';
import { superviseProcesses } from './faults/supervise.ts';
import type { ChaosOptions } from './options.ts';
import { severalWritersFlags, shortIntervalFlags } from './short-intervals.ts';

export interface RoundOptions extends Omit<ChaosOptions, 'target' | 'dir' | 'kinds' | 'store'> {
  readonly store: 'local' | 's3';
  readonly kinds: readonly FaultKind[];
  readonly processes: 'five' | 'one';
  /** The cluster and its configuration. */
  readonly targets: readonly Target[];
  readonly dir: string;
  log(line: string): void;
}

/** How long the load runs before the first fault and after the last one. */
const calmMs = 2_000;

/** The time limit for everything to be ready and committed after a fault. */
const settleMsMax = 120_000;

const streamsPerSecond = 5;

/** Tests one cluster from its first start to the last check. Returns the violations. */
export async function runRound(options: RoundOptions): Promise<Violation[]> {
  const { dir, log } = options;
  const needs = (what: 'needsShim' | 'needsNetwork') => options.kinds.some((kind) => traitsOf(kind)[what]);
  const shim = needs('needsShim') ? createShim(`${dir}-shim`) : undefined;
  // A single process has no network that could fail.
  const network = needs('needsNetwork') && options.processes === 'five' ? createNetwork() : undefined;
  const receiver = await startReceiver(network?.ownAddress);
  // The clients time out after 10 s, and try again within 6 s.
  const ruleFlags = [`--rules-webhooks=${receiver.url}/`, '--rules-sender-backoff-ms-max=16000'];
  const repeats = createRepeats(options.processes === 'five' ? options.writers : 1);
  const flags = options.writers > 1 ? severalWritersFlags : shortIntervalFlags;
  const dividedSenders = options.divided && options.processes === 'five' ? largeSenders : [];
  const undivided = new Set(dividedSenders);
  const acceptor = [...flags.acceptor!, ...(options.divided ? [seriesLimitFlag] : [])];
  const writeLine = logFiles(join(dir, 'logs'));
  const cluster = await startCluster({
    ...options,
    runners: 1,
    ...(shim && { environment: shim.environment }),
    ...(network && { network }),
    ports: 'free',
    flags: { ...flags, acceptor, runner: ruleFlags, signaldb: [...flags.signaldb!, ...ruleFlags] },
    onLine(name, line) {
      if (line.includes('take the metrics of an unavailable one')) repeats.noteRelayFailure();
      if (line.includes('a large sender is divided')) undivided.delete(JSON.parse(line).sender);
      writeLine(name, line);
    },
  });
  const kill = () => {
    for (const process of cluster.processes.values()) process.signal('SIGKILL');
  };
  process.once('exit', kill);
  const balancers = await openClientBalancers(cluster);
  const database = openDatabase({ flightPort: balancers.flight.port, httpPort: balancers.tempo.port });
  try {
    await cluster.ready(settleMsMax);
    await createOrdersTable(balancers.flight.port);
    if (undivided.size > 0)
      await until(
        () => sendLargeRequests(balancers.push.port),
        () => undivided.size === 0,
        settleMsMax,
      );
    const spans = { table: { name: 'traces', idColumn: 'span_id' }, ledger: createLedger() };
    const rows = { table: { name: ordersTable, idColumn: 'id' }, ledger: createLedger() };
    const routers = `http://127.0.0.1:${balancers.tempo.port}`;
    const pushed = pushedTables(routers, dividedSenders);
    const pages = await startPages({
      writePort: balancers.push.port,
      queryPort: balancers.tempo.port,
      receiver,
      random: createRandom(options.seed + 4),
      onFailure: () => undefined,
    });
    const deltas = startDeltas(routers, {
      port: balancers.push.port,
      random: createRandom(options.seed + 9),
      onFailure: () => undefined,
    });
    const crashes: Violation[] = [];
    const round = {
      crashes,
      repeats,
      options,
      cluster,
      shim,
      network,
      balancers,
      database,
      spans,
      rows,
      pushed,
      pages,
      deltas,
    };
    const violations = await disturb(round);
    repeats.noteEnd();
    const found = await verify({ repeats, cluster, database, tables: [spans, rows, ...pushed], settleMsMax, log });
    found.push(...(await deltas.verify(repeats, settleMsMax, log)));
    return [...crashes, ...violations, ...found, ...(await pages.verify(settleMsMax, log))];
  } finally {
    await database.close();
    await balancers.close();
    await cluster.stop('SIGKILL');
    process.off('exit', kill);
    receiver.close();
    network?.close();
  }
}

/** A table, how its rows are sent, and the language that reads them. */
type PushedTable = Required<CheckedLedger> & Pick<PushLoadOptions, 'encode' | 'dividedSenders'>;

function pushedTables(routers: string, dividedSenders: readonly string[]): PushedTable[] {
  const idColumn = 'value::BIGINT::VARCHAR';
  // Senders that catch up after a fault can raise the built-in alert, whose series are in the same tenant.
  const ownRows = "name IN ('signaldb_flood', 'ALERTS', 'ALERTS_FOR_STATE')";
  const gauges = { name: 'metrics_gauge', idColumn, ownRows };
  return [
    { table: { name: 'logs', idColumn: 'body' }, encode: lokiPush, language: logql(routers, '{job="chaos"}') },
    { table: gauges, encode: remoteWrite, language: promql(routers, 'chaos_sample') },
    { table: { name: 'metrics_sum', idColumn }, encode: otlpSums, language: promql(routers, 'chaos_point') },
  ].map((each) => ({ ...each, ledger: createLedger(), ...(each.encode !== lokiPush && { dividedSenders }) }));
}

interface Round {
  /** Processes that have ended by themselves at any time of the round. */
  readonly crashes: Violation[];
  readonly repeats: Repeats;
  readonly options: RoundOptions;
  readonly cluster: Cluster;
  readonly shim: Shim | undefined;
  readonly network: Network | undefined;
  readonly balancers: ClientBalancers;
  readonly database: Database;
  readonly spans: CheckedLedger;
  readonly rows: CheckedLedger;
  readonly pushed: readonly PushedTable[];
  readonly pages: Pages;
  readonly deltas: Deltas;
}

/** Runs load, queries and faults at the same time. */
async function disturb(round: Round): Promise<Violation[]> {
  const { options, cluster, balancers, database, spans, rows, pushed, pages, repeats, crashes } = round;
  const { seed, spansPerSecond, log } = options;
  const failures = new Map<string, number>();
  const common = {
    seed,
    onFailure: (status: number) => {
      const name = statusName(status);
      failures.set(name, (failures.get(name) ?? 0) + 1);
    },
  };
  const spanLoad = startSpanLoad({
    ...common,
    random: createRandom(seed + 2),
    port: balancers.otlp.port,
    spansPerSecond,
    ledger: spans.ledger,
  });
  const rowLoad = startRowLoad({
    ...common,
    random: createRandom(seed + 3),
    port: balancers.flight.port,
    streamsPerSecond,
    ledger: rows.ledger,
    // Rows that only the disks of an acceptor and its writer have are lost together with these disks.
    durability: options.kinds.includes('disks') && options.processes === 'five' ? 'replicated' : 'disk',
  });
  const pushLoads = pushed.map((each, i) =>
    startPushLoad({ ...common, ...each, random: createRandom(seed + 5 + i), port: balancers.push.port }),
  );
  const checks = startLiveChecks(database, { spans, rows, pushed, repeats, random: createRandom(seed + 1) });
  const meter = startOutageMeter(database, spans.table);
  const supervisor = superviseProcesses(cluster, (name, how) =>
    crashes.push(`${name} ended by itself (${how}) at ${clock()}; see its log`),
  );
  for (const name of cluster.processes.keys()) supervisor.watch(name);
  const scene = {
    cluster,
    shim: round.shim,
    network: round.network,
    supervisor,
    cutClients: balancers.cut,
    onWriterNotesLost: repeats.noteLoss,
    note: (line: string) => log(`  ${line}`),
  };

  await sleep(calmMs);
  const plan = runPlan({
    scene,
    meter,
    plan: planFaults(options),
    faultsMax: options.faults,
    untilMs: performance.now() + options.minutes * 60_000,
    recovered: () => recovered(round),
    onFault(fault, what, number) {
      log(progress(round, fault, what, number, crashes.length + checks.violations.length));
    },
  });
  await plan
    .then(() => recovered(round))
    .catch((error: Error) => {
      // The final comparison reports problems in more detail.
      log(`${clock()} no more faults, as the cluster has not recovered: ${error.message}`);
      crashes.push(`the cluster has not recovered from the last fault by ${clock()}: ${error.message}`);
    });
  await sleep(calmMs);
  supervisor.stop();
  log(`${clock()} the last fault is over; the clients end their retries`);
  await Promise.all([spanLoad, rowLoad, ...pushLoads, pages, round.deltas].map((load) => load.stop()));
  await Promise.all([checks.stop(), meter.stop()]);

  log(`${clock()} ${checks.answered} questions were answered meanwhile, ${checks.refused} rejected:`);
  for (const line of mostFrequent(checks.reasons)) log(line);
  log('Attempts of clients that failed, by status:');
  for (const line of mostFrequent(failures)) log(line);
  log('Longest time without a response to SQL, by fault:');
  for (const line of describeOutages(meter.outages)) log(`  ${line}`);
  return [...checks.violations, ...tooLong(meter.outages)];
}

function progress({ options, spans, rows }: Round, fault: Fault, what: string, number: number, found: number): string {
  const away = fault.kind === 'cut' ? '' : ` for ${(fault.awayMs / 1000).toFixed(1)} s`;
  const acknowledged = `${spans.ledger.acknowledged} spans and ${rows.ledger.acknowledged} rows acknowledged`;
  const givenUp = spans.ledger.requestsGivenUp + rows.ledger.requestsGivenUp;
  return `${clock()} ${String(number).padStart(3)}/${options.faults} ${`${what}${away}`.padEnd(30)} ${acknowledged}, ${givenUp} requests given up, ${found} violations`;
}

/** Resolves when all processes are ready, and the tables' files have everything that is acknowledged now. */
async function recovered({ cluster, spans, rows, pushed }: Round): Promise<void> {
  await cluster.ready(settleMsMax);
  const wanted = [spans, rows, ...pushed].map(({ table, ledger }) => ({ table, acknowledged: ledger.acknowledged }));
  for (const { table, acknowledged } of wanted) {
    const committed = () => committedRows(cluster, table).catch(() => 0);
    await until(committed, (count) => count >= acknowledged, settleMsMax).catch((error) => {
      throw new Error(`${table.name}: ${acknowledged} rows are acknowledged and not all committed. ${error.message}`);
    });
  }
}

function mostFrequent(counts: ReadonlyMap<string, number>): string[] {
  const sorted = [...counts].sort(([, a], [, b]) => b - a);
  return sorted.slice(0, 10).map(([reason, count]) => `  ${String(count).padStart(5)} × ${reason}`);
}

function logFiles(folder: string): (name: ProcessName, line: string) => void {
  mkdirSync(folder, { recursive: true });
  const files = new Map<ProcessName, ReturnType<typeof createWriteStream>>();
  return (name, line) => {
    let file = files.get(name);
    if (!file) {
      file = createWriteStream(join(folder, `${name}.log`), { flags: 'a' });
      files.set(name, file);
    }
    file.write(`${line}\n`);
  };
}
