import { Cache } from '@signaldb/runtime/cache';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import type { ManifestFile } from './manifest-list.ts';

interface TableReads {
  /** The last sequence number and the number of snapshots at the last check. */
  checked: readonly [sequence: number, snapshots: number];
  /** For each file that was read, the manifest list of the newest snapshot that is known to need it. */
  readonly neededBy: Map<string, string>;
}

const tablesMax = 1024;

/** Finds the manifests and lists that were read and whose snapshots have expired. Each commit adds two such files. */
export class ReadManifests {
  readonly #tables = new Cache<TableReads>({ entriesMax: tablesMax });

  /** Records that a file is read. Without `list`, it is taken to belong to the newest snapshot. */
  add(metadata: TableMetadata, path: string, list = metadata.snapshots.at(-1)?.['manifest-list'] ?? ''): void {
    const fresh = (): TableReads => ({ checked: [0, 0], neededBy: new Map() });
    this.#tables.memo(metadata['table-uuid'], fresh).neededBy.set(path, list);
  }

  /** Call this with each list that is used. For a table's newest one, it returns the files that have expired since. */
  takeExpired(metadata: TableMetadata, list: string, manifests: readonly ManifestFile[]): string[] {
    const { snapshots, 'last-sequence-number': sequence } = metadata;
    const table = snapshots.at(-1)?.['manifest-list'] === list && this.#tables.peek(metadata['table-uuid']);
    if (!table) return [];
    const { neededBy, checked } = table;
    if (sequence < checked[0] || (sequence === checked[0] && snapshots.length === checked[1])) return [];
    table.checked = [sequence, snapshots.length];
    for (const { 'manifest-path': path } of manifests) if (neededBy.has(path)) neededBy.set(path, list);
    const lists = new Set(snapshots.map((snapshot) => snapshot['manifest-list']));
    const expired: string[] = [];
    for (const [path, needed] of neededBy) if (!lists.has(needed) && neededBy.delete(path)) expired.push(path);
    return expired;
  }
}
