import { join } from 'node:path';
import type { LogIo } from '../disk/log-io.ts';
import { readTextAround } from '../disk/read-around.ts';
import type { BrokenPart } from './recover.ts';

/** The first write with an idempotency key. */
export interface KeyEntry {
  /** The kind of the record, which determines how long the key is remembered. */
  readonly kind: number;
  readonly tenant: string;
  readonly key: string;
  readonly fingerprint?: string | undefined;
  readonly lsn: number;
  readonly timeMs: number;
}

/** Limits on the number and age of remembered keys. */
export interface KeyLimits {
  readonly keysMax: number;
  readonly ageMsMax: number;
}

export interface KeyIndexOptions {
  readonly io: LogIo;
  /** The folder for the keys of trimmed segments. */
  readonly dir: string;
  readonly limits: KeyLimits;
  /** Kinds of records whose keys have separate limits, so that they can't displace the keys of other kinds. */
  readonly separate?: (KeyLimits & { readonly kinds: readonly number[] }) | undefined;
}

export type KeyName = Pick<KeyEntry, 'kind' | 'tenant' | 'key'>;

/**
 * Remembers idempotency keys by tenant and forgets the oldest first. Keys outlive their records: before a segment is
 * deleted, its keys are written to a file. The file is deleted when the last of its keys is forgotten.
 */
export interface KeyIndex {
  find(name: KeyName, nowMs: number): KeyEntry | undefined;
  /** Adds a key. A known key keeps its first entry, unless that is too old. */
  add(entry: KeyEntry): void;
  /** Removes the key of a record that wasn't written to the log. */
  forget(entry: KeyEntry): void;
  /** Forgets keys that are too old or exceed the limit. */
  expire(nowMs: number): void;
  /** Writes the keys of the LSNs from `from` to `to` to a file. Resolves when it is on disk. */
  keep(from: number, to: number): Promise<void>;
  /** Deletes files whose keys have all been forgotten. */
  removeForgotten(): Promise<void>;
  /** Reads the files that `keep` has written. Those that are damaged get another name and are returned. */
  load(): Promise<BrokenPart[]>;
  readonly size: number;
}

const fileName = /^(\d{16})-(\d{16})\.json$/;

export function createKeyIndex({ io, dir, limits, separate }: KeyIndexOptions): KeyIndex {
  const common = createKeySet(limits);
  const special = separate && createKeySet(separate);
  const sets = special ? [common, special] : [common];
  const setOf = (kind: number) => (special && separate.kinds.includes(kind) ? special : common);

  return {
    get size() {
      return sets.reduce((sum, set) => sum + set.size, 0);
    },
    find: (name, nowMs) => setOf(name.kind).find(name, nowMs),
    add: (entry) => setOf(entry.kind).add(entry),
    forget: (entry) => setOf(entry.kind).forget(entry),
    expire: (nowMs) => {
      for (const set of sets) set.expire(nowMs);
    },
    keep: async (from, to) => {
      const entries = sets.flatMap((set) => set.between(from, to));
      if (entries.length === 0) return;
      await io.makeFolder(dir);
      const name = `${String(from).padStart(16, '0')}-${String(to).padStart(16, '0')}.json`;
      await io.replaceText(join(dir, name), JSON.stringify(entries.map(toJson)), true);
    },
    removeForgotten: async () => {
      const oldest = Math.min(...sets.map((set) => set.oldestLsn));
      for (const name of await namesOf()) {
        if (Number(fileName.exec(name)![2]) < oldest) await io.remove(join(dir, name));
      }
    },
    load: async () => {
      const damaged: BrokenPart[] = [];
      for (const name of await namesOf()) {
        const path = join(dir, name);
        const text = (await readTextAround(io, path)) ?? '[]';
        const entries = parseEntries(text);
        for (const entry of entries ?? []) setOf(entry.kind).add(entry);
        if (!entries) damaged.push(await setAside(path, text));
      }
      return damaged;
    },
  };

  async function setAside(path: string, text: string): Promise<BrokenPart> {
    const keptIn = `${path}.damaged`;
    await io.replaceText(keptIn, text, true);
    await io.remove(path);
    const reason = 'idempotency keys are unreadable: writes that are repeated may be stored twice';
    return { segment: path, offset: 0, bytes: text.length, keptIn, reason };
  }

  async function namesOf(): Promise<string[]> {
    await io.makeFolder(dir);
    return (await io.list(dir)).filter((name) => fileName.test(name)).sort();
  }
}

/** Files of older versions have only the first four fields, because only user tables had keys. */
type JsonEntry = [tenant: string, key: string, lsn: number, timeMs: number, kind?: number, fingerprint?: string | null];

function toJson({ tenant, key, lsn, timeMs, kind, fingerprint }: KeyEntry): JsonEntry {
  return [tenant, key, lsn, timeMs, kind, fingerprint ?? null];
}

/** Returns undefined if the text is damaged. */
function parseEntries(text: string): KeyEntry[] | undefined {
  try {
    return (JSON.parse(text) as JsonEntry[]).map(fromJson);
  } catch {
    return undefined;
  }
}

function fromJson([tenant, key, lsn, timeMs, kind = -1, fingerprint]: JsonEntry): KeyEntry {
  return { kind, tenant, key, fingerprint: fingerprint ?? undefined, lsn, timeMs };
}

/** A set of keys with the same limits, in the order of their LSNs. */
function createKeySet({ keysMax, ageMsMax }: KeyLimits) {
  // A single map would need a second string for each key.
  const byTenant = new Map<string, Map<string, KeyEntry>>();
  let inOrder: KeyEntry[] = [];
  let first = 0; // Entries before this one are forgotten.
  const entryOf = ({ tenant, key }: KeyName): KeyEntry | undefined => byTenant.get(tenant)?.get(key);

  function remove({ tenant, key }: KeyName): void {
    const own = byTenant.get(tenant);
    if (own?.delete(key) && own.size === 0) byTenant.delete(tenant);
  }

  /** The index of the first entry whose LSN is at least `lsn`. */
  function placeOf(lsn: number): number {
    let [low, high] = [first, inOrder.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (inOrder[middle]!.lsn < lsn) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  function forget(entry: KeyEntry): void {
    if (entryOf(entry)?.lsn !== entry.lsn) return;
    remove(entry);
    inOrder.splice(placeOf(entry.lsn), 1);
  }

  return {
    get size() {
      return inOrder.length - first;
    },
    get oldestLsn() {
      return inOrder[first]?.lsn ?? Number.POSITIVE_INFINITY;
    },
    find: (name: KeyName, nowMs: number): KeyEntry | undefined => {
      const entry = entryOf(name);
      return entry && entry.timeMs >= nowMs - ageMsMax ? entry : undefined;
    },
    add: (entry: KeyEntry): void => {
      const known = entryOf(entry);
      if (known && known.timeMs >= entry.timeMs - ageMsMax) return;
      if (known) forget(known);
      byTenant.set(entry.tenant, (byTenant.get(entry.tenant) ?? new Map()).set(entry.key, entry));
      if (entry.lsn < (inOrder.at(-1)?.lsn ?? 0)) inOrder.splice(placeOf(entry.lsn), 0, entry);
      else inOrder.push(entry);
    },
    forget,
    expire: (nowMs: number): void => {
      for (let entry = inOrder[first]; entry; entry = inOrder[first]) {
        if (inOrder.length - first <= keysMax && entry.timeMs >= nowMs - ageMsMax) break;
        remove(entry);
        first++;
      }
      if (first <= inOrder.length / 2) return;
      inOrder = inOrder.slice(first);
      first = 0;
    },
    between: (from: number, to: number): KeyEntry[] => inOrder.slice(placeOf(from), placeOf(to + 1)),
  };
}
