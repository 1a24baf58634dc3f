// An extract is a local Parquet file with the columns and row groups of a committed file that a query uses.
import type { RowRange } from '@signaldb/columns';
import type { ObjectStore } from '@signaldb/object-store';
import {
  type ByteReader,
  type ColumnChunk,
  type FileField,
  fileHeader,
  ParquetError,
  readSelectedFooter,
  writeFooter,
} from '@signaldb/parquet';
import { allTime, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { type FileInfo, infoOf, longOf } from './file-info.ts';
import type { TableFile } from './table-file.ts';

interface ColumnName {
  readonly name: string;
  readonly fieldId: number | undefined;
}

/** The columns of a table that a query reads. */
export interface ColumnChoice {
  /** The same for the same choice. */
  readonly id: string;
  readonly columns: readonly ColumnName[];
  /** The one among them by which row groups are skipped. */
  readonly time?: ColumnName | undefined;
}

interface ExtractGroup extends RowRange {
  readonly ordinal: number;
  readonly bytes: number;
  readonly times: TimeRange;
}

/** Where some columns are in a file. */
export interface ExtractPlan {
  /** The same for the same columns of the same file. */
  readonly id: string;
  /** A file with only the footer of these columns, in all row groups. Decoded, it would take ten times the memory. */
  readonly footer: Uint8Array;
  readonly info: FileInfo;
  readonly originalFooterBytes: number;
  readonly groups: readonly ExtractGroup[];
}

/** `groups` are those that the extract has. */
export interface Extract extends ExtractPlan {
  readonly file: TableFile;
  readonly original: ByteReader;
  /** The rows of the original that are needed. */
  readonly wanted?: readonly RowRange[] | undefined;
}

/** Reads exactly the requested ranges of a committed file. */
export function objectReader(store: ObjectStore, { source, bytes: size }: TableFile): ByteReader {
  if (source.kind !== 'object') throw new Error(`${source.name} isn't committed`);
  const key = store.keyOf(source.uri);
  const version = source.stamp ?? '';
  async function read(start: number, end: number): Promise<Uint8Array> {
    const bytes = await store.get(key, { range: { offset: start, length: end - start }, version });
    if (bytes.length < end - start) throw new ParquetError(`${key} is shorter than its manifest says`);
    return bytes;
  }
  return { size, read };
}

/** The names that columns of the table have in a file. `readSql` finds them by the same rule. */
function namesIn(stored: readonly FileField[], { projection }: TableFile, columns: readonly ColumnName[]): string[] {
  const ids = new Set(columns.map(({ fieldId }) => fieldId));
  const names = new Set(columns.map(({ name }) => name));
  const fields = projection?.withFieldIds(stored) ?? stored;
  return fields.filter(({ id, name }) => (id === undefined ? names.has(name) : ids.has(id))).map(({ name }) => name);
}

function timesOf(chunk: ColumnChunk | undefined): TimeRange {
  const statistics = chunk?.meta_data.statistics;
  return statistics ? { min: longOf(statistics.min_value), max: longOf(statistics.max_value) } : allTime;
}

/** Reads the footer of a committed file. @throws ObjectStoreError, ParquetError */
export async function planExtract(
  original: ByteReader,
  file: TableFile,
  choice: ColumnChoice,
  id: string,
): Promise<ExtractPlan> {
  let timeName: string | undefined;
  const { footer, footerBytes } = await readSelectedFooter(original, (stored) => {
    timeName = choice.time && namesIn(stored, file, [choice.time])[0];
    return new Set(namesIn(stored, file, choice.columns));
  });
  let rows = 0;
  const groups = footer.row_groups.map(({ columns, num_rows }, ordinal): ExtractGroup => {
    rows += num_rows;
    const bytes = columns.reduce((sum, { meta_data }) => sum + meta_data.total_compressed_size, 0);
    const times = timesOf(columns.find(({ meta_data }) => meta_data.path_in_schema[0] === timeName));
    return { ordinal, from: rows - num_rows, to: rows, bytes, times };
  });
  return {
    id,
    footer: Buffer.concat([fileHeader, writeFooter(footer)]),
    info: infoOf(footer),
    originalFooterBytes: footerBytes,
    groups: groups.filter(({ from, to }) => to > from),
  };
}

/** About the size of an extract on disk. */
export const extractBytes = ({ footer, groups }: ExtractPlan): number =>
  groups.reduce((sum, { bytes }) => sum + bytes, footer.length);

/** Position deletes name rows by their numbers, which change if row groups are left out. */
const needsAllGroups = ({ deletes = [] }: TableFile): boolean => deletes.some(({ equalColumns }) => !equalColumns);

/** The extract without the row groups that have none of its wanted rows, or no row of these times. */
export function pruned(extract: Extract, times: TimeRange): Extract {
  const { file, groups, wanted } = extract;
  if (needsAllGroups(file)) return extract;
  const isWanted = (group: RowRange) => wanted?.some(({ from, to }) => from < group.to && to > group.from) ?? true;
  return { ...extract, groups: groups.filter((group) => overlaps(group.times, times) && isWanted(group)) };
}

/** Divides an extract between its row groups, into parts of at most `bytesMax` where that is possible. */
export function divided(extract: Extract, bytesMax: number): Extract[] {
  if (needsAllGroups(extract.file)) return [extract];
  const parts: ExtractGroup[][] = [];
  let bytes = Infinity;
  for (const group of extract.groups) {
    if (bytes + group.bytes > bytesMax) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)!.push(group);
    bytes += group.bytes;
  }
  return parts.map((groups) => ({ ...extract, groups }));
}

/** The wanted rows, by their numbers in the extract. */
export function wantedIn({ groups, wanted }: Extract): RowRange[] | undefined {
  const rowsBefore = (row: number): number =>
    groups.reduce((sum, { from, to }) => sum + Math.max(0, Math.min(row, to) - from), 0);
  return wanted?.map(({ from, to }) => ({ from: rowsBefore(from), to: rowsBefore(to) }));
}
