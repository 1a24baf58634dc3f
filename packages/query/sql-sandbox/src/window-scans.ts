// The querier's side of windowed tables. The process names tables and columns by their positions, and never a file.
import { GrpcError, Status } from '@signaldb/grpc';
import type { WindowedTableParts, WindowRequest } from './process-messages.ts';

/** A view whose files are fetched while the query runs, one window of them after another. */
export interface WindowedTable extends WindowedTableParts {
  /**
   * Yields a query of these columns for each window. Its files have to stay until the generator is resumed or ended.
   * @param signal aborts when the scan ends
   */
  scan(columns: readonly string[], signal: AbortSignal): AsyncGenerator<string, void>;
}

/** What prepares the session of a query: an SQL statement, or a windowed table. The latter are created first. */
export type SessionStep = string | WindowedTable;

interface Scan {
  readonly windows: AsyncGenerator<string, void>;
  readonly abort: AbortController;
}

const scansMax = 256;

const invalidRequest = (): GrpcError =>
  new GrpcError(Status.INTERNAL, 'the tenant’s SQL process sent an invalid request for a window');

/** The open scans of one query. Requests are validated, because SQL may have taken control of the process. */
export class WindowScans {
  readonly #tables: readonly WindowedTable[];
  readonly #scans = new Map<number, Scan>();
  #isFetching = false;

  constructor(tables: readonly WindowedTable[]) {
    this.#tables = tables;
  }

  /** Handles a request. If it asks for a window, `reply` gets its SQL, or undefined after the last one. */
  async handle({ type, scan }: WindowRequest, reply: (sql: string | undefined) => void): Promise<void> {
    if (type === 'scan-end') return this.#end(scan.id);
    if (this.#isFetching) throw invalidRequest();
    this.#isFetching = true;
    const { done, value } = await (this.#scans.get(scan.id) ?? this.#begin(scan)).windows.next();
    this.#isFetching = false;
    reply(done ? undefined : value);
  }

  close(): void {
    for (const id of this.#scans.keys()) this.#end(id);
  }

  #begin({ id, table: position, columns }: WindowRequest['scan']): Scan {
    const table = this.#tables.find((_, i) => i === position);
    const names = table?.columns.filter((_, i) => columns.includes(i)).map(({ name }) => name) ?? [];
    if (table === undefined || names.length === 0) throw invalidRequest();
    if (this.#scans.size === scansMax) {
      const message = `the statement scans large tables in more than ${scansMax} places at once; divide it into several`;
      throw new GrpcError(Status.RESOURCE_EXHAUSTED, message);
    }
    const abort = new AbortController();
    const scan = { windows: table.scan(names, abort.signal), abort };
    this.#scans.set(id, scan);
    return scan;
  }

  #end(id: number): void {
    const scan = this.#scans.get(id);
    this.#scans.delete(id);
    scan?.abort.abort();
    scan?.windows.return().catch(() => {}); // Its rows aren't needed any more.
  }
}
