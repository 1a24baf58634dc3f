// The usual load of a Kubernetes cluster, in real time.
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { sum } from '../report.ts';
import { type Signal, signals, type Write } from './collector.ts';
import { countRows } from './system.ts';

export const podsPerNode = 20;

export interface Load {
  readonly url: string;
  readonly nodes: number;
  /** A Unix time in seconds. */
  readonly start: number;
  readonly seconds: number;
  readonly clockBackMs: number;
}

/** Runs a file of the kit in a thread, so that it doesn't delay what others time. Resolves with its message. */
export async function inThread<Result>(file: string, workerData: object): Promise<Result> {
  await using worker = new Worker(new URL(file, import.meta.url), { workerData });
  return (await once(worker, 'message'))[0];
}

/** Sends all signals. A batch is given up a minute after it was due. */
export const sendLoad = async (load: Load): Promise<Write[]> =>
  (await Promise.all(signals.map((signal) => inThread<Write[]>('load-thread.ts', { ...load, signal })))).flat();

/** SignalDB writes series too: those of recording rules, alerts and floods. */
const sentRows: Record<Signal, string> = {
  spans: 'traces',
  lines: 'logs',
  samples: "metrics_gauge WHERE name NOT LIKE '%:%' AND name NOT LIKE 'ALERTS%' AND name <> 'signaldb_flood'",
};

/** Compares the numbers of acknowledged and stored rows. */
export async function audit(
  url: string,
  signal: Signal,
  writes: readonly Write[],
): Promise<{ text: string; holds: boolean }> {
  const own = writes.filter((write) => write.signal === signal);
  const [accepted, uncertain] = [sum(own.map((write) => write.accepted)), sum(own.map((write) => write.uncertain))];
  const stored = await countRows(url, sentRows[signal]);
  return {
    text: `${accepted} acknowledged, ${uncertain > 0 ? `${uncertain} uncertain, ` : ''}${stored} stored`,
    holds: accepted > 0 && stored >= accepted && stored <= accepted + uncertain,
  };
}
