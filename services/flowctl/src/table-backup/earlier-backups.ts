// Deletes old backups by mark and sweep, because the backups of one directory share their files.
import { isNotFound, type ObjectStore } from '@signaldb/object-store';
import { DamagedFileError } from '@signaldb/parquet';
import { type BackupIndex, type BackupTable, earlierKeyOf, indexKey, readBackups, tablesOf } from './backup-index.ts';
import { folderOf, readMetadata } from './backup-layout.ts';
import { digestOf } from './inventory.ts';
import { snapshotFiles } from './snapshot-files.ts';

const keysAtOnce = 1000;

const isComplete = ({ lacksRows, tenants }: BackupIndex): boolean =>
  !lacksRows && tenants.every(({ missing = [] }) => missing.length === 0);

const damageOf = (error: unknown) =>
  error instanceof DamagedFileError || isNotFound(error) ? (error as Error) : Promise.reject(error);

/**
 * Deletes the backups that are older than the newest `count` complete ones, and what interrupted ones have left. It can
 * be repeated after an interruption, and writes nothing, so it works on a full disk.
 */
export async function keepNewest(
  { backup, signal, print }: { readonly backup: ObjectStore; readonly signal: AbortSignal; print(line: string): void },
  count: number,
): Promise<void> {
  const { modified: endedAt } = await backup.stat(indexKey, { signal });
  const { indexes, unreadable } = await readBackups(backup);
  const oldestMs = indexes.filter(isComplete)[count - 1]?.takenAtMs ?? 0;
  const isOld = ({ takenAtMs }: Pick<BackupIndex, 'takenAtMs'>) => takenAtMs < oldestMs;
  const oldKeys = [...indexes, ...unreadable].filter(isOld).map(earlierKeyOf);
  if (oldKeys.length === 0) return;
  const kept = indexes.filter((index) => !isOld(index)).flatMap(tablesOf);
  const isNeeded = unreadable.find((one) => !isOld(one))?.damage ?? (await mark(backup, kept).catch(damageOf));
  if (isNeeded instanceof Error)
    return print(`No earlier backup is deleted, because one that has to stay can't be read: ${isNeeded.message}`);

  const old = indexes.filter(isOld).flatMap(tablesOf);
  for (const table of old) await deleteOutside(backup, table, isNeeded).catch(damageOf);
  for (const folder of new Set([...old, ...kept].map(folderOf))) {
    const keys: string[] = [];
    // Later files belong to a backup that has begun meanwhile.
    for await (const { key, modified } of backup.list(`${folder}/`, { signal }))
      if (modified <= endedAt && !isNeeded(key)) keys.push(key);
    while (keys.length > 0) await backup.delete(keys.splice(-keysAtOnce), { signal });
  }
  await backup.delete(oldKeys, { signal });
  print(`Deleted ${oldKeys.length} earlier backups.`);
}

/** Returns whether any of the tables needs a file. Throws if their metadata can't be read. */
async function mark(backup: ObjectStore, tables: readonly BackupTable[]): Promise<(key: string) => boolean> {
  const needed = new Set<string>();
  for (const { metadataKey } of tables) {
    needed.add(digestOf(metadataKey));
    for await (const files of snapshotFiles(await readMetadata(backup, metadataKey), backup))
      for (const { key, damage } of files) {
        if (damage) throw damage;
        needed.add(digestOf(key));
      }
  }
  return (key) => needed.has(digestOf(key.replace(/(?<=\.metadata\.json)\.(checksums|original-\w+)$/, '')));
}

/** Deletes the files that other engines had stored outside of a table's directory. */
async function deleteOutside(
  backup: ObjectStore,
  table: BackupTable,
  isNeeded: (key: string) => boolean,
): Promise<void> {
  const prefix = `${folderOf(table)}/`;
  for await (const files of snapshotFiles(await readMetadata(backup, table.metadataKey), backup)) {
    const keys = files.map(({ key }) => key).filter((key) => !key.startsWith(prefix) && !isNeeded(key));
    if (keys.length > 0) await backup.delete(keys);
  }
}
