import type { Policy } from '@signaldb/query-kit/policy';
import { allTime } from '@signaldb/query-kit/time';
import { signalTableOf } from '@signaldb/tables';
import { retiredColumn, type TableColumn } from '../columns/table-columns.ts';
import { localDeletes } from '../files/local-deletes.ts';
import type { TableFile } from '../files/table-file.ts';
import { filesByTime } from '../tables/lazy-files.ts';
import { allColumns } from '../tables/read-sql.ts';
import type { MarkingQuery, RowMarker } from '../tables/row-marker.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { attributesWithoutColumn, withAbsentAttributes } from './absent-attributes.ts';
import { checkSpellings } from './attribute-spellings.ts';
import { namesIn, readColumnsOf } from './scan/read-columns.ts';
import { withRows } from './scan/table-scan.ts';
import type { WantedFiles } from './scan/wanted-files.ts';
import { type AnnouncedTable, type Announcement, asAnnounced, outgrown } from './schemas/announcement.ts';
import type { KindsRequest, OverflowKinds } from './schemas/overflow-kinds.ts';
import { kindsOfTypes, overflowOnlyColumn, showsOverflow, typeFor, withOverflow } from './schemas/overflow-values.ts';
import type { UsedColumns } from './schemas/used-columns.ts';
import { permittedSql } from './selectors/permitted-rows.ts';
import { safeConditions } from './selectors/safe-conditions.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { type ReadColumns, type Restriction, shownOf, type TableView } from './table-view.ts';

/** What a statement needs of its tables. */
export interface ViewsRequest {
  readonly open: OpenTables;
  readonly used: UsedColumns;
  readonly signal?: AbortSignal | undefined;
}

/** How a query that runs has to see its tables. */
export interface RowsRequest extends ViewsRequest {
  readonly announcement?: Announcement | undefined;
  /** Whether the client knows the types of the result already, so that a column that has to widen fails the query. */
  readonly areTypesKnown?: boolean;
}

/** A statement that runs. */
export type ScanRequest = RowsRequest & MarkingQuery & { readonly statement: CheckedStatement };

/** The types of attributes follow from this many of the newest files, and from those that are read. */
const newestMax = { files: 64, bytes: 256 << 20 };

/** Decides which rows and columns SQL shows for tables, and in which types. */
export class TableViews {
  readonly #kinds: OverflowKinds;
  readonly #marker: RowMarker;
  readonly #policy: Policy | undefined;

  constructor(kinds: OverflowKinds, marker: RowMarker, policy: Policy | undefined) {
    this.#policy = policy;
    this.#kinds = kinds;
    this.#marker = marker;
  }

  /**
   * The tables without rows. They must have been opened for all times.
   * @param wantedOf finds the files that the statement will read. Only large tables need that
   */
  async described(
    request: ViewsRequest,
    wantedOf?: (table: TableSnapshot) => Promise<WantedFiles>,
  ): Promise<TableView[]> {
    const { open } = request;
    const filesOf = async (table: TableSnapshot): Promise<readonly TableFile[]> => {
      const { newest, areAll } = await newestOf(table);
      if (areAll || wantedOf === undefined) return newest;
      return [...new Set([...newest, ...(await wantedOf(table)).files])];
    };
    const lenient = { ...request, skipsDamaged: true };
    return Promise.all(
      [...open.tables.values()].map(async (table) => {
        const { name, uuid } = table;
        const all = await this.columnsOf(table, request);
        return {
          name,
          uuid,
          columns: await this.withOverflowValues({ name, columns: all }, lenient, filesOf),
          files: [],
          times: allTime,
        };
      }),
    );
  }

  /** A table with the wanted rows, all values of their attributes, and the announced columns. */
  async forRows(table: TableSnapshot, wanted: WantedFiles, request: ScanRequest): Promise<TableView> {
    const { keys } = table;
    const { files: open } = request.open;
    const whole = await this.#withoutRows(table, wanted, request);
    const view = { ...whole, restriction: this.#policy && restrictionOf(this.#policy, whole, request.statement) };
    if (keys === undefined) return withRows(open, view, wanted, columnsToRead(view, request));
    // Any file may replace rows of any other, and marks are written into whole copies.
    const files = await open.local(wanted.files);
    const deletes = await localDeletes(open, wanted.files);
    const stored = allColumns(table.columns, files);
    const marks = await this.#marker.mark(open, { files, keys, deletes }, stored, request);
    return { ...view, files, rows: { keys, deletes, marks } };
  }

  /** The stored columns of a table that a statement uses. */
  async usedOf(table: TableSnapshot, request: ScanRequest): Promise<readonly TableColumn[]> {
    if (request.used.areAll) return table.columns;
    return columnsToRead(await this.#withoutRows(table, { files: [], times: allTime }, request), request).stored;
  }

  async #withoutRows(
    table: TableSnapshot,
    { files, times, counted }: WantedFiles,
    request: RowsRequest,
  ): Promise<TableView> {
    const { name, uuid } = table;
    const stored = await this.columnsOf(table, request);
    const columns = await this.withOverflowValues({ name, columns: stored }, request, async () => files);
    const view = { name, uuid, columns, files: [], times, counted };
    const announced = announcedIn(request, name);
    return { ...view, ...(announced && asAnnounced(view, announced)) };
  }

  /**
   * A table's columns, and one for each named attribute that was retired or is only in the newest files' overflow.
   * @throws GrpcError INVALID_ARGUMENT if a name would stand for another attribute
   */
  async columnsOf(table: TableSnapshot, request: RowsRequest): Promise<readonly TableColumn[]> {
    const columns = await this.#withNamedAttributes(table, request);
    checkSpellings(table.name, columns, request.used.spellings ?? []);
    return columns;
  }

  async #withNamedAttributes(table: TableSnapshot, request: RowsRequest): Promise<readonly TableColumn[]> {
    const { open, used, signal } = request;
    // Only files that are newer than the schema have to be examined.
    const columns = allColumns(table.columns, await open.files.local(table.uncommitted));
    const attributes = attributesWithoutColumn(table.name, columns, used.named ?? []).map((name) => ({ name }));
    if (attributes.length === 0) return columns;
    const { newest } = await newestOf(table);
    const overflow = await this.#kinds.of(open.files, newest, { columns, attributes, skipsDamaged: true, signal });
    // The announcement has seen the newest files of all times, and this query may read only older ones.
    const announced = announcedIn(request, table.name)?.columns;
    const added = attributes.flatMap(({ name }) => {
      const type = announced?.find((column) => column.name === name && column.fieldId === undefined)?.type;
      if (type) return { name, type, fieldId: undefined };
      return overflowOnlyColumn(name, overflow) ?? retiredColumn(table.metadata, name) ?? [];
    });
    return [...columns, ...added];
  }

  /** The columns of a table, such that its attributes also show their values in the overflow columns of some files. */
  async withOverflowValues(
    { name, columns }: Pick<TableView, 'name' | 'columns'>,
    request: RowsRequest & Pick<KindsRequest, 'skipsDamaged'>,
    filesOf: (table: TableSnapshot) => Promise<readonly TableFile[]>,
  ): Promise<readonly TableColumn[]> {
    const { open, used, signal, areTypesKnown, skipsDamaged } = request;
    const isWanted = (column: TableColumn): boolean => showsOverflow(column) && used.has(column.name);
    if (signalTableOf(name) === undefined || !columns.some(isWanted)) return columns;
    const table = open.tables.get(name)!;
    const wanted = { columns, attributes: columns.filter(isWanted), skipsDamaged, signal };
    const [files, uncommitted] = await Promise.all([filesOf(table), open.files.local(table.uncommitted)]);
    let overflow = await this.#kinds.of(open.files, files, wanted);
    const announced = new Map(announcedIn(request, name)?.columns.map((column) => [column.name, column.type]));
    // Uncommitted files of several writers may each have another type.
    const storedTypes = (column: TableColumn) => [
      column.type,
      ...uncommitted
        .map(({ info }) => info.columns.get(column.name))
        .map((own) => (own?.hasNoValues ? undefined : own?.type)),
    ];
    const typeOf = (column: TableColumn): string =>
      typeFor(kindsOfTypes([...storedTypes(column), announced.get(column.name)]) | (overflow.get(column.name) ?? 0));
    const mayRound = (column: TableColumn): boolean =>
      typeOf(column).startsWith('DOUBLE') && storedTypes(column).some((type) => type?.startsWith('BIGINT'));
    if (wanted.attributes.some(mayRound))
      overflow = await this.#kinds.of(open.files, files, { ...wanted, opensAll: true });
    return columns.map((column) => {
      if (!isWanted(column)) return column;
      const type = typeOf(column);
      if (areTypesKnown && type !== (announced.get(column.name) ?? type)) throw outgrown(name, column.name, type);
      return withOverflow(column, type, overflow);
    });
  }
}

function restrictionOf(policy: Policy, view: TableView, statement: CheckedStatement): Restriction {
  const safe = safeConditions(statement, shownOf(view));
  const conditionFor = (columns: readonly TableColumn[]): string =>
    [`(${permittedSql(policy, { name: view.name, columns })})`, ...safe].join(' AND ');
  const names = new Set(namesIn(conditionFor(view.columns)));
  return { columns: view.columns.filter(({ name }) => names.has(name)), conditionFor };
}

const announcedIn = ({ announcement }: RowsRequest, table: string): AnnouncedTable | undefined =>
  announcement?.tables.find(({ name }) => name === table);

/** The columns of a table that a statement can use. */
export function columnsToRead(
  view: TableView,
  { statement, used }: Pick<ScanRequest, 'statement' | 'used'>,
): ReadColumns {
  const [complete] = statement.ruleTimeMs === undefined ? [view] : withAbsentAttributes(statement, [view]);
  return readColumnsOf(statement, used, complete!);
}

async function newestOf(table: TableSnapshot): Promise<{ readonly newest: TableFile[]; readonly areAll: boolean }> {
  const newest: TableFile[] = [];
  let bytes = 0;
  for await (const file of filesByTime(table, 'backward')) {
    if (newest.length === newestMax.files || bytes >= newestMax.bytes) return { newest, areAll: false };
    newest.push(file);
    bytes += file.bytes;
  }
  return { newest, areAll: true };
}
