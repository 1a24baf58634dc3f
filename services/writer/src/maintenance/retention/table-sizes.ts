// Divides `writer.retentionBytesMax` among the signals' tables by max-min fairness: all tables get one limit, which only
// the largest reach. So a flood of logs doesn't remove a small table's rows.

import { holdOf, signalTableOf } from '@signaldb/tables';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { allTables } from '../all-tables.ts';
import { storedBytes } from './retention.ts';

/** The greatest limit for each table with which all of them fit into `bytesMax`. */
function fairShare(sizes: readonly number[], bytesMax: number): number {
  const ascending = sizes.toSorted((a, b) => a - b);
  let left = bytesMax;
  let sharing = ascending.length;
  for (const size of ascending) {
    if (sharing === 1 || size * sharing > left) break;
    left -= size;
    sharing--;
  }
  return Math.ceil(left / Math.max(1, sharing));
}

/** The sizes of the signals' tables, also of those that other writers maintain. An unknown size counts as 0. */
export class TableSizes {
  /** The limit for each table. 0 if there is none. */
  share = 0;
  readonly #context: MaintenanceContext;
  readonly #sizes = new Map<string, { readonly tenant: string; readonly bytes: number }>();

  constructor(context: MaintenanceContext) {
    this.#context = context;
  }

  /** Loads all sizes from the catalog. */
  async survey(): Promise<void> {
    const { config, logger, stopping } = this.#context;
    if (!config.retentionBytesMax) return;
    this.#sizes.clear();
    try {
      for await (const table of allTables(this.#context, { isLeftOut: (_, name) => !signalTableOf(name) }))
        this.#note(table);
    } catch (err) {
      if (!stopping.aborted) logger.warn({ err }, 'the sizes of the tables cannot be loaded');
    }
    this.update([]);
  }

  /** Records the current sizes of these tables. */
  update(tables: readonly MaintainedTable[]): void {
    const { retentionBytesMax } = this.#context.config;
    if (!retentionBytesMax) return;
    for (const table of tables) this.#note(table);
    this.share = fairShare(
      [...this.#sizes.values()].map(({ bytes }) => bytes),
      retentionBytesMax,
    );
  }

  /** The settings for the maintenance of one table, whose size limit is its share of the total. */
  configFor(config: MaintenanceContext['config']): MaintenanceContext['config'] {
    return { ...config, retentionBytesMax: this.share };
  }

  isTooLarge({ state }: MaintainedTable): boolean {
    return (this.#sizes.get(state.metadata['table-uuid'])?.bytes ?? 0) > this.share;
  }

  /** The tenants that have a table beyond the limit. */
  get largeTenants(): string[] {
    return [...this.#sizes.values()].filter(({ bytes }) => bytes > this.share).map(({ tenant }) => tenant);
  }

  #note({ tenant, state: { signal, metadata } }: MaintainedTable): void {
    // Restored rows and replaced tables don't count, because they would displace live rows.
    const restoredBytes = holdOf(metadata.properties, this.#context.now())?.bytes ?? 0;
    const bytes = Math.max(0, (storedBytes(metadata) ?? 0) - restoredBytes);
    if (signal) this.#sizes.set(metadata['table-uuid'], { tenant, bytes });
  }
}
