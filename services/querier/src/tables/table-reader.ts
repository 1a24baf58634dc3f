import { GrpcError, Status } from '@signaldb/grpc';
import { CommittedLsnError, isCatalogError, loadTable } from '@signaldb/iceberg';
import { ObjectStoreError } from '@signaldb/object-store';
import type { TablePart } from '@signaldb/protocol';
import { allTime, nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import { retry } from '@signaldb/runtime/async';
import { signalTableOf } from '@signaldb/tables';
import pMap from 'p-map';
import type { TailRequest } from '../barrier/ask-logs.ts';
import type { SharedBarrier } from '../barrier/shared-barrier.ts';
import type { FileAccess, OpenFiles } from '../files/file-access.ts';
import type { TableFile } from '../files/table-file.ts';
import { Outcome } from '../query/outcome.ts';
import type { SnapshotOptions } from './committed-files.ts';
import { readOnce } from './lazy-files.ts';
import { ListedFiles, type ListedFilesOptions } from './listed-files.ts';
import { listedRowsOf, TailMovedError } from './listed-rows.ts';
import { ReadViews } from './read-views.ts';
import { reading, storeError, unreadable } from './restarts.ts';
import { type TableOverview, tableOverview } from './table-overview.ts';
import { type TableSnapshot, takePart, takeSnapshot } from './table-snapshot.ts';

/** The tables that a query reads, and the times of the rows that it needs. */
export interface ReadRequest {
  readonly tenant: string;
  readonly tables: readonly string[];
  readonly times: TimeRange;
  /** Narrower ranges for single tables. */
  readonly timesOf?: ReadonlyMap<string, TimeRange>;
  /**
   * Whether rows of the signals' tables are read in the writers' memory. They are then listed as sources of the kind
   * `batch`, for `readBatches`. Otherwise the writers first cut files of them, and the query waits for that.
   */
  readonly batches?: boolean;
  /** Whether manifests are read only when the query asks for their files. See `lazy-files.ts`. */
  readonly isLazy?: boolean | undefined;
  /** One of the tables is read only in part, without its uncommitted rows. */
  readonly part?: TablePart | undefined;
  /** Requests with the same view may get the rows of the first one's moment. Only without `part` and `timesOf`. */
  readonly view?: string | undefined;
  /** Why the last attempt has failed. This one lists only the committed files of the last hour, which writers have too. */
  readonly storeFailure?: string | undefined;
  /** When it aborts, no further file is fetched. */
  readonly signal?: AbortSignal | undefined;
}

/** Tables as of one moment, and the files that the query uses. Close this when the query has ended. */
export interface OpenTables {
  /** The snapshot of each table, keyed by its name. Tables that don't exist are absent. */
  readonly tables: ReadonlyMap<string, TableSnapshot>;
  readonly files: OpenFiles;
  close(): void;
}

export interface TableReaderOptions extends SnapshotOptions {
  readonly barrier: SharedBarrier;
  readonly access: FileAccess;
  /** How long queries wait for a WAL that moves to another writer. */
  readonly logMoveWaitMsMax: number;
  /** Called for each table that is opened, with `<tenant>/<table>` and its columns. */
  readonly onTable?: ((name: string, columns: TableSnapshot['columns']) => void) | undefined;
  /** Called now and then, when files that queries have used have left their tables. */
  readonly onFilesGone?: ListedFilesOptions['onGone'] | undefined;
}

/** The range of times that `problem` checks. */
const probedMs = 60_000n;
const loadsAtOnce = 16;
const faultsOfOneTable: readonly number[] = [Status.DATA_LOSS, Status.UNIMPLEMENTED];

/**
 * Opens tables for queries. It lists the uncommitted rows first and the snapshot second, so everything that was
 * acknowledged before is in one of them.
 */
export class TableReader {
  readonly #options: TableReaderOptions;
  readonly #listed: ListedFiles;
  readonly #views: ReadViews;
  /** The tenant whose tables were opened last. */
  #lastTenant = 'default';

  constructor(options: TableReaderOptions) {
    this.#options = options;
    this.#views = new ReadViews(options);
    this.#listed = new ListedFiles({
      committedFiles: (tenant, name, times) => this.committedFiles(tenant, name, times),
      onGone: (isGone, ids) => options.onFilesGone?.(isGone, ids),
    });
  }

  /**
   * Why a query of the newest traces would fail or be incomplete now, or undefined if it wouldn't. Damaged tables,
   * tables with unreadable files and rows that were set aside don't count: they affect one tenant, perhaps for days,
   * and the querier has to continue to serve the others.
   */
  async problem(): Promise<string | undefined> {
    const times = { min: (BigInt(Date.now()) - probedMs) * nsPerMs };
    try {
      // A probe that asked for files would have a trickle of spans committed every few seconds.
      const request = { tenant: this.#lastTenant, tables: ['traces'], times, batches: true };
      const open = await this.open(request, new Outcome());
      open.close();
      return open.tables.get('traces')?.reasons[0];
    } catch (error) {
      if (!(error instanceof GrpcError)) return String(error);
      return faultsOfOneTable.includes(error.code) ? undefined : error.details;
    }
  }

  /** @throws GrpcError UNAVAILABLE if the catalog doesn't answer */
  async open(request: ReadRequest, outcome: Outcome): Promise<OpenTables> {
    outcome.restart();
    return this.#openSettled(request, outcome);
  }

  /** Waits while uncommitted rows move between writers. */
  async #openSettled(request: ReadRequest, outcome: Outcome): Promise<OpenTables> {
    this.#lastTenant = request.tenant;
    let untilMs: number | undefined;
    const when = (error: unknown) => {
      untilMs ??= performance.now() + this.#options.logMoveWaitMsMax; // The barrier may have waited as long already.
      return error instanceof TailMovedError && performance.now() <= untilMs;
    };
    const attempt = (count: number) => this.#open({ ...request, areMarksStale: count > 1 }, outcome);
    const open = await retry(attempt, { when, backoff: { firstMs: 25, maxMs: 250 } }).catch((error) =>
      Promise.reject(readError(error)),
    );
    for (const [name, { columns }] of open.tables) this.#options.onTable?.(`${request.tenant}/${name}`, columns);
    return open;
  }

  /**
   * Opens the tables of each request for `work`, and closes them afterwards. If a file or batch is gone by then,
   * everything starts again.
   */
  async use<T>(
    requests: readonly ReadRequest[],
    outcome: Outcome,
    work: (open: readonly OpenTables[]) => Promise<T>,
  ): Promise<T> {
    let attempts = 0;
    return reading(async (storeFailure) => {
      outcome.restart();
      const again = attempts++ > 0 ? { storeFailure } : undefined;
      // If one request fails, the others needn't be closed: they hold nothing until a file is used.
      const openOne = (request: ReadRequest) => this.#openSettled(again ? { ...request, ...again } : request, outcome);
      const open =
        requests.length === 1
          ? [await openOne(requests[0]!)]
          : await pMap(requests, openOne, { concurrency: loadsAtOnce });
      try {
        return await work(open);
      } catch (error) {
        // The view may list what is gone.
        for (const request of requests) if (request.view !== undefined) this.#views.end(request);
        throw error;
      } finally {
        for (const { close } of open) close();
      }
    }).catch((error) => Promise.reject(readError(error)));
  }

  /**
   * Describes tables without opening their files. Tables that don't exist are left out.
   * @throws GrpcError UNAVAILABLE
   */
  async overview(tenant: string, names: readonly string[]): Promise<TableOverview[]> {
    try {
      const tail = await this.#options.barrier.tail({ tenant, tables: names, times: allTime });
      const found = await pMap(
        names,
        async (name) => {
          const metadata = await loadTable(this.#options.catalog, tenant, name);
          if (metadata === undefined && signalTableOf(name) === undefined) return undefined;
          return tableOverview(
            name,
            metadata,
            await listedRowsOf(tail, { tenant, name }, metadata, this.#options.store),
          );
        },
        { concurrency: loadsAtOnce },
      );
      return found.filter((overview) => overview !== undefined);
    } catch (error) {
      throw readError(error);
    }
  }

  /** The files of a table's snapshot that may have rows of these times. No read barrier is passed. */
  async committedFiles(tenant: string, name: string, times: TimeRange): Promise<TableSnapshot['files']> {
    try {
      return (await takeSnapshot(this.#options, { tenant, name, times }, { files: [], gaps: [] }))?.files ?? [];
    } catch (error) {
      throw readError(error);
    }
  }

  /** Returns a table's committed files in a time range, grouped by manifest. */
  async committedManifests(tenant: string, name: string, times: TimeRange): Promise<TableSnapshot['manifests']> {
    const taking = takeSnapshot(this.#options, { tenant, name, times, isLazy: true }, { files: [], gaps: [] });
    return (await taking.catch((error) => Promise.reject(readError(error))))?.manifests ?? [];
  }

  /** Reports the files that have left a table to `onFilesGone` now. */
  purge(tenant: string, name: string): Promise<void> {
    return this.#listed.purge(tenant, name);
  }

  /** Gives users' SQL access to files that are already known. Close it when the query has ended. */
  openFiles(tenant: string, signal?: AbortSignal): Pick<OpenTables, 'files' | 'close'> {
    const files = this.#options.access.open(tenant, 'sandbox', signal);
    return { files, close: () => files.close() };
  }

  #snapshots(request: ReadRequest & TailRequest): Promise<(TableSnapshot | undefined)[]> {
    const { tenant, tables: names, times, timesOf, part, isLazy, storeFailure } = request;
    let tail: ReturnType<SharedBarrier['tail']> | undefined;
    return Promise.all(
      names.map(async (name) => {
        const table = { tenant, name, times: timesOf?.get(name) ?? times, isLazy, storeFailure };
        if (name === part?.table) return takePart(this.#options, table, part);
        tail ??= this.#options.barrier.tail(request);
        return takeSnapshot(this.#options, table, await tail);
      }),
    );
  }

  async #open(request: ReadRequest & TailRequest, outcome: Outcome): Promise<OpenTables> {
    const { tenant, view, areMarksStale, storeFailure } = request;
    if (storeFailure && !this.#options.store.health) throw unreadable(storeFailure); // A directory has no copies.
    const shared =
      view === undefined || areMarksStale || storeFailure ? undefined : await this.#views.snapshots(request);
    const taken = shared ?? (await this.#snapshots(request));
    const tables = new Map<string, TableSnapshot>();
    for (const snapshot of taken) {
      if (snapshot === undefined) continue;
      const noted = (files: readonly TableFile[]) => {
        void this.#listed.note(tenant, snapshot.name, files);
        return files;
      };
      const manifests = snapshot.manifests.map((manifest) =>
        readOnce(manifest, () => manifest.files().then(noted, rejectLateRead)),
      );
      tables.set(snapshot.name, manifests.length > 0 ? { ...snapshot, manifests } : snapshot);
      for (const reason of [...snapshot.reasons, ...snapshot.setAside]) outcome.addReason(reason);
    }
    const { files } = this.openFiles(request.tenant, request.signal);
    const close = (): void => {
      files.close();
      for (const [name, snapshot] of tables) void this.#listed.note(tenant, name, snapshot.files);
    };
    return { tables, files, close };
  }
}

/** If a manifest has vanished while a query ran, the query starts again as it does for a data file. */
const rejectLateRead = (error: unknown): Promise<never> =>
  Promise.reject(error instanceof TailMovedError ? new ObjectStoreError('NOT_FOUND', error.message) : readError(error));

/** Converts errors of the catalog and the object store for callers. */
export function readError(error: unknown): unknown {
  if (isCatalogError(error, 'TableDamagedException') || error instanceof CommittedLsnError)
    return new GrpcError(Status.DATA_LOSS, error.message);
  if (isCatalogError(error)) return unreadable(error.message);
  if (error instanceof TailMovedError) return new GrpcError(Status.UNAVAILABLE, `${error.message}; try again`);
  return storeError(error);
}
