import { hasWrongChecksum, parseJson, stringifyJson, type ViewMetadata, withChecksum } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { readString } from '@signaldb/object-store';
import { rootOf } from '@signaldb/operations';
import { DamagedFileError } from '@signaldb/parquet';

/** What a backup of tables contains. It is written last, so a backup without it isn't complete. */
export interface BackupIndex {
  /** The backup has at least all rows that had been accepted at this time, in milliseconds since 1970. */
  readonly takenAtMs: number;
  /** The cluster that the tables belong to. */
  readonly clusterId: string;
  /** The address of the backup's folder when it was written. The files of the tables refer to each other by it. */
  readonly root: string;
  readonly tenants: readonly BackupTenant[];
  /** Whether it waited in vain for the commit of accepted rows. Absent up to version 0.5. */
  readonly lacksRows?: boolean;
}

/** A table or view that can't be copied. */
export interface MissingTable {
  readonly tenant: string;
  readonly name: string;
  readonly reason: string;
}

export interface BackupTenant {
  readonly name: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly tables: readonly BackupTable[];
  readonly views: readonly { readonly name: string; readonly metadata: ViewMetadata }[];
  /** Tables and views that couldn't be copied. */
  readonly missing?: readonly MissingTable[];
}

export interface BackupTable {
  readonly name: string;
  /** The key of its Iceberg metadata file. */
  readonly metadataKey: string;
  /** The key of the list with its files' checksums. Absent up to version 0.5. */
  readonly checksumsKey?: string;
  readonly rows: number;
}

/** The index of the newest backup. */
export const indexKey = 'signaldb-backup.json';
/** The indexes of all backups, named by their times. Version 0.5 left out the newest. */
const earlierPrefix = '!earlier/';
const formatVersion = 1;

/** Reads the index. Undefined if there is none. Throws ObjectStoreError, DamagedFileError, or an Error for a newer format. */
export async function readIndex(store: ObjectStore, key = indexKey): Promise<BackupIndex | undefined> {
  const text = await readString(store, key);
  if (text === undefined) return undefined;
  const { format, ...index } = parseIndex(store.uri(key), text);
  if (format !== formatVersion)
    throw new Error(`${store.uri(key)} has format ${format}, and this SignalDB reads format ${formatVersion}`);
  return index;
}

function parseIndex(uri: string, text: string): BackupIndex & { format: unknown } {
  if (hasWrongChecksum(text)) throw new DamagedFileError(uri, 'it has a wrong checksum');
  try {
    return parseJson(text) as BackupIndex & { format: unknown };
  } catch {
    throw new DamagedFileError(uri, 'it is not valid JSON');
  }
}

export async function writeIndex(store: ObjectStore, index: BackupIndex, key = indexKey): Promise<void> {
  // The metadata of views may contain integers that only bigints can hold.
  await store.put(key, Buffer.from(withChecksum(stringifyJson({ format: formatVersion, ...index }))));
}

/** Where an index is kept after a later backup has replaced it. */
export const earlierKeyOf = ({ takenAtMs }: Pick<BackupIndex, 'takenAtMs'>): string =>
  `${earlierPrefix}${takenAtMs}.json`;

/** The backups in a directory. */
export interface Backups {
  /** The newest first. */
  readonly indexes: readonly BackupIndex[];
  /** The backups whose index can't be read. The time is Infinity if it is unknown. */
  readonly unreadable: readonly { readonly takenAtMs: number; readonly damage: DamagedFileError }[];
}

/** Reads all indexes. A damaged one doesn't hide the others. */
export async function readBackups(store: ObjectStore): Promise<Backups> {
  const keys = new Map([[indexKey, Infinity]]);
  for await (const { key } of store.list(earlierPrefix))
    if (/\/\d[\d.]*\.json$/.test(key)) keys.set(key, Number.parseFloat(key.slice(earlierPrefix.length)));
  const byTime = new Map<number, BackupIndex>();
  const damaged: Backups['unreadable'][number][] = [];
  for (const [key, takenAtMs] of keys) {
    try {
      const index = await readIndex(store, key);
      if (index) byTime.set(index.takenAtMs, index);
    } catch (damage) {
      if (!(damage instanceof DamagedFileError)) throw damage;
      damaged.push({ takenAtMs, damage });
    }
  }
  const indexes = [...byTime.values()].sort((a, b) => b.takenAtMs - a.takenAtMs);
  const isNewestStoredTwice = indexes[0]?.lacksRows !== undefined;
  const hasCopy = (ms: number) => (ms === Infinity ? isNewestStoredTwice : byTime.has(ms));
  return { indexes, unreadable: damaged.filter(({ takenAtMs }) => !hasCopy(takenAtMs)) };
}

/** The time of a backup, as `--as-of` takes it. */
export const timeOf = ({ takenAtMs }: Pick<BackupIndex, 'takenAtMs'>): string => new Date(takenAtMs).toISOString();

/** The newest backup, up to an ISO time if one is given. Throws an Error if there is none, or if its index is damaged. */
export function chooseBackup(
  store: ObjectStore,
  { indexes, unreadable }: Backups,
  asOf: string | undefined,
): BackupIndex {
  let untilMs = Infinity;
  if (asOf !== undefined) untilMs = /^\d{4}-\d\d-\d\d/.test(asOf) ? Date.parse(asOf) : Number.NaN;
  const found = indexes.find(({ takenAtMs }) => Math.floor(takenAtMs) <= untilMs);
  const newer = unreadable.find(
    ({ takenAtMs }) => Math.floor(takenAtMs) <= untilMs && takenAtMs > (found?.takenAtMs ?? 0),
  );
  const times = indexes.map(timeOf).join(', ');
  if (newer) throw new Error(`${newer.damage.message}. Other backups for --as-of: ${times || 'none'}`);
  if (found) return found;
  if (indexes.length === 0) throw new Error(`there is no complete backup of tables in ${rootOf(store)}`);
  throw new Error(`there is no backup as of "${asOf}": choose one of ${times}`);
}

/** The tables of all tenants. */
export const tablesOf = ({ tenants }: BackupIndex): BackupTable[] => tenants.flatMap(({ tables }) => tables);

/** Undefined if the backup lacks the table. */
export const tableIn = ({ tenants }: BackupIndex, tenant: string, name: string): BackupTable | undefined =>
  tenants.find((one) => one.name === tenant)?.tables.find((one) => one.name === name);
