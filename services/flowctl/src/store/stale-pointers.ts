import { folderOfFile, metadataText, parseTableMetadata } from '@signaldb/iceberg';
import { ifPresent, type ObjectStore, ObjectStoreError } from '@signaldb/object-store';
import { StartupError } from '@signaldb/runtime';
import type { DurableMachine } from '../state/machine.ts';
import { isIn, pointersOf, type TablePointer } from './pointers.ts';
import type { StoreOptions } from './store-options.ts';

type Options = StoreOptions<DurableMachine>;

const tablesAtOnce = 16;

/**
 * Finds tables with a metadata file that is newer than the one in the state. This means that the state was restored
 * from an old backup. Needs one or two requests for each table, however large the store is.
 * @throws StartupError, ObjectStoreError
 */
export async function refuseStalePointers(options: Options): Promise<void> {
  // The state was just rebuilt from the store.
  if (options.machine.lastWrittenAtMs === 0) return;
  const left = pointersOf(options.machine.state.namespaces).values();
  const stale: TablePointer[] = [];
  const worker = async () => {
    for (const pointer of left) if (await isStale(pointer, options)) stale.push(pointer);
  };
  await Promise.all(Array.from({ length: tablesAtOnce }, worker));
  const [first] = stale;
  if (!first) return;
  throw new StartupError(
    'STORE_MISMATCH',
    `The control plane's state is older than the object store, as after restoring an old backup: ${stale.length} tables have newer commits, such as ${first.namespace}.${first.table}. Restore a newer backup, or bring the state up to date from the object store with: ${options.restoreCommand}`,
  );
}

async function isStale({ namespace, table, location }: TablePointer, options: Options): Promise<boolean> {
  const { store, logger } = options;
  const version = versionOf(location);
  if (version === undefined || !isIn(store, location)) return false;
  const key = store.keyOf(location);
  const folder = folderOfFile(key);
  if (await hasCommitted(`${folder}/${String(version + 1).padStart(5, '0')}-`, version, options)) return true;
  if (await ifPresent(store.stat(key))) return false;
  // Old metadata files are deleted after a while, so the next one may be gone too.
  if (await hasCommitted(`${folder}/`, version, options)) return true;
  logger.error(
    { namespace, table, location },
    'a table is damaged: its metadata file is missing from the object store',
  );
  return false;
}

/** Whether a metadata file with this prefix is newer than the state. An interrupted commit leaves an announced one behind. */
async function hasCommitted(prefix: string, version: number, options: Options): Promise<boolean> {
  const { store, machine } = options;
  for await (const { key } of store.list(prefix)) {
    if ((versionOf(key) ?? 0) <= version || machine.announcedFiles.has(key.slice(key.lastIndexOf('/') + 1))) continue;
    if ((await committedAtMs(store, key)) > machine.lastWrittenAtMs) return true;
  }
  return false;
}

/** Uses the clock of the control plane that wrote the file, because the object's own time changes when it is copied. */
async function committedAtMs(store: ObjectStore, key: string): Promise<number> {
  try {
    return parseTableMetadata(metadataText(await store.get(key)))['last-updated-ms'];
  } catch (error) {
    if (error instanceof ObjectStoreError && error.code !== 'NOT_FOUND') throw error;
    return 0; // The file is unreadable, or was deleted in the meantime.
  }
}

function versionOf(path: string): number | undefined {
  const digits = /\/(\d+)-[^/]*\.metadata\.json$/.exec(path)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
