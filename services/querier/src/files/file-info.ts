import {
  type ColumnChunk,
  type FileField,
  type FileMetaData,
  fileFields,
  isUpperBoundDoubtful,
  readFileFooter,
} from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import { versionColumns, withVersionId } from '@signaldb/tables';
import { duckTypeOf } from './parquet-type.ts';
import { isMarkColumn } from './row-marks.ts';

/** A top-level column of a file. */
export interface FileColumn {
  readonly name: string;
  readonly fieldId: number | undefined;
  /** DuckDB's name of its type. */
  readonly type: string;
  /** The column certainly contains only nulls. */
  readonly isEmpty: boolean;
  /** The same, but it may have empty lists and structs of nulls. */
  readonly hasNoValues: boolean;
  /** With all nested fields. */
  readonly field: FileField;
  /** The upper bound in the file's statistics may be too low. */
  readonly isDoubtful: boolean;
}

/** Most columns are the same in tens of thousands of files whose footers are kept. */
const sharedColumns = new Cache<FileColumn>({ entriesMax: 4096 });

/** What the footer of a Parquet file says. */
export interface FileInfo {
  readonly rows: number;
  readonly columns: ReadonlyMap<string, FileColumn>;
  /**
   * The smallest and the greatest value of the column `versionColumns.time`, or values beyond them. Undefined if there is
   * none.
   */
  readonly versionTimes?: VersionTimes | undefined;
}

interface VersionTimes {
  readonly min: bigint;
  readonly max: bigint;
}

/** Reads a file's footer. @throws ParquetError */
export async function readFileInfo(path: string): Promise<FileInfo> {
  return infoOf(await readFileFooter(path));
}

/** The same for a footer that was read already. */
export function infoOf(footer: FileMetaData): FileInfo {
  const empty = emptyColumns(footer);
  const doubtful = doubtfulColumns(footer);
  const columns = fileFields(footer.schema)
    .map(withVersionId)
    .flatMap((field) => {
      if (isMarkColumn(field.element)) return [];
      const { name } = field;
      const about = { name, fieldId: field.id, type: duckTypeOf(field), field };
      const column = {
        ...about,
        isEmpty: empty.has(name) && field.children.length === 0,
        hasNoValues: empty.has(name),
        isDoubtful: doubtful.has(name),
      };
      return [[name, sharedColumns.memo(JSON.stringify(column), () => column)] as const];
    });
  return { rows: footer.num_rows, columns: new Map(columns), versionTimes: versionTimesOf(footer) };
}

/**
 * The columns that contain only nulls, according to the statistics of all row groups. In nested columns,
 * an empty list counts as a null, and so does a struct of nulls.
 */
function emptyColumns(footer: FileMetaData): Set<string> {
  const empty = new Map<string, boolean>();
  for (const group of footer.row_groups) {
    for (const chunk of group.columns) {
      const [name] = chunk.meta_data.path_in_schema;
      empty.set(name!, (empty.get(name!) ?? true) && isNullsOnly(chunk));
    }
  }
  return new Set([...empty].filter(([, isEmpty]) => isEmpty).map(([name]) => name));
}

function versionTimesOf({ row_groups: groups }: FileMetaData): VersionTimes | undefined {
  const bounds = groups
    .flatMap(({ columns }) => columns.filter(({ meta_data }) => meta_data.path_in_schema[0] === versionColumns.time))
    .filter((chunk) => !isNullsOnly(chunk))
    .map(({ meta_data: { statistics } }) => ({
      min: longOf(statistics?.min_value) ?? -(2n ** 63n),
      max: longOf(statistics?.max_value) ?? 2n ** 63n - 1n,
    }));
  if (bounds.length === 0) return undefined;
  return bounds.reduce((a, b) => ({ min: a.min < b.min ? a.min : b.min, max: a.max > b.max ? a.max : b.max }));
}

/** A bound in the statistics of a column of 64-bit integers. */
export const longOf = (bytes: Uint8Array | undefined): bigint | undefined =>
  bytes?.length === 8 ? new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(0, true) : undefined;

/** The columns with a chunk whose statistics can't be trusted. */
function doubtfulColumns({ created_by: createdBy, schema, row_groups: groups }: FileMetaData): Set<string> {
  const leaves = schema.filter((element) => !element.num_children);
  const doubtful = groups.flatMap(({ columns }) =>
    columns.filter(({ meta_data }, i) => isUpperBoundDoubtful(createdBy, leaves[i]!, meta_data.statistics)),
  );
  return new Set(doubtful.map(({ meta_data }) => meta_data.path_in_schema[0]!));
}

function isNullsOnly({ meta_data: chunk }: ColumnChunk): boolean {
  return chunk.statistics?.null_count !== undefined && Number(chunk.statistics.null_count) >= Number(chunk.num_values);
}
