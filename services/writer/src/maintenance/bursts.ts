import { currentSnapshot } from '@signaldb/iceberg';
import type { TableSet } from '../table/table-set.ts';
import type { TableWriter } from '../table/table-writer.ts';

/** Fewer rows are scanned quickly enough without the order and the side files that maintenance gives them. */
const burstRowsMin = 250_000;

/** Notices when a table has received many rows and then no more. Whoever has imported them will query them next. */
export class Bursts {
  readonly #tables: TableSet;
  readonly #knownRows = new WeakMap<TableWriter, number>();

  constructor(tables: TableSet) {
    this.#tables = tables;
  }

  /** Whether a burst has ended since `forget` was called. */
  get hasEnded(): boolean {
    const isAfterBurst = (table: TableWriter) => rowsOf(table) - (this.#knownRows.get(table) ?? 0) >= burstRowsMin;
    return [...this.#tables.all()].some((table) => table.isIdle && isAfterBurst(table));
  }

  /** Call this when a round of maintenance begins. */
  forget(): void {
    for (const table of this.#tables.all()) this.#knownRows.set(table, rowsOf(table));
  }
}

const rowsOf = ({ state }: TableWriter): number =>
  state.isOpen && state.signal ? Number(currentSnapshot(state.metadata)?.summary['total-records'] ?? 0) : 0;
