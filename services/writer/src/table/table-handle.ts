import type { Mark } from '@signaldb/iceberg';
import { Turns } from '@signaldb/runtime/async';
import { Patience } from '../pacing/patience.ts';
import type { WriterContext } from '../writer-context.ts';
import { tableKey } from './table-key.ts';
import { TableState } from './table-state.ts';

/** A table in the catalog, as all steps of writing it share it. It knows nothing of rows. */
export class TableHandle {
  readonly tenant: string;
  /** Only for user tables: distinguishes the table from earlier and later ones with the same name. */
  readonly uuid: string | undefined;
  readonly state: TableState;
  /** Held during calls to the catalog. */
  readonly catalogTurn = new Turns();
  readonly patience: { readonly open: Patience; readonly cut: Patience; readonly commit: Patience };

  constructor(context: WriterContext, tenant: string, name: string, uuid?: string) {
    this.tenant = tenant;
    this.uuid = uuid;
    this.state = new TableState(context, tenant, name, uuid);
    const { successes } = context;
    this.patience = {
      open: new Patience(successes, 'open'),
      cut: new Patience(successes, 'cut'),
      commit: new Patience(successes, 'commit'),
    };
  }

  /** The current name of the table. */
  get name(): string {
    return this.state.name;
  }

  get key(): string {
    return tableKey(this.tenant, this.name, this.uuid);
  }

  /** The mark of a WAL that this writer last read from the table. */
  knownMarkOf(logId: string): Mark | undefined {
    try {
      return this.state.isOpen ? this.state.markOf(logId) : undefined;
    } catch {
      return undefined; // the mark is damaged
    }
  }

  get acceptedAfterMs(): number {
    return this.state.isOpen ? this.state.acceptedAfterMs : 0;
  }
}
