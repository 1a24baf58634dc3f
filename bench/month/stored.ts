// A directory that keeps the month between runs: MinIO's objects, SignalDB's data directory, and a description.
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { committed, type System, startSystem } from '../kit/system.ts';
import { untilIdle } from '../process-usage.ts';
import { waitFor } from '../subjects/wait-for.ts';
import { commitEachRequest, keepFiles, sendDay, sendDense } from './requests.ts';
import { gridsOf, hour, type Month } from './rows.ts';

export type Env = Readonly<Record<string, string>>;

/** Runs the single process with 2 GiB on the directory's data. */
export async function withSystem<T>(dir: string, env: Env, use: (system: System) => Promise<T>): Promise<T> {
  const system = await startSystem({
    dir: join(dir, 'data'),
    env: { SIGNALDB_MEMORY_BYTES_MAX: '2GiB', ...keepFiles, ...env },
  });
  const kill = () => void system.end('SIGKILL');
  process.once('exit', kill);
  try {
    return await use(system);
  } finally {
    await system.end();
    process.off('exit', kill);
  }
}

/** Describes the directory's data, after storing it if there is none. */
export async function storedMonth(dir: string, store: Env, sizes: Omit<Month, 'end'>): Promise<Month> {
  const description = join(dir, 'month.json');
  if (existsSync(description)) return JSON.parse(await readFile(description, 'utf8'));
  // The tiny files take most of the time, so a run that was interrupted among them is continued.
  const begun = join(dir, 'begun.json');
  if (!existsSync(join(dir, 'data')))
    await writeFile(begun, JSON.stringify({ ...sizes, end: Math.floor(Date.now() / 1000 / hour) * hour }));
  if (!existsSync(begun)) throw new Error(`${dir} has no complete month: delete it, or name another --dir`);
  const month: Month = JSON.parse(await readFile(begun, 'utf8'));
  await withSystem(dir, { ...store, ...commitEachRequest }, async (system) => {
    await untilIdle(system, 3000);
    for (let daysAgo = month.days - 1; daysAgo >= 0; daysAgo--) {
      console.error(`storing day ${month.days - daysAgo} of ${month.days} …`);
      await sendDay({ ...system, tenant: 'default' }, month, daysAgo);
    }
  });
  await rm(begun);
  await withSystem(dir, store, async (system) => {
    for (const signal of ['traces', 'logs'] as const) {
      console.error(`storing ${signal} at the full rate …`);
      await sendDense({ ...system, tenant: 'default' }, month, signal);
      const [tiny, dense] = gridsOf(month, signal);
      await waitFor(
        'the commits',
        async () => (await committed(system, signal)).rows >= tiny.count + dense.count,
        1000,
      );
    }
  });
  await writeFile(description, JSON.stringify(month));
  return month;
}

/** Lets maintenance sort the metrics and add the indexes. */
export function maintain(dir: string, store: Env): Promise<void> {
  console.error('maintaining …');
  const soon = { SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '2000', SIGNALDB_WRITER_ALL_TABLES_INTERVAL_MS: '2000' };
  return withSystem(dir, { ...store, ...soon }, (system) => untilIdle(system, 10_000));
}
