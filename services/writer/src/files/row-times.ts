// How old the rows of a table's data files are, as far as the manifests tell.
import {
  type ColumnRange,
  columnByName,
  currentSchema,
  type DataFile,
  deserializeValue,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { SignalTable, TimeColumn } from '@signaldb/tables';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** A condition that all rows up to a time meet. */
export const until = (column: TimeColumn, ms: number): ColumnRange => ({
  column: column.name,
  max: valueAt(column, ms),
});

/** A condition that all rows since a time meet. */
export const since = (column: TimeColumn, ms: number): ColumnRange => ({
  column: column.name,
  min: valueAt(column, ms),
});

function valueAt({ type, unitsPerMs }: TimeColumn, ms: number): bigint | number {
  return type === 'date' ? Math.floor(ms / dayMs) : BigInt(Math.floor(ms)) * BigInt(unitsPerMs);
}

/**
 * The time before which all rows of a file happened, in milliseconds since 1970: the end of the file's partition, or the
 * greatest value of the column. Undefined if the manifest doesn't tell, or if some rows have no time.
 */
export function endOfRows(file: DataFile, metadata: TableMetadata, column: TimeColumn): number | undefined {
  const ends = [endOfPartition(file, metadata, column), endOfValues(file, column)].filter((end) => end !== undefined);
  return ends.length > 0 ? Math.min(...ends) : undefined;
}

function endOfPartition(file: DataFile, metadata: TableMetadata, column: TimeColumn): number | undefined {
  const spec = metadata['partition-specs'].find((each) => each['spec-id'] === file['spec-id']);
  const ends = (spec?.fields ?? []).flatMap((field, i) => {
    const value = file.partition[i];
    if (field['source-id'] !== column.id || typeof value !== 'number') return [];
    if (field.transform === 'hour') return [(value + 1) * hourMs];
    if (field.transform === 'day') return [(value + 1) * dayMs];
    if (field.transform === 'month') return [Date.UTC(1970, value + 1)];
    return field.transform === 'year' ? [Date.UTC(1971 + value, 0)] : [];
  });
  // Years beyond JavaScript's calendar are NaN.
  return ends.length > 0 && ends.every(Number.isFinite) ? Math.min(...ends) : undefined;
}

function endOfValues(file: DataFile, { id, type, unitsPerMs, spanMs }: TimeColumn): number | undefined {
  const greatest = file['upper-bounds']?.get(id);
  if (!greatest || file['null-value-counts']?.get(id) !== 0) return undefined;
  return Math.floor(Number(deserializeValue(type, greatest)) / unitsPerMs) + (spanMs || 1);
}

/** The id of the column with the exact times of a signal's rows. Retention's own column has only their hours. */
export const exactTimeIdOf = (metadata: TableMetadata, signal: SignalTable | undefined): number | undefined =>
  signal && columnByName(currentSchema(metadata), signal.timeColumn)?.id;

/** Orders files by the greatest value of that column, oldest first. A file without a bound counts as the oldest. */
export function byNewestRow(timeId: number | undefined): (a: DataFile, b: DataFile) => number {
  const newestOf = (file: DataFile): number => {
    const bound = timeId === undefined ? undefined : file['upper-bounds']?.get(timeId);
    return bound?.length === 8 ? Number(deserializeValue('long', bound)) : 0;
  };
  return (a, b) => newestOf(a) - newestOf(b);
}
