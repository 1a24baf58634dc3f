import { DuckDbError, quoteIdentifier } from '@signaldb/duckdb';
import { GrpcError } from '@signaldb/grpc';
import { Cache } from '@signaldb/runtime/cache';
import type { Sandbox } from '@signaldb/sql-sandbox';
import { rowsOfResult } from '../duckdb/rows.ts';
import { readError } from '../tables/table-reader.ts';
import { type CurrentView, currentListing } from './metadata/current-listing.ts';
import type { ListedTable, TableList } from './metadata/table-list.ts';
import { announcementText } from './schemas/announcement.ts';
import type { StatementReader } from './statement-reader.ts';
import type { StatementTables } from './statement-tables.ts';

export interface TableListingOptions {
  readonly list: TableList;
  readonly statements: StatementReader;
  readonly tables: StatementTables;
}

/** Runs work in the tenant's process. Only views of the catalog need it. */
type WithSandbox = <T>(work: (sandbox: Sandbox) => Promise<T>) => Promise<T>;

const bytesOf = (view: CurrentView | undefined): number =>
  256 + (view ? view.announcement.length + 128 * view.columns.length : 0);

/** Lists tables and views with the columns that their queries have now. */
export class TableListing {
  readonly #options: TableListingOptions;
  readonly #views = new Cache<CurrentView | undefined>({ name: 'sql-views', bytesMax: 16 << 20 });

  constructor(options: TableListingOptions) {
    this.#options = options;
  }

  /** A table or view that can't be read is listed with its columns in the catalog. */
  async of(tenant: string, withSandbox: WithSandbox, signal: AbortSignal, wanted?: string): Promise<ListedTable[]> {
    const { list, tables } = this.#options;
    return currentListing(await list.list(tenant, wanted), {
      ofSignal: (name) => tables.currentColumns(tenant, name, signal).catch(unlessFault),
      ofView: (name, version) => {
        const describe = () => withSandbox((sandbox) => this.#describeView(sandbox, tenant, name, signal));
        return this.#views
          .loadCancellable(JSON.stringify([tenant, name, version]), describe, bytesOf, signal)
          .catch(unlessFault);
      },
    });
  }

  async #describeView(
    sandbox: Sandbox,
    tenant: string,
    name: string,
    signal: AbortSignal,
  ): Promise<CurrentView | undefined> {
    const { statements, tables } = this.#options;
    const statement = await statements.readQuery(sandbox, tenant, `SELECT * FROM ${quoteIdentifier(name)}`);
    const { views, announcement } = await tables.described(tenant, statement, signal);
    const session = await tables.sessionSql(tenant, statement, views);
    const rows = await rowsOfResult(await sandbox.query(session, `DESCRIBE ${statement.sql}`, [], signal));
    const columns = rows.map((row) => ({
      name: String(row('column_name')),
      type: spelledAsInTables(String(row('column_type'))),
    }));
    return { columns, announcement: announcementText(announcement) };
  }
}

/** One unreadable table must not prevent the others from being listed. Its own queries report the error. */
function unlessFault(error: unknown): undefined {
  if (readError(error) instanceof GrpcError || error instanceof DuckDbError) return undefined;
  throw error;
}

/** DuckDB's DESCRIBE spells some types differently than the columns of tables are listed. */
const spelledAsInTables = (type: string): string => type.replaceAll(/DECIMAL\((\d+),(\d+)\)/g, 'DECIMAL($1, $2)');
