import type { Mark } from '@signaldb/iceberg';
import type { LogStream } from '../rows/log-stream.ts';
import type { LogTable } from '../rows/log-table.ts';

/** A table's share of each WAL that has an open stream and has sent rows for it. */
export class TableParts {
  readonly #byLog = new Map<LogStream, LogTable>();
  readonly #marks = new Map<LogTable, Mark | undefined>();

  get all(): readonly LogTable[] {
    return [...this.#byLog.values()];
  }

  of(log: LogStream): LogTable | undefined {
    return this.#byLog.get(log);
  }

  add(part: LogTable): void {
    this.#byLog.set(part.log, part);
  }

  remove(part: LogTable): void {
    this.#byLog.delete(part.log);
    this.#marks.delete(part);
  }

  /** The expected mark of a WAL in the table. */
  markOf(part: LogTable): Mark | undefined {
    return this.#marks.get(part);
  }

  setMark(part: LogTable, mark: Mark | undefined): void {
    this.#marks.set(part, mark);
  }
}
