// The backups of one directory share their files, so a file is deleted with the last backup that has it.
import { createManifestReader, currentSnapshot, metadataText, parseTableMetadata } from '@signaldb/iceberg';
import { ifPresent, type ObjectStore } from '@signaldb/object-store';
import { type BackupIndex, type BackupTable, earlierKeyOf, readIndexes } from './backup-index.ts';
import { snapshotFiles } from './copy-files.ts';
import { digestOf } from './inventory.ts';

const tablesOf = ({ tenants }: BackupIndex): BackupTable[] => tenants.flatMap(({ tables }) => tables);

const metadataOf = async (backup: ObjectStore, { metadataKey }: BackupTable) =>
  parseTableMetadata(metadataText(await backup.get(metadataKey)));

/** The sizes of a backed-up table's manifests, by their keys. Throws ObjectStoreError. */
export async function manifestsOf(backup: ObjectStore, table: BackupTable): Promise<Map<string, number>> {
  const metadata = await metadataOf(backup, table);
  const snapshot = currentSnapshot(metadata);
  const manifests = snapshot ? await createManifestReader({ store: backup }).list(snapshot, metadata) : [];
  return new Map(manifests.map((one) => [backup.keyOf(one['manifest-path']), one['manifest-length']]));
}

/** Deletes all backups but the newest ones, and returns how many. It can be repeated after an interruption. */
export async function keepNewest(backup: ObjectStore, count: number, signal: AbortSignal): Promise<number> {
  const all = await readIndexes(backup);
  if (all.length <= count) return 0;
  const kept = new Set<string>();
  const isFree = (key: string) => !kept.has(digestOf(key));
  for (const table of all.slice(0, count).flatMap(tablesOf))
    for await (const files of snapshotFiles(await metadataOf(backup, table), backup, async (key) => isFree(key)))
      for (const { key, isOptional } of files) if (!isOptional) kept.add(digestOf(key));

  const isLeft = async (key: string) => isFree(key) && (await ifPresent(backup.stat(key, { signal }))) !== undefined;
  async function deleteFiles(table: BackupTable): Promise<void> {
    for await (const files of snapshotFiles(await metadataOf(backup, table), backup, isLeft)) {
      const keys = files.filter(({ key, dataKey = key }) => isFree(dataKey)).map(({ key }) => key);
      await backup.delete(keys, { signal });
    }
  }
  for (const index of all.slice(count).reverse()) {
    for (const table of tablesOf(index)) {
      await ifPresent(deleteFiles(table));
      await backup.delete([table.metadataKey], { signal });
    }
    await backup.delete([earlierKeyOf(index)], { signal });
  }
  return all.length - count;
}
