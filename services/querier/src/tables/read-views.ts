// Queries with the same view may all read the rows of one moment: that of the first of them. So the rules of a group
// share one read barrier, and load each table from the catalog once.
import type { Catalog } from '@signaldb/iceberg';
import { allTime } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { Tail, TailRequest } from '../barrier/ask-logs.ts';
import { isPast, listedMsMax, type SharedBarrier } from '../barrier/shared-barrier.ts';
import type { SnapshotOptions } from './committed-files.ts';
import { type TableSnapshot, takeSnapshot } from './table-snapshot.ts';

interface ViewOptions extends SnapshotOptions {
  readonly barrier: Pick<SharedBarrier, 'tail'>;
}

type Snapshots = Promise<(TableSnapshot | undefined)[]>;

const viewsMax = 64;

/** The tables of the first request. Later requests may have other times. */
class ReadView {
  readonly beganMs = performance.now();
  readonly #options: SnapshotOptions;
  readonly #tail: Promise<Tail>;
  readonly #byTimes = new Map<string, Snapshots>();

  constructor(options: ViewOptions, { tenant, tables, batches, waitedMs }: ViewRequest) {
    const loaded = new Map<string, ReturnType<Catalog['loadTable']>>();
    const loadTable: Catalog['loadTable'] = (namespace, name) =>
      loaded.get(name) ?? loaded.set(name, options.catalog.loadTable(namespace, name)).get(name)!;
    const lastLoaded: Catalog['lastLoaded'] = (namespace, name) => options.catalog.lastLoaded?.(namespace, name);
    this.#options = { ...options, catalog: { loadTable, lastLoaded } };
    this.#tail = options.barrier.tail({ tenant, tables, batches, times: allTime }, waitedMs);
  }

  snapshots({ tenant, tables, times, isLazy }: ViewRequest): Snapshots {
    const key = `${times.min} ${times.max} ${isLazy}`;
    const take = (tail: Tail) =>
      Promise.all(tables.map((name) => takeSnapshot(this.#options, { tenant, name, times, isLazy }, tail)));
    return this.#byTimes.get(key) ?? this.#byTimes.set(key, this.#tail.then(take)).get(key)!;
  }
}

interface ViewRequest extends TailRequest {
  readonly view?: string | undefined;
  readonly waitedMs?: number | undefined;
  readonly isLazy?: boolean | undefined;
}

const keyOf = ({ tenant, view, tables, batches }: ViewRequest): string => `${tenant} ${view} ${batches} ${tables}`;
const isComplete = (table: TableSnapshot | undefined): boolean => !table?.reasons.length && !table?.setAside.length;

/** The views that were begun a moment ago. */
export class ReadViews {
  readonly #options: ViewOptions;
  readonly #views = new Cache<ReadView>({ name: 'rule-views', entriesMax: viewsMax });

  constructor(options: ViewOptions) {
    this.#options = options;
  }

  /** The tables in the request's view, or as of a moment in its wait. Undefined if that fails: the query then lists them itself. */
  async snapshots(request: ViewRequest): Promise<Awaited<Snapshots> | undefined> {
    if (request.view === undefined) return this.#afterWait(request);
    const key = keyOf(request);
    const known = this.#views.get(key);
    const view =
      known && performance.now() - known.beganMs <= listedMsMax ? known : new ReadView(this.#options, request);
    this.#views.set(key, view);
    const tables = await view.snapshots(request).catch(() => undefined);
    if (!tables?.every(isComplete)) this.end(request);
    return tables;
  }

  /**
   * Shares a barrier that began while the query was queued. That barrier needs every writer, and the query may not. So
   * after any failure or gap this returns undefined: the query then passes its own barrier, and reports that one's error.
   */
  async #afterWait(request: ViewRequest): Promise<Awaited<Snapshots> | undefined> {
    if (!request.waitedMs || isPast(request)) return undefined;
    const tables = await new ReadView(this.#options, request).snapshots(request).catch(() => undefined);
    return tables?.every(isComplete) ? tables : undefined;
  }

  /** The next query of the view sees a later moment. */
  end(request: ViewRequest): void {
    this.#views.delete(keyOf(request));
  }
}
