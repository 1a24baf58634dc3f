import { type ObjectStore, readString } from '@signaldb/object-store';

/**
 * An object in the store that says to which cluster the store belongs, and which tables it has. It distinguishes a lost
 * control plane from a new one, and provides the names of the tables while there is no control plane, or if its state has
 * to be rebuilt.
 */
export interface StoreRecord {
  readonly clusterId: string;
  /** Rises each time the record is written. A control plane that knows a lower generation is an old copy. */
  readonly generation: number;
  /** The version of SignalDB that wrote the record. */
  readonly writtenBy: string;
  /** Milliseconds since 1970. */
  readonly writtenAtMs: number;
  readonly namespaces: readonly RecordedNamespace[];
}

export interface RecordedNamespace {
  readonly name: string;
  readonly properties: readonly (readonly [name: string, value: string])[];
  /** The folder of the metadata files, by the table's name. The files themselves change with every commit. */
  readonly tables: readonly (readonly [name: string, metadataFolder: string])[];
}

/** No namespace's folder can have this name. */
export const storeRecordKey = '!signaldb/cluster.json';

const formatVersion = 1;
const damagedAdvice = 'Delete this object: the control plane writes it again';

/**
 * @returns undefined if there is none.
 * @throws ObjectStoreError; Error if the record is damaged or has a newer format
 */
export async function readStoreRecord(store: ObjectStore): Promise<StoreRecord | undefined> {
  const text = await readString(store, storeRecordKey);
  return text === undefined ? undefined : parseStoreRecord(text, store.uri(storeRecordKey));
}

function parseStoreRecord(text: string, uri: string): StoreRecord {
  let json: Partial<StoreRecord> & { readonly format?: unknown };
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new Error(`${uri} is damaged: ${(cause as Error).message}. ${damagedAdvice}`, { cause });
  }
  if (json.format !== formatVersion)
    throw new Error(`${uri} has format ${json.format}; this SignalDB reads format ${formatVersion}`);
  if (typeof json.clusterId !== 'string' || typeof json.generation !== 'number' || !Array.isArray(json.namespaces))
    throw new Error(`${uri} is damaged: it has no cluster id, generation or namespaces. ${damagedAdvice}`);
  return json as StoreRecord;
}

export function serializeStoreRecord(record: StoreRecord): Uint8Array {
  return Buffer.from(`${JSON.stringify({ format: formatVersion, ...record }, undefined, 1)}\n`);
}

/** The folder of a file's key or URI. */
export const folderOfFile = (path: string): string => path.slice(0, path.lastIndexOf('/'));
