// What has to stay as it is while settings change, the object store is away, or a release is rolled back.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Version } from '../images/versions.ts';
import type { ClusterLoad } from './load.ts';
import type { Mode } from './modes.ts';
import type { Release } from './release.ts';

/** Longer than readiness probes need to fail, and Services to drop a pod. */
const storeAwayMs = 15_000;
const within = '--timeout=600s';

/** The names of the pods by their UIDs. A pod that replaces another one may have its name, but not its UID. */
async function podsOf({ kubectl }: Release): Promise<Map<string, string>> {
  const { items } = JSON.parse(await kubectl('get', 'pods', '--output', 'json')) as {
    readonly items: readonly { readonly metadata: { name: string; uid: string; deletionTimestamp?: string } }[];
  };
  const running = items.filter(({ metadata }) => !metadata.deletionTimestamp);
  return new Map(running.map(({ metadata }) => [metadata.uid, metadata.name]));
}

/** Fails unless a change stops exactly these pods. */
async function replacesOnly(release: Release, expected: readonly string[], change: () => Promise<void>): Promise<void> {
  const before = await podsOf(release);
  await change();
  const after = await podsOf(release);
  const stopped = [...before].flatMap(([uid, name]) => (after.has(uid) ? [] : [name])).sort();
  if (stopped.join() !== expected.join())
    throw new Error(`the pods [${stopped}] were stopped instead of [${expected}]`);
}

/** Changes a setting of the writers. Only they are replaced, and no query fails. */
export async function changeWriterSetting(release: Release, version: Version, load: ClusterLoad): Promise<void> {
  const upgrade = async () => {
    await release.upgrade(version, 'config.writer.commitIntervalMs=4s');
    await release.kubectl('rollout', 'status', 'statefulset/signaldb-writer', within);
  };
  const failures = await load.failedQueries(() =>
    replacesOnly(release, ['signaldb-writer-0', 'signaldb-writer-1'], upgrade),
  );
  if (failures.length > 0) throw new Error(`${failures.length} queries failed:\n${[...new Set(failures)].join('\n')}`);
}

/** Stops the object store for a while. Writes go on, and a query that fails names the store. */
export async function stopStore(release: Release, { store }: Mode, load: ClusterLoad): Promise<void> {
  const workload = `statefulset/signaldb-${store}`;
  await release.kubectl('scale', workload, '--replicas=0');
  await release.kubectl('delete', 'pod', `signaldb-${store}-0`, '--grace-period=3', '--ignore-not-found');
  await sleep(storeAwayMs);
  // Open connections outlive a pod's readiness, so only new ones show whether the Services still lead to it.
  await load.writeAsNewClient();
  const failures = await load.failedQueries(() => sleep(1000));
  await release.kubectl('scale', workload, '--replicas=1');
  await release.kubectl('rollout', 'status', workload, within);
  const unclear = failures.filter((message) => !/object store|s3:\/\//i.test(message));
  if (unclear.length > 0) throw new Error(`queries failed without naming the object store:\n${unclear.join('\n')}`);
}

/** An upgrade and rollbacks stop none of the pods that an autoscaler has added since the installation. */
export async function rollBackAutoscaled(release: Release, version: Version): Promise<void> {
  await replacesOnly(release, [], async () => {
    await release.upgrade(version, 'monitoring.dashboards.enabled=true');
    for (const revision of [1, 2]) await release.rollback(revision);
  });
}
