/**
 * Iceberg properties of all tables that SignalDB creates. Because commits are frequent, the metadata history is short
 * and manifests are merged early.
 */
export const tableProperties: Readonly<Record<string, string>> = {
  'write.format.default': 'parquet',
  'write.parquet.compression-codec': 'zstd',
  'write.metadata.previous-versions-max': '20',
  'write.metadata.delete-after-commit.enabled': 'true',
  'commit.manifest.min-count-to-merge': '50',
  'commit.manifest.target-size-bytes': '2097152',
};

/** The property that only users' tables have. Writers never create such tables. */
export const userTableProperty = 'signaldb.table-type';

/** The version of SignalDB that created a user's table. Tables of version 0.1.0 lack it. */
export const createdByProperty = 'signaldb.created-by';

/** Whether a table has one row for each primary key: a later row replaces an earlier one. */
export const isKeyedTable = (properties: Readonly<Record<string, string>>): boolean =>
  properties[userTableProperty] === 'primary_key';

/**
 * Set on a signal's table that replaced a dropped one: when the old one was dropped, in milliseconds since 1970. Rows
 * that were accepted before belonged to the dropped table.
 */
export const acceptedAfterProperty = 'signaldb.accepted-after-ms';

/** Is `true` on a signal's table once a query has missed this kind of side file. Maintenance then builds it. */
export const wantedProperty = (sideFile: string): string => `signaldb.wanted.${sideFile}`;

/** Beside `wantedProperty`: the earliest time for which a query has missed it, in Unix milliseconds. */
export const wantedSinceProperty = (sideFile: string): string => `${wantedProperty(sideFile)}.since-ms`;

/** Files with rows of this time or later should have a kind of side file. It may be infinite. */
export function wantedSinceMs(properties: Readonly<Record<string, string>>, sideFile: string): number {
  if (properties[wantedProperty(sideFile)] !== 'true') return Number.POSITIVE_INFINITY;
  return Number(properties[wantedSinceProperty(sideFile)]) || Number.NEGATIVE_INFINITY;
}
