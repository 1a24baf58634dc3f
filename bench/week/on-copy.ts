import { mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type System, type SystemOptions, startSystem } from '../kit/system.ts';
import { untilIdle } from '../process-usage.ts';
import { startSlowStore } from '../slow-store.ts';
import { copyData, originalOf, restoreOriginal } from './stored.ts';

/** Starts SignalDB on a copy of the data. With `latencyMs`, the tables are in an S3 server that is so much slower. */
export async function onCopy<T>(
  dir: string,
  { latencyMs, ...options }: Pick<SystemOptions, 'launcher'> & { readonly latencyMs?: number },
  use: (system: System, copy: string) => Promise<T>,
): Promise<T> {
  await using cleanUp = new AsyncDisposableStack();
  const copy = cleanUp.adopt(await mkdtemp(join(dir, 'copy-')), (path) => rm(path, { recursive: true }));
  const store = latencyMs === undefined ? undefined : cleanUp.use(await startSlowStore(copy, latencyMs));
  await copyData(dir, copy, store?.folder);
  const dataDir = join(store ? copy : dir, 'data');
  // Roll-ups belong to the paths of their files, so the copy takes the place of the original.
  if (!store) {
    await rename(dataDir, originalOf(dir));
    cleanUp.defer(() => restoreOriginal(dir));
    await rename(join(copy, 'data'), dataDir);
  }
  const env = { ...store?.env, SIGNALDB_DATA_DIR: dataDir };
  // The first start after a move writes the tables' metadata anew.
  const system = await (await startSystem({ ...options, env })).restart();
  cleanUp.defer(system.stop);
  await untilIdle(system);
  return await use(system, copy);
}
