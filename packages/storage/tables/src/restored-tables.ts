// What backups and restores leave in a catalog, as far as maintenance and `status` have to know it.
import { snapshotById, type TableMetadata } from '@signaldb/iceberg';

/** The table property with which a restore suspends the retention. */
export const retentionHoldProperty = 'signaldb.retention-hold';

/** While it lasts, no age limit applies to a table, and size limits count only what the table has gained. */
export interface RetentionHold {
  /** The size of the restored data files. */
  readonly bytes: number;
  /** Unix time; Infinity if it lasts until the property is removed. */
  readonly untilMs: number;
}

/** The value of the table property. */
export const formatHold = ({ bytes, untilMs }: RetentionHold): string =>
  `${bytes} bytes${Number.isFinite(untilMs) ? ` until ${new Date(untilMs).toISOString()}` : ''}`;

/** Undefined if the table has no hold, or if it has ended. */
export function holdOf(properties: TableMetadata['properties'], nowMs: number): RetentionHold | undefined {
  const [, bytes, until] = /^(\d+) bytes(?: until (\S+))?$/.exec(properties[retentionHoldProperty] ?? '') ?? [];
  const untilMs = until === undefined ? Infinity : Date.parse(until);
  return bytes !== undefined && nowMs < untilMs ? { bytes: Number(bytes), untilMs } : undefined;
}

/** Tells an operator how long a hold lasts, and how to end it. */
export function describeHold(table: string, untilMs: number): string {
  const until = Number.isFinite(untilMs) ? ` until ${new Date(untilMs).toISOString()}` : '';
  return `Retention spares the restored rows${until}. To apply it now: ALTER TABLE ${table} UNSET TBLPROPERTIES ('${retentionHoldProperty}')`;
}

/** The new name of a table or view that a restore replaces: its name with the current time. */
export const nameOfReplaced = (name: string): string =>
  `${name}_replaced_${new Date().toISOString().replace(/\D/g, '').slice(0, 14)}`;

/** The name that a table had before a restore replaced it. Other names are returned unchanged. */
export const nameBeforeReplacement = (name: string): string => name.replace(/(_replaced_\d{14})+$/, '');

/** The tags with which a backup or a verification keeps the files that it reads begin with this. */
export const backupTagPrefix = 'signaldb-backup-';

/** When a tag expires, in Unix milliseconds. Iceberg counts its age from the time of its snapshot. */
export const tagEndMs = (metadata: TableMetadata, ref: TableMetadata['refs'][string]): number =>
  (snapshotById(metadata, ref['snapshot-id'])?.['timestamp-ms'] ?? Infinity) + (ref['max-ref-age-ms'] ?? Infinity);
