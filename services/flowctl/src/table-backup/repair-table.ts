// Puts a table's damaged files back from backups. Files never change, so the table keeps all its rows, also newer ones.
import { noteDamagedFiles, serializeTableMetadata } from '@signaldb/iceberg';
import { isNotFound } from '@signaldb/object-store';
import { DamagedFileError } from '@signaldb/parquet';
import { type BackupIndex, type BackupTable, tableIn, tablesOf } from './backup-index.ts';
import { folderOf, originalKeyOf, readChecksums, readMetadata } from './backup-layout.ts';
import { type Findings, findDamage } from './find-damage.ts';
import { digestOf } from './inventory.ts';
import { type PinnedTable, pinSnapshots } from './pinned-tables.ts';
import { Progress } from './progress.ts';
import type { RestoreStores } from './restore-table.ts';
import { checkFile, inParallel, isSound, type SnapshotFile } from './snapshot-files.ts';

/**
 * Verifies and repairs a table, and returns the damage that is left. Throws ObjectStoreError, CatalogError.
 * @param indexes the backups, the newest first
 * @param formerTenant the table's tenant in them
 */
export async function repairTable(
  stores: RestoreStores,
  { tenant, name }: Omit<PinnedTable, 'metadata'>,
  indexes: readonly BackupIndex[],
  formerTenant = tenant,
): Promise<DamagedFileError[]> {
  const { catalog, store, backup, signal, print } = stores;
  const { metadata, 'metadata-location': location } = await catalog.loadTable(tenant, name);
  // The catalog may still have in memory what the store has lost.
  await readMetadata(store, store.keyOf(location!)).catch((error) => {
    if (!(isNotFound(error) || error instanceof DamagedFileError)) throw error;
    return store.put(store.keyOf(location!), Buffer.from(serializeTableMetadata(metadata)));
  });
  await using _pin = await pinSnapshots(stores, [{ tenant, name, metadata }]);
  const folder = store.keyOf(metadata.location);
  // A renamed table keeps its directory, and a restored one its name.
  const sources = indexes.flatMap(
    (index) => tablesOf(index).find((one) => folderOf(one) === folder) ?? tableIn(index, formerTenant, name) ?? [],
  );
  function keyIn(source: BackupTable, { key, sharedKey, isRewritten }: SnapshotFile): string {
    if (isRewritten) return originalKeyOf(source.metadataKey, store.uri(key));
    const copy = source.checksumsKey ? sharedKey : key; // Version 0.5 kept all names.
    return key.startsWith(`${folder}/`) ? folderOf(source) + copy.slice(folder.length) : copy;
  }
  const [newest] = sources;
  const recorded = await readChecksums(backup, newest, print);
  // Side files may be built again with other bytes.
  const expectedOf = (file: SnapshotFile) =>
    newest && !file.isOptional ? recorded.get(digestOf(keyIn(newest, file))) : undefined;

  const repaired = new Set<string>();
  const isLeft = ({ file }: Findings['damaged'][number]) => !repaired.has(file.key);
  async function putBack(source: BackupTable, damaged: Findings['damaged']): Promise<void> {
    const checksums = source === newest ? recorded : await readChecksums(backup, source, print);
    await inParallel(damaged, async ({ file: { damage: _, ...file }, damage }) => {
      const key = keyIn(source, file);
      const expected = expectedOf(file) ?? checksums.get(digestOf(key));
      if (file.isRewritten && expected === undefined) return;
      const use = (path: string) => store.put(file.key, { path }, { signal });
      if (!isSound(await checkFile(backup, { ...file, key }, { expected, signal, use }))) return;
      repaired.add(file.key);
      print(`${tenant}.${name}: repaired ${damage.uri} (${damage.reason})`);
    });
  }
  for (;;) {
    const progress = new Progress(`${tenant}.${name}`, metadata, print);
    const { damaged } = await findDamage(metadata, { store, expectedOf, progress, signal });
    const again = damaged.find((one) => !isLeft(one));
    if (again) throw again.damage;
    for (const source of sources) if (damaged.some(isLeft)) await putBack(source, damaged.filter(isLeft));
    // A repaired manifest names files that weren't read yet.
    if (damaged.some((one) => !one.file.entry && !isLeft(one))) continue;
    const left = damaged.filter(isLeft).map(({ damage }) => damage);
    await noteDamagedFiles(
      catalog,
      { tenant, name },
      left.map(({ uri }) => uri),
      { areAll: true },
    );
    return left;
  }
}
