import { currentSnapshot } from '@signaldb/iceberg';
import type { TableSet } from '../../table/table-set.ts';
import type { TableWriter } from '../../table/table-writer.ts';

/** Fewer rows are scanned quickly enough without the order and the side files that maintenance gives them. */
const burstRowsMin = 250_000;

/** Notices when a table has received many rows and then no more. Whoever has imported them will query them next. */
export class Bursts {
  readonly #tables: TableSet;
  readonly #knownRows = new WeakMap<TableWriter, number>();

  constructor(tables: TableSet) {
    this.#tables = tables;
  }

  /** Whether a burst has ended since `forget` was called. Call it every second: a table's rows count from the first call. */
  check(): boolean {
    const unknown = this.#open.filter((table) => !this.#knownRows.has(table));
    for (const table of unknown) this.#knownRows.set(table, rowsOf(table));
    return this.ended().size > 0;
  }

  /** The tables whose burst has ended. */
  ended(): ReadonlySet<TableWriter> {
    const addedRows = (table: TableWriter) => rowsOf(table) - (this.#knownRows.get(table) ?? Infinity);
    return new Set(this.#open.filter((table) => table.isIdle && addedRows(table) >= burstRowsMin));
  }

  /** Call this when a round of maintenance begins. */
  forget(): void {
    for (const table of this.#open) this.#knownRows.set(table, rowsOf(table));
  }

  get #open(): TableWriter[] {
    return [...this.#tables.all()].filter(({ state }) => state.isOpen && state.signal);
  }
}

const rowsOf = ({ state }: TableWriter): number =>
  Number(currentSnapshot(state.metadata)?.summary['total-records'] ?? 0);
