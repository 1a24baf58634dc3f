import { allTime, overlaps } from '@signaldb/query-kit/time';
import { signalTableOf } from '@signaldb/tables';
import type { TableColumn } from '../columns/table-columns.ts';
import { localDeletes } from '../files/local-deletes.ts';
import type { TableFile } from '../files/table-file.ts';
import type { Outcome } from '../query/outcome.ts';
import { allColumns } from '../tables/read-sql.ts';
import type { MarkingQuery, RowMarker } from '../tables/row-marker.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { allRows, type RowBounds } from './bounds/row-bounds.ts';
import { type AnnouncedTable, type Announcement, asAnnounced } from './schemas/announcement.ts';
import { isNumberAttribute, widened, withOverflow, withType } from './schemas/mixed-numbers.ts';
import type { NumbersRequest, OverflowNumbers } from './schemas/overflow-numbers.ts';
import type { UsedColumns } from './schemas/used-columns.ts';
import { wantedFiles } from './session.ts';
import type { TableView } from './table-view.ts';

/** What a statement needs of its tables. */
export interface ViewsRequest {
  readonly open: OpenTables;
  readonly used: UsedColumns;
  readonly signal?: AbortSignal | undefined;
}

/** How a query that runs has to see its tables. */
export interface RowsRequest extends ViewsRequest {
  readonly announcement?: Announcement | undefined;
  /** Whether the client knows the types of the result already, so that none may be widened. */
  readonly areTypesKnown?: boolean;
}

export type BoundsOf = () => Promise<ReadonlyMap<string, RowBounds>>;

/** The types of attributes follow from this many of the newest files, and from those that are read. */
const newestMax = { files: 64, bytes: 256 << 20 };

/** Decides which rows and columns SQL shows for tables, and in which types. */
export class TableViews {
  readonly #numbers: OverflowNumbers;
  readonly #marker: RowMarker;

  constructor(numbers: OverflowNumbers, marker: RowMarker) {
    this.#numbers = numbers;
    this.#marker = marker;
  }

  /**
   * The tables without rows. They must have been opened for all times.
   * @param boundsOf finds the rows that the statement will read. Only large tables need that
   */
  async described(request: ViewsRequest, boundsOf?: BoundsOf): Promise<TableView[]> {
    const { open } = request;
    let bounds: ReturnType<BoundsOf> | undefined;
    const filesOf = async (table: TableSnapshot): Promise<readonly TableFile[]> => {
      const all = table.files;
      const newest = newestOf(all);
      if (newest.length === all.length || boundsOf === undefined) return newest;
      bounds ??= boundsOf();
      const own = (await bounds).get(table.name) ?? allRows;
      const files = all.filter(({ times }) => overlaps(times, own.times));
      return [...new Set([...newest, ...(await wantedFiles(open, { ...table, files }, own)).files])];
    };
    const lenient = { ...request, skipsDamaged: true };
    return Promise.all(
      [...open.tables.values()].map(async ({ name, uuid, columns, uncommitted }) => {
        // Only files that are newer than the schema have to be examined.
        const all = allColumns(columns, await open.files.local(uncommitted));
        return {
          name,
          uuid,
          columns: await this.withNumbers({ name, columns: all }, lenient, filesOf),
          files: [],
          times: allTime,
        };
      }),
    );
  }

  /** The tables with the rows that a statement can use, all their numbers, and the announced columns. Other files aren't fetched. */
  forRows(
    bounds: ReadonlyMap<string, RowBounds>,
    request: RowsRequest & MarkingQuery & { readonly outcome: Outcome },
  ): Promise<TableView[]> {
    const { open, outcome } = request;
    return Promise.all(
      [...open.tables.values()].map(async (table) => {
        const { name, uuid, keys } = table;
        const { files, times, ranges } = await wantedFiles(open, table, bounds.get(name) ?? allRows);
        outcome.addFiles(files);
        const local = (await open.files.local(files)).map((one) => ({ ...one, wanted: ranges?.get(one.file) }));
        const stored = allColumns(table.columns, [...(await open.files.local(table.uncommitted)), ...local]);
        const deletes = await localDeletes(open.files, files);
        const marks = await this.#marker.mark(open.files, { files: local, keys, deletes }, stored, request);
        const columns = await this.withNumbers({ name, columns: stored }, request, async () => files);
        const view = { name, uuid, columns, files: local, times, rows: { keys, deletes, marks } };
        const announced = announcedIn(request, name);
        return { ...view, ...(announced && asAnnounced(view, announced)) };
      }),
    );
  }

  /** The columns of a table, such that its attributes show the integers and the doubles in some files. */
  async withNumbers(
    { name, columns }: Pick<TableView, 'name' | 'columns'>,
    request: RowsRequest & Pick<NumbersRequest, 'skipsDamaged'>,
    filesOf: (table: TableSnapshot) => Promise<readonly TableFile[]>,
  ): Promise<readonly TableColumn[]> {
    const { open, used, signal, areTypesKnown, skipsDamaged } = request;
    const isWanted = (column: TableColumn): boolean => isNumberAttribute(column) && used.has(column.name);
    if (signalTableOf(name) === undefined || !columns.some(isWanted)) return columns;
    const table = open.tables.get(name)!;
    const wanted = { columns, attributes: columns.filter(isWanted), skipsDamaged, signal };
    const overflow = await this.#numbers.of(open.files, await filesOf(table), wanted);
    const found = { overflow, uncommitted: await open.files.local(table.uncommitted) };
    const announced = new Map(announcedIn(request, name)?.columns.map((column) => [column.name, column.type]));
    return columns.map((column) => {
      if (!isWanted(column)) return column;
      const type = announced.get(column.name);
      const typed = type === undefined ? column : withType(column, type);
      const isFixed = (type !== undefined && areTypesKnown) || !isNumberAttribute(typed);
      return withOverflow(isFixed ? typed : widened(typed, found), overflow);
    });
  }
}

const announcedIn = ({ announcement }: RowsRequest, table: string): AnnouncedTable | undefined =>
  announcement?.tables.find(({ name }) => name === table);

function newestOf(files: readonly TableFile[]): TableFile[] {
  const newestFirst = files.toSorted((a, b) => Number((b.times.max ?? 0n) - (a.times.max ?? 0n)));
  let bytes = 0;
  return newestFirst.slice(0, newestMax.files).filter((file) => {
    const hasRoom = bytes < newestMax.bytes;
    bytes += file.bytes;
    return hasRoom;
  });
}
