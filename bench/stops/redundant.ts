// Two processes of each service and three of the control plane, behind balancers, under writes and queries.
import { type Database, openDatabase } from '../../tests/chaos/checks/database.ts';
import { createLedger, type Ledger } from '../../tests/chaos/checks/ledger.ts';
import { type Balancer, startBalancer } from '../../tests/chaos/clients/balancer.ts';
import { type QueryOutcome, startQueryLoad } from '../../tests/chaos/clients/query-load.ts';
import {
  type Cluster,
  type ClusterPorts,
  type ProcessName,
  type StartClusterOptions,
  startCluster,
} from '../../tests/system/cluster.ts';
import { until } from '../../tests/system/until.ts';
import { startWrites } from './writes.ts';

/** `leader` and `follower` are nodes of the control plane. */
export type Role = 'router' | 'querier' | 'writer' | 'acceptor' | 'runner' | 'leader' | 'follower';

export interface RedundantOptions
  extends Pick<StartClusterOptions, 'dir' | 'flags' | 'onLine' | 'programs' | 'runners' | 'store'> {
  /** The number of live series. */
  readonly series: number;
  /** The time between two writes of a protocol, and between two queries of a kind. */
  readonly pausesMs?: { readonly write: number; readonly query: number };
}

export interface RedundantCluster {
  readonly cluster: Cluster;
  /** The port of the routers' balancer for HTTP. */
  readonly httpPort: number;
  readonly database: Database;
  readonly ledger: Ledger;
  /** A process for each role. The writer is the one that receives most WALs. */
  choose(roles: readonly Role[]): ProcessName[];
  /** Stops processes at the same time, and then starts them again. @throws unless they end with the exit code 0 */
  restart(names: readonly ProcessName[]): Promise<void>;
  /** Resolves when each writer has one WAL, and writes have followed. */
  settled(): Promise<void>;
  /** The outcomes of the writes and queries during `run`. */
  during(run: () => Promise<unknown>): Promise<QueryOutcome[]>;
  stopLoad(): Promise<void>;
  close(): Promise<void>;
}

const settleMsMax = 120_000;

export async function startRedundant(given: RedundantOptions): Promise<RedundantCluster> {
  const { series, pausesMs = { write: 250, query: 600 }, onLine, ...options } = given;
  let leader: ProcessName = 'flowctl';
  const logs = new Map<string, { readonly epoch: number; readonly writer: ProcessName }>();
  const cluster = await startCluster({
    ...{ ports: 'free', controlPlanes: 3, acceptors: 2, writers: 2, queriers: 2, routers: 2, hasStopDelays: true },
    ...options,
    onLine(name, line) {
      if (line.includes('this node serves the control plane')) leader = name;
      if (line.includes('"log stream opened"')) {
        const { logId, epoch } = JSON.parse(line);
        if (epoch > (logs.get(logId)?.epoch ?? 0)) logs.set(logId, { epoch, writer: name });
      }
      onLine?.(name, line);
    },
  });
  await cluster.ready().catch((error) => cluster.stop('SIGKILL').then(() => Promise.reject(error)));

  /** Like a Service of Kubernetes, the balancers send no new connections to these, and leave open ones alone. */
  const unready = new Set<ProcessName>();
  const balancers: Balancer[] = [];
  async function balance(service: 'router' | 'acceptor', port: Exclude<keyof ClusterPorts, 'ops'>): Promise<number> {
    const ready = () => ([service, `${service}-2`] as const).filter((name) => !unready.has(name));
    const servers = () => ready().map((name) => ({ host: '127.0.0.1', port: cluster.portsOf(name)[port] }));
    balancers.push(await startBalancer(servers));
    return balancers.at(-1)!.port;
  }
  const ledger = createLedger();
  const httpPort = await balance('router', 'routerHttp');
  const database = openDatabase({ httpPort, flightPort: await balance('router', 'routerFlight') });
  const httpPorts = [httpPort, await balance('acceptor', 'otlpHttp')];
  const grpcPort = await balance('acceptor', 'otlpGrpc');
  const writes = startWrites({ grpcPort, httpPorts, ledger, series, pauseMs: pausesMs.write });
  const queries = startQueryLoad({ url: `http://127.0.0.1:${httpPort}`, database, ledger, pauseMs: pausesMs.query });

  const logCount = (name: ProcessName) => [...logs.values()].filter(({ writer }) => writer === name).length;
  let turn = 0;
  function candidates(role: Role): ProcessName[] {
    if (role === 'leader') return [leader];
    if (role === 'follower') return (['flowctl', 'flowctl-2', 'flowctl-3'] as const).filter((name) => name !== leader);
    const both = [role, `${role}-2`] as const;
    if (role === 'writer') return both.toSorted((a, b) => logCount(b) - logCount(a));
    return turn % 2 === 0 ? [...both] : both.toReversed();
  }
  const stopLoad = async () => void (await Promise.all([writes.stop(), queries.stop()]));
  return {
    ...{ cluster, httpPort, database, ledger, stopLoad },
    choose(roles) {
      turn++;
      const chosen: ProcessName[] = [];
      for (const role of roles) chosen.push(candidates(role).find((name) => !chosen.includes(name))!);
      return chosen;
    },
    async restart(names) {
      for (const name of names) unready.add(name);
      const processes = names.map((name) => cluster.process(name));
      const codes = await Promise.all(processes.map((process) => process.kill('SIGTERM')));
      if (codes.some((code) => code !== 0)) throw new Error(`${names.join(', ')} ended with ${codes.join(', ')}`);
      for (const process of processes) process.start();
      await Promise.all(names.map((name, i) => processes[i]!.ready().then(() => unready.delete(name))));
    },
    async settled() {
      const counts = async () => [logCount('writer'), logCount('writer-2')];
      await until(counts, (found) => found.every((count) => count === 1), settleMsMax);
      const count = ledger.requests.length + 10;
      const sent = async () => ledger.requests.length;
      await until(sent, (now) => now >= count, settleMsMax);
    },
    async during(run) {
      let written: QueryOutcome[] = [];
      const asked = await queries.during(async () => {
        written = await writes.during(run);
      });
      return [...written, ...asked];
    },
    async close() {
      await stopLoad();
      await database.close();
      await Promise.all(balancers.map((balancer) => balancer.close()));
      await cluster.stop('SIGKILL');
    },
  };
}
