import type { Catalog } from '@signaldb/iceberg';
import { type CatalogOptions, continuePurges } from '@signaldb/iceberg-catalog';
import type { Logger } from '@signaldb/runtime';
import { pause } from '@signaldb/runtime/async';

export interface KeepPurgingOptions {
  readonly catalog: Catalog;
  /** Those of the catalog. */
  readonly options: CatalogOptions;
  readonly logger: Logger;
  /** The pause between two attempts. Default: ten minutes. */
  readonly intervalMs?: number;
}

/**
 * Deletes the files of dropped tables that are still there, because an earlier control plane has ended or the object store
 * has failed. Looks for them now and at regular intervals.
 */
export function keepPurging({ catalog, options, logger, intervalMs = 600_000 }: KeepPurgingOptions): { close(): void } {
  const closed = new AbortController();
  async function keepLooking(): Promise<void> {
    for (; !closed.signal.aborted; await pause(intervalMs, closed.signal))
      await continuePurges(catalog, options).catch((err) =>
        logger.warn({ err }, 'files of dropped tables may be left, trying again later'),
      );
  }
  void keepLooking();
  return { close: () => closed.abort() };
}
