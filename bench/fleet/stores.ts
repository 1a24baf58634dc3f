// The stores that take a fleet's stream: SignalDB as one process or as a cluster, a peer, or a server that already runs.

import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, StartClusterOptions } from '../../tests/system/cluster.ts';
import { compileServices } from '../../tests/system/programs.ts';
import { clockBackFlag } from '../kit/clock.ts';
import { launch, type SystemOptions, startSystem } from '../kit/system.ts';
import { type PeerName, startPeer } from '../metrics/databases.ts';

export interface Store {
  /** All its processes. */
  readonly pids: readonly number[];
  readonly remoteWriteUrls: readonly string[];
  /** The URL in front of `/api/v1`. */
  readonly apiUrl: string;
  /** Makes acknowledged samples visible to queries, where they aren't at once. */
  flush?(): Promise<void>;
  /** The number of series in each writer's memory. */
  writerSeries?(): Promise<number[]>;
  /** Stops it and keeps its data. */
  end(signal: NodeJS.Signals): Promise<void>;
}

/** Starts a store with the data in a directory, and waits until it is ready. Only SignalDB's clock can be set back. */
export type StartStore = (dir: string, clockBackMs: number) => Promise<Store>;

const urlsOf = (acceptors: readonly string[], router: string) => ({
  remoteWriteUrls: acceptors.map((url) => `${url}/api/v1/write`),
  apiUrl: `${router}/prometheus`,
});

export const singleProcess =
  (options: SystemOptions): StartStore =>
  async (dir, clockBackMs) => {
    const nodeFlags = [clockBackFlag(clockBackMs), ...(options.nodeFlags ?? [])];
    const { pid, otlpHttpUrl, tempoUrl, end } = await startSystem({ ...options, nodeFlags, dir });
    return { pids: [pid], ...urlsOf([otlpHttpUrl], tempoUrl), end };
  };

const balanceMs = 2000;

async function seriesOfWriter(opsPort: number): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${opsPort}/metrics`)).text();
  return Number(/^signaldb_writer_series(?:\{.*\})? (\S+)/m.exec(metrics)?.[1]);
}

/** Compiles the services of another checkout, and returns their folder. */
function compileServicesOf(checkout: string): string {
  const folder = join(checkout, 'node_modules', '.cache', 'fleet-programs');
  rmSync(folder, { recursive: true, force: true });
  execFileSync(process.execPath, [join(checkout, 'scripts', 'build.ts'), 'tests', folder], { stdio: [0, 2, 2] });
  return folder;
}

interface ClusterOptions {
  readonly hasCopies: boolean;
  readonly isThroughRouter: boolean;
  /** Default: this one. */
  readonly checkout?: string | undefined;
}

/** The processes of `npm run cluster`, without a runner, and with a directory as their object store. */
export function processCluster(
  counts: Pick<StartClusterOptions, 'acceptors' | 'writers' | 'queriers'>,
  { hasCopies, isThroughRouter, checkout }: ClusterOptions,
): StartStore {
  // Acceptors that start before the last writer move their WALs before the stream begins.
  const flags = { acceptor: ['--acceptor-rebalance-delay-ms=100', ...(hasCopies ? [] : ['--acceptor-copies=0'])] };
  let stopped: Cluster | undefined;
  const programs = checkout ? compileServicesOf(checkout) : compileServices();
  return async (dir, clockBackMs) => {
    // After a restart, each process has the same address.
    for (const process of stopped?.processes.values() ?? []) process.start();
    await stopped?.ready();
    const cluster =
      stopped ?? (await launch({ ...counts, dir, flags, programs, nodeFlags: [clockBackFlag(clockBackMs)] }));
    await sleep(balanceMs);
    const portsOf = (role: string) =>
      [...cluster.processes.keys()].filter((name) => name.startsWith(role)).map(cluster.portsOf);
    const acceptors = portsOf('acceptor').map(({ otlpHttp }) => `http://127.0.0.1:${otlpHttp}`);
    const router = `http://127.0.0.1:${cluster.ports.routerHttp}`;
    return {
      pids: [...cluster.processes.values()].map(({ pid }) => pid!),
      ...urlsOf(isThroughRouter ? [router] : acceptors, router),
      writerSeries: () => Promise.all(portsOf('writer').map(({ ops }) => seriesOfWriter(ops.writer))),
      async end(signal) {
        await cluster.stop(signal);
        stopped = cluster;
      },
    };
  };
}

export const peer =
  (name: PeerName, program: string): StartStore =>
  async (dir) => {
    const { pid, remoteWriteUrl, apiUrl, flush, end } = await startPeer(name, program, dir);
    return { pids: [pid], remoteWriteUrls: [remoteWriteUrl], apiUrl, flush: () => flush(0), end };
  };

/** A server that the benchmark neither starts nor stops. `writeUrl` is the whole URL of remote write. */
export const runningServer =
  (writeUrl: string, apiUrl: string, pids: readonly number[]): StartStore =>
  async () => ({ pids, remoteWriteUrls: [writeUrl], apiUrl, end: async () => {} });
