import { join } from 'node:path';
import { folderBytes } from '../../bench/kit/system.ts';
import type { Cluster } from '../system/cluster.ts';
import type { SoakLoad } from './load.ts';
import type { Sample } from './measures.ts';
import { usageOf } from './process-tree.ts';
import type { Queries } from './queries.ts';
import { tableUsage } from './table-usage.ts';

const MiB = 2 ** 20;

/** Takes samples of the single process. Durations and CPU time are those since the previous sample. */
export function createSampler(cluster: Cluster, load: SoakLoad, queries: Queries): () => Promise<Sample> {
  const process = cluster.process('signaldb');
  let before = { spans: 0, cpuSeconds: 0, commits: 0, commitSeconds: 0 };
  return async () => {
    const usage = usageOf(process.pid!);
    const table = await tableUsage(cluster);
    const commits = await commitTimes(cluster);
    const now = { spans: load.acknowledgedSpans, cpuSeconds: usage.cpuSeconds, ...commits };
    const since = (name: keyof typeof now) => now[name] - before[name];
    const times = queries.takeTimes();
    const sample: Sample = {
      memoryMiB: usage.memoryBytes / MiB,
      openFiles: usage.openFiles,
      smallFiles: table.smallFiles,
      unusedFiles: table.unusedFiles,
      metadataMiB: table.metadataBytes / MiB,
      logMiB: (await folderBytes(join(cluster.dir, 'acceptor'))) / MiB,
      commitMs: (1000 * since('commitSeconds')) / since('commits'),
      traceMs: times.trace,
      searchMs: times.search,
      sqlMs: times.sql,
      cpuMicrosASpan: (1e6 * since('cpuSeconds')) / since('spans'),
    };
    before = now;
    return sample;
  };
}

/** The number of commits and their total duration, from the process's metrics. */
async function commitTimes(cluster: Cluster): Promise<{ commits: number; commitSeconds: number }> {
  const response = await fetch(`http://127.0.0.1:${cluster.ports.ops.acceptor}/metrics`);
  const text = await response.text();
  const total = (name: string) => {
    const lines = text.matchAll(new RegExp(`^signaldb_writer_commit_seconds_${name}(?:\\{[^}]*\\})? (\\S+)$`, 'gm'));
    return [...lines].reduce((sum, [, value]) => sum + Number(value), 0);
  };
  return { commits: total('count'), commitSeconds: total('sum') };
}
