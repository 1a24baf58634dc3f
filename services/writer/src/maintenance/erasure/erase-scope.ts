// Narrows an erasure in a table of signals. Queries count the rows first, period by period, and say when they occur.
// Then only the files of these times have to be checked.
import {
  currentSchema,
  deserializeValue,
  isOwnDataFile,
  type PlannedFile,
  planFiles,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { signalTableOf } from '@signaldb/tables';

/** A table as it was before its rows were counted. */
export interface EraseSurvey {
  readonly uuid: string;
  readonly sequenceNumber: number;
  readonly timeColumn: { readonly id: number; readonly name: string };
  /** Ascending Unix times in nanoseconds. One query can scan the period between two of them. */
  readonly borders: readonly bigint[];
}

/** A survey, with the times at which queries have found the rows. Both ends are included. */
export interface EraseScope extends EraseSurvey {
  readonly found: readonly { readonly min: bigint; readonly max: bigint }[];
}

/** A period takes a small part of a query's time limit. */
const periodMax = { files: 500, rows: 20_000_000 };

/** Undefined if the file's times are unknown, or if some rows may have none. */
function timesOf({ file }: PlannedFile, id: number): EraseScope['found'][number] | undefined {
  const [lower, upper] = [file['lower-bounds']?.get(id), file['upper-bounds']?.get(id)];
  if (!lower || !upper || file['null-value-counts']?.get(id)) return undefined;
  const timeOf = (bound: Uint8Array) => BigInt(deserializeValue('long', bound) as bigint | number);
  return { min: timeOf(lower), max: timeOf(upper) };
}

/** Undefined for a table without a signal's times. Throws ObjectStoreError. */
export async function surveyForErasure(
  { name, metadata, store }: { readonly name: string; readonly metadata: TableMetadata; readonly store: ObjectStore },
  limits = periodMax,
): Promise<EraseSurvey | undefined> {
  const timeColumn = currentSchema(metadata).fields.find((field) => field.name === signalTableOf(name)?.timeColumn);
  if (timeColumn?.type !== 'long') return undefined;
  const { files } = await planFiles({ metadata, store, metricsOf: [timeColumn.id] });
  const starts = files.map((planned) => ({
    min: timesOf(planned, timeColumn.id)?.min ?? 0n,
    rows: planned.file['record-count'],
  }));
  const borders = new Set<bigint>();
  let period = { files: 0, rows: 0 };
  for (const { min, rows } of starts.sort((a, b) => Number(a.min - b.min))) {
    if (period.files >= limits.files || period.rows >= limits.rows) {
      borders.add(min);
      period = { files: 0, rows: 0 };
    }
    period.files++;
    period.rows += rows;
  }
  return {
    uuid: metadata['table-uuid'],
    sequenceNumber: metadata['last-sequence-number'],
    timeColumn,
    borders: [...borders],
  };
}

/** False if the queries have seen all rows of the file, and found none. */
export function isInScope(planned: PlannedFile, metadata: TableMetadata, scope: EraseScope | undefined): boolean {
  if (scope?.uuid !== metadata['table-uuid'] || planned.fileSequenceNumber > scope.sequenceNumber) return true;
  if (planned.deletes.length > 0 || !isOwnDataFile(planned.file)) return true;
  const times = timesOf(planned, scope.timeColumn.id);
  return !times || scope.found.some(({ min, max }) => min <= times.max && max >= times.min);
}
