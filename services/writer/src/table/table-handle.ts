import type { CommittedLsn } from '@signaldb/iceberg';
import { Semaphore } from '@signaldb/runtime/async';
import { RetryBudget } from '../pacing/retry-budget.ts';
import type { LogTable } from '../rows/log-table.ts';
import type { WriterContext } from '../writer-context.ts';
import { tableKey } from './table-key.ts';
import { TableState } from './table-state.ts';

/** A table in the catalog, as all steps of writing it share it. */
export class TableHandle {
  readonly tenant: string;
  /** Only for user tables: distinguishes the table from earlier and later ones with the same name. */
  readonly uuid: string | undefined;
  readonly state: TableState;
  /** Its part of each WAL that has an open stream and has sent rows for it. The array is replaced, never changed. */
  parts: readonly LogTable[] = [];
  /** Held during calls to the catalog. */
  readonly catalogLock = new Semaphore();
  readonly retries: { readonly open: RetryBudget; readonly cut: RetryBudget; readonly commit: RetryBudget };

  constructor(context: WriterContext, tenant: string, name: string, uuid?: string) {
    this.tenant = tenant;
    this.uuid = uuid;
    this.state = new TableState(context, tenant, name, uuid);
    const { successes } = context;
    this.retries = {
      open: new RetryBudget(successes, 'open'),
      cut: new RetryBudget(successes, 'cut'),
      commit: new RetryBudget(successes, 'commit'),
    };
  }

  /** The current name of the table. */
  get name(): string {
    return this.state.name;
  }

  get key(): string {
    return tableKey(this.tenant, this.name, this.uuid);
  }

  /** The committed LSN of a WAL that this writer last read from the catalog. */
  knownCommittedLsnOf(logId: string): CommittedLsn | undefined {
    try {
      return this.state.isConfirmed ? this.state.committedLsnOf(logId) : undefined;
    } catch {
      return undefined; // the committed LSN is damaged
    }
  }

  get acceptedAfterMs(): number {
    return this.state.isOpen ? this.state.acceptedAfterMs : 0;
  }
}
