import { overlaps } from '@signaldb/query-kit/time';
import { signalTableOf } from '@signaldb/tables';
import type { TableColumn } from '../columns/table-columns.ts';
import type { TableFile } from '../files/table-file.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { allRows, type RowBounds } from './bounds/row-bounds.ts';
import { type AnnouncedTable, type Announcement, asAnnounced } from './schemas/announcement.ts';
import { isNumberAttribute, widened, withOverflow, withType } from './schemas/mixed-numbers.ts';
import type { NumbersRequest, OverflowNumbers } from './schemas/overflow-numbers.ts';
import type { UsedColumns } from './schemas/used-columns.ts';
import { columnViews, wantedFiles } from './session.ts';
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

/** Decides which columns SQL shows for tables, and in which types. */
export class TableViews {
  readonly #numbers: OverflowNumbers;

  constructor(numbers: OverflowNumbers) {
    this.#numbers = numbers;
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
    const views = await columnViews(open);
    const lenient = { ...request, skipsDamaged: true };
    return Promise.all(
      views.map(async (view) => ({ ...view, columns: await this.withNumbers(view, lenient, filesOf) })),
    );
  }

  /** Tables with rows, with all numbers of their files and with the announced columns. */
  forRows(views: readonly TableView[], request: RowsRequest): Promise<TableView[]> {
    return Promise.all(
      views.map(async (view) => {
        const announced = announcedIn(request, view.name);
        const columns = await this.withNumbers(view, request, async () => view.files.map(({ file }) => file));
        return { ...view, columns, ...(announced && asAnnounced({ ...view, columns }, announced)) };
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
