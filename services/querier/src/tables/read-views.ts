// Queries with the same view may all read the rows of one moment: that of the first of them. So the rules of a group
// share one read barrier, and load each table from the catalog once.
import type { Catalog } from '@signaldb/iceberg';
import { allTime } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { Tail, TailRequest } from '../barrier/ask-logs.ts';
import type { SharedBarrier } from '../barrier/shared-barrier.ts';
import type { SnapshotOptions } from './committed-files.ts';
import { type TableSnapshot, takeSnapshot } from './table-snapshot.ts';

interface ViewOptions extends SnapshotOptions {
  readonly barrier: Pick<SharedBarrier, 'tail'>;
}

type Snapshots = Promise<(TableSnapshot | undefined)[]>;

const viewsMax = 64;
/** A view serves queries for this long after its barrier has ended. Writers keep what they have listed for longer. */
const listedMsMax = 2000;

/** The tables of the first request. Later requests may have other times. */
class ReadView {
  #untilMs = Number.POSITIVE_INFINITY;
  readonly #options: SnapshotOptions;
  readonly #tail: Promise<Tail>;
  readonly #byTimes = new Map<string, Snapshots>();

  constructor(options: ViewOptions, { tenant, tables, batches }: ViewRequest) {
    const loaded = new Map<string, ReturnType<Catalog['loadTable']>>();
    const loadTable: Catalog['loadTable'] = (namespace, name) =>
      loaded.get(name) ?? loaded.set(name, options.catalog.loadTable(namespace, name)).get(name)!;
    const lastLoaded: Catalog['lastLoaded'] = (namespace, name) => options.catalog.lastLoaded?.(namespace, name);
    this.#options = { ...options, catalog: { loadTable, lastLoaded } };
    this.#tail = options.barrier.tail({ tenant, tables, batches, times: allTime }).finally(() => {
      this.#untilMs = performance.now() + listedMsMax;
    });
  }

  get isUsable(): boolean {
    return performance.now() <= this.#untilMs;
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

  /** The tables in the request's view. Undefined if that fails: the query then lists them itself. */
  async snapshots(request: ViewRequest): Promise<Awaited<Snapshots> | undefined> {
    const key = keyOf(request);
    const known = this.#views.get(key);
    const view = known?.isUsable ? known : new ReadView(this.#options, request);
    this.#views.set(key, view);
    const tables = await view.snapshots(request).catch(() => undefined);
    if (!tables?.every(isComplete)) this.end(request);
    return tables;
  }

  /** The next query of the view sees a later moment. */
  end(request: ViewRequest): void {
    this.#views.delete(keyOf(request));
  }
}
