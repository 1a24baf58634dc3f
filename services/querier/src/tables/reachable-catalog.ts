import { type Catalog, isCatalogError } from '@signaldb/iceberg';
import type { StoredCatalog } from '@signaldb/iceberg-catalog';
import type { Logger } from '@signaldb/runtime';
import { orAfter } from '@signaldb/runtime/async';

export interface ReachableCatalogOptions {
  /** The catalog of the control plane. */
  readonly catalog: Catalog;
  /** The same tables as the object store has them. */
  readonly stored: StoredCatalog;
  readonly logger: Logger;
  /** Milliseconds of a steady clock. */
  readonly now?: () => number;
  /**
   * If the catalog takes longer than this, the object store is read. On a busy machine, a control plane that works can
   * take a second, and the store doesn't list a table yet that was just created.
   */
  readonly answerMsMax?: number;
}

/** The same if the catalog didn't answer the last time. */
const answerMsMaxAgain = 1000;
/** How long the object store is read before the catalog is asked again. */
const awayMs = 5000;
/**
 * A catalog that fails sooner than this is asked each time. That costs little, and it may work again the next moment: then it knows
 * tables that the store doesn't list yet.
 */
const promptMsMax = 250;

const late = Symbol('late');

/**
 * A catalog for queries, which also works while the control plane can't be reached: tables and views are then read from
 * the object store. All other calls need the control plane.
 */
export function createReachableCatalog(options: ReachableCatalogOptions): Catalog {
  const { catalog, stored, logger, now = () => performance.now(), answerMsMax = 4000 } = options;
  let awayUntilMs: number | undefined;

  async function read<T>(
    call: (from: Pick<Catalog, 'loadTable' | 'listTables' | 'loadView' | 'listViews'>) => Promise<T>,
  ): Promise<T> {
    const ask = () => call(catalog);
    const find = () => call(stored);
    if (awayUntilMs !== undefined && now() < awayUntilMs) return find().catch(orAsk(ask));
    const beginMs = now();
    const answer = ask();
    let isPrompt = false;
    const waitMs = awayUntilMs === undefined ? answerMsMax : Math.min(answerMsMax, answerMsMaxAgain);
    try {
      const first = await orAfter(answer, waitMs, late);
      if (first !== late) {
        reached();
        return first;
      }
      // It is only slow. Once it answers, it is asked again.
      answer.then(reached, () => {});
    } catch (error) {
      if (!isCatalogError(error, 'ServiceUnavailableException')) {
        reached();
        throw error;
      }
      isPrompt = now() - beginMs < promptMsMax;
    }
    if (awayUntilMs === undefined)
      logger.warn(
        'the control plane can’t be reached; queries read the newest metadata of tables from the object store',
      );
    awayUntilMs = now() + (isPrompt ? 0 : awayMs);
    return find().catch(orAsk(() => answer));
  }

  /** Asks the catalog after all if the object store can't be read, or if its files don't tell what was committed last. */
  const orAsk =
    <T>(ask: () => Promise<T>) =>
    (error: unknown): Promise<T> => {
      if (isCatalogError(error, 'ServiceUnavailableException')) return ask();
      throw error;
    };

  function reached(): void {
    if (awayUntilMs !== undefined) logger.info('the control plane answers again');
    awayUntilMs = undefined;
  }

  return {
    ...catalog,
    loadTable: (tenant, name) => read((from) => from.loadTable(tenant, name)),
    // After an outage, the next load has to notice its end.
    lastLoaded: (tenant, name) => (awayUntilMs === undefined ? catalog.lastLoaded?.(tenant, name) : undefined),
    listTables: (tenant) => read((from) => from.listTables(tenant)),
    loadView: (tenant, name) => read((from) => from.loadView(tenant, name)),
    listViews: (tenant) => read((from) => from.listViews(tenant)),
  };
}
