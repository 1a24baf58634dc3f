// Ages an installation by stepping its clock. Once the retention applies, what it uses has to be level.
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { sum } from '../../../bench/report.ts';
import type { Measure } from '../measures.ts';
import { usageOf } from '../process-tree.ts';
import { judge } from '../report.ts';
import { type AgedCluster, type AgedOptions, startAgedCluster } from './aged-cluster.ts';
import { dayMs, hourMs, minuteMs, retentionDays, Tenant } from './tenant.ts';

export interface DaysOptions extends Omit<AgedOptions, 'flags'> {
  readonly days: number;
  readonly pods: number;
}

const measure = (title: string, unit: string, amountMax: number, meaning: string, digits = 0): Measure => {
  return { title, unit, digits, shareMax: 0.15, amountMax, meaning };
};

const measures = {
  resident: measure('resident', 'MiB', 32, 'resident memory of the processes and their children'),
  kept: measure('heap', 'MiB', 4, 'heaps and buffers after a collection', 1),
  descriptors: measure('descriptors', '', 10, 'open files and sockets'),
  objects: measure('objects', '', 20, 'objects in the bucket'),
  objectMiB: measure('bucket', 'MiB', 0.5, 'their size', 1),
  files: measure('files', '', 20, 'files on the disks of the services'),
  fileMiB: measure('disks', 'MiB', 1, 'their size', 1),
  stateKiB: measure('state', 'KiB', 16, 'the newest backup of the control plane'),
  requests: measure('requests', '', 100, 'requests to the bucket in a day'),
  cpuSeconds: measure('CPU', 's', 2, 'CPU time of a day', 1),
};
type Day = Record<keyof typeof measures, number>;

/** Before it, rows expire for the first time, orphans are found, and backups pile up. */
const firstJudgedDay = 10;
/** With fewer, no trend is significant. */
const judgedDaysMin = 7;
const visitsPerDay = 2;

const flags = {
  writer: [`--writer-retention=*=${retentionDays}d`],
  flowctl: ['--flowctl-snapshot-every-commands=300'],
  // Full segments are deleted, so the size of a write-ahead log is a sawtooth.
  acceptor: ['--acceptor-log-segment-bytes-max=1MiB'],
};

function filesIn(folder: string): { path: string; bytes: number; changedMs: number }[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap((entry) => {
    const path = join(entry.parentPath, entry.name);
    const found = entry.isFile() ? statSync(path, { throwIfNoEntry: false }) : undefined;
    return found ? { path: relative(folder, path), bytes: found.size, changedMs: found.mtimeMs } : [];
  });
}

const mibOf = (files: readonly { readonly bytes: number }[]): number => sum(files.map(({ bytes }) => bytes)) / 2 ** 20;

/** Its requests and CPU time are those since the start. */
async function measureDay(aged: AgedCluster): Promise<Day> {
  const { dir, storeFolder } = aged.cluster;
  const usages = aged.pids().map(usageOf);
  const objects = filesIn(storeFolder!);
  const files = filesIn(dir).filter(({ path }) => !path.startsWith('s3/'));
  const backups = objects.filter(({ path }) => /^!signaldb\/.*backup/.test(path));
  return {
    resident: sum(usages.map(({ memoryBytes }) => memoryBytes)) / 2 ** 20,
    kept: (await aged.keptBytes()) / 2 ** 20,
    descriptors: sum(usages.map(({ openFiles }) => openFiles)),
    objects: objects.length,
    objectMiB: mibOf(objects),
    files: files.length,
    fileMiB: mibOf(files),
    stateKiB: 1024 * mibOf(backups.sort((a, b) => b.changedMs - a.changedMs).slice(0, 1)),
    requests: await aged.total('signaldb_object_store_requests_total'),
    cpuSeconds: sum(usages.map(({ cpuSeconds }) => cpuSeconds)),
  };
}

/** A tenant whose rows have all expired shows what a new one does, and has no data in the bucket. */
async function problemsOfFormer(aged: AgedCluster, former: Tenant, sinceMs: number): Promise<string[]> {
  const [shown, ofNew] = [await former.lists(sinceMs), await new Tenant(aged, 'new', 0).lists(sinceMs)];
  const left = filesIn(join(aged.cluster.storeFolder!, former.name)).filter(({ path }) => !path.includes('/metadata/'));
  return [
    ...(shown === ofNew ? [] : [`a tenant without rows lists ${shown}, and a new one ${ofNew}`]),
    ...left.slice(0, 3).map(({ path }) => `a tenant without rows still has the object ${path}`),
  ];
}

/** Returns the problems. */
export async function runDays(options: DaysOptions): Promise<string[]> {
  const { days, pods, dir } = options;
  await using aged = await startAgedCluster({ ...options, flags });
  const firstMs = Math.ceil(aged.now() / dayMs) * dayMs;
  const [tenant, former] = [new Tenant(aged, 'default', pods), new Tenant(aged, 'former', pods)];
  const names = Object.keys(measures) as (keyof Day)[];
  const print = (first: string, textOf: (name: keyof Day) => string): void =>
    console.log([first.padStart(4), ...names.map((name) => textOf(name).padStart(11))].join(' '));
  print('day', (name) => measures[name].title);
  print('', (name) => measures[name].unit);
  const taken: Day[] = [];
  const problems: string[] = [];
  let before = await measureDay(aged);
  for (let day = 1; day <= days; day++) {
    for (let visit = 0; visit < visitsPerDay; visit++) {
      await aged.advance(firstMs + (day - 1 + visit / visitsPerDay) * dayMs + 40 * minuteMs - aged.now());
      await aged.cluster.ready();
      await tenant.send();
      await tenant.look();
      if (day === 1) await former.send();
      // The rows are committed, and then their hour is compacted and rolled up.
      await aged.advance(6 * minuteMs);
      if (day === 1 && visit === 0) await tenant.addRulesAndPipeline();
      await aged.advance(hourMs);
    }
    problems.push(...(await tenant.problems()).map((problem) => `day ${day}: ${problem}`));
    const after = await measureDay(aged);
    taken.push({
      ...after,
      requests: after.requests - before.requests,
      cpuSeconds: after.cpuSeconds - before.cpuSeconds,
    });
    before = after;
    print(`${day}`, (name) => taken.at(-1)![name].toFixed(measures[name].digits));
  }
  writeFileSync(join(dir, 'samples.json'), JSON.stringify(taken));
  if (!filesIn(aged.cluster.storeFolder!).some(({ path }) => path.includes('/trace-index/')))
    problems.push('no hour was rolled up');
  if (days < firstJudgedDay - 1 + judgedDaysMin) return problems;
  const { lines, growing } = judge(taken.slice(firstJudgedDay - 1), measures, 0);
  console.log(`\n${lines.join('\n')}`);
  return [...problems, ...(await problemsOfFormer(aged, former, firstMs)), ...growing];
}
