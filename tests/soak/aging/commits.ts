// A table commits every five seconds, as a busy one does, and is queried after each commit. Memory may grow only by what
// the budget's parts report.
import { longLeases } from '../../../services/signaldb/src/testing/patient-flags.ts';
import { lokiClient } from '../../system/loki-client.ts';
import { type AgedOptions, startAgedCluster } from './aged-cluster.ts';

export interface CommitsOptions extends Omit<AgedOptions, 'flags'> {
  readonly commits: number;
}

const intervalMs = 5000;
/** Modules are loaded, and small caches fill. */
const warmUpCommits = 30;
/** Of the memory after the warm-up. */
const unexplainedShareMax = 0.1;
const reportsMax = 10;

/** Returns the problems. */
export async function runCommits(options: CommitsOptions, log = console.log): Promise<string[]> {
  const { commits } = options;
  const flags = { writer: ['--writer-commit-interval-ms=4s'], flowctl: [longLeases] };
  await using aged = await startAgedCluster({ ...options, flags });
  const { routerHttp } = aged.cluster.ports;
  const loki = lokiClient(aged.cluster.ports, { connection: 'close' });
  const committed = (): Promise<number> => aged.total('signaldb_writer_commit_seconds_count');
  async function commit(number: number): Promise<void> {
    const labels = { app: 'shop', pod: `pod-${Math.floor(number / 12)}` };
    await loki.push([{ labels, entries: [[BigInt(aged.now()) * 1_000_000n, `line ${number}`]] }]);
    const query = new URLSearchParams({ query: '{app="shop"}', since: '1m' });
    const url = `http://127.0.0.1:${routerHttp}/loki/api/v1/query_range?${query}`;
    const text = await (await fetch(url, { headers: { connection: 'close' } })).text();
    if (!text.includes(`"line ${number}"`)) throw new Error(`the line ${number} is missing in ${text.slice(0, 300)}`);
    await aged.advance(intervalMs);
  }
  const measure = async (): Promise<{ keptMiB: number; partsMiB: number }> => ({
    keptMiB: (await aged.keptBytes()) / 2 ** 20,
    partsMiB: (await aged.total('signaldb_memory_used_bytes', /part="(?!other")/)) / 2 ** 20,
  });
  for (let number = -warmUpCommits; number < 0; number++) await commit(number);
  const [first, committedBefore] = [await measure(), await committed()];
  let unexplainedMiB = 0;
  for (let number = 1; number <= commits; number++) {
    await commit(number);
    if (number < commits && number % Math.ceil(commits / reportsMax) > 0) continue;
    const { keptMiB, partsMiB } = await measure();
    unexplainedMiB = keptMiB - first.keptMiB - (partsMiB - first.partsMiB);
    log(`${number} commits: ${keptMiB.toFixed(1)} MiB kept, ${partsMiB.toFixed(1)} MiB in the budget's parts`);
  }
  const [made, allowedMiB] = [(await committed()) - committedBefore, unexplainedShareMax * first.keptMiB];
  const growth = `memory grew by ${unexplainedMiB.toFixed(1)} MiB more than the budget's parts, and may by ${allowedMiB.toFixed(1)}`;
  log(growth);
  return [
    ...(made < 0.9 * commits ? [`only ${made} of ${commits} lines had a commit of their own`] : []),
    ...(unexplainedMiB > allowedMiB ? [growth] : []),
  ];
}
