import {
  type LogStreamLevel,
  type LogStreamOpening,
  type LsnRange,
  logStreamLevels,
  type SeriesMemory,
} from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import type { SetAsideFile } from '@signaldb/tables/set-aside';

/** The rows that a WAL has brought for one table. */
export interface TablePart {
  readonly firstUncommittedLsn: number | undefined;
  holdsAnyOf(ranges: readonly LsnRange[]): boolean;
  /** Discards the uncommitted rows. */
  drop(): void;
}

/** Rows that won't be stored in their table: those of one table in a range of LSNs. */
export interface RefusedRows {
  readonly tenant: string;
  readonly table: string;
  readonly tableUuid: string | undefined;
  readonly firstLsn: number;
  readonly lastLsn: number;
  readonly reason: string;
}

/** A table of which some rows have reached a level before the rest of the WAL. */
export interface AcknowledgedTable {
  readonly tenant: string;
  readonly table: string;
  readonly tableUuid: string;
}

export interface Acknowledgement {
  readonly level: LogStreamLevel;
  readonly lsn: number;
  /** If absent, the rows of all tables up to the LSN have reached the level. */
  readonly table?: AcknowledgedTable;
  /** These rows won't reach the level. This is sent before an acknowledgement that covers their LSNs. */
  readonly refused?: RefusedRows;
  readonly seriesMemory?: SeriesMemory;
  readonly isCrowded?: boolean;
}

/**
 * One stream of a WAL: the received rows, and which of them are committed. When another stream of the WAL takes its
 * place, or an error occurs, the stream ends permanently. Its uncommitted rows are then discarded and sent again.
 */
export class LogStream {
  readonly logId: string;
  readonly epoch: number;
  readonly acceptorId: string;
  /** The rows that the acceptor has lost, so that they can't be sent again. */
  readonly lostLsns: readonly LsnRange[];
  /** Repeat keys of writes that the acceptor has lost, by `tableKey`. They are needed until the table was opened. */
  lostWrites = new Map<string, readonly string[]>();
  /** By `tableKey`. */
  readonly tables = new Map<string, TablePart>();
  /** Files with rows that this stream has set aside. */
  readonly setAsideKeys = new Set<string>();
  /** Files with rows of the WAL that earlier streams have set aside. `undefined` until the object store was listed. */
  earlierSetAside: readonly SetAsideFile[] | undefined;
  /** Resolves when `earlierSetAside` is known. Rejects if the stream ends before. */
  setAsideListed: Promise<void> = Promise.resolve();
  /**
   * Set while `earlierSetAside` is only assumed, because the object store fails. Queries can read the stream's rows, but
   * none may be stored. Resolves when the assumption is confirmed, or the stream has ended.
   */
  unconfirmed: Promise<void> | undefined;
  /** Grows with the time that it would take to send the received rows again: by 1 for a row and for 128 bytes. */
  work = 0;
  readonly #ended = new AbortController();
  readonly #acknowledged: Record<LogStreamLevel, number> = { memory: 0, object_storage: 0, iceberg_committed: 0 };
  #refused: RefusedRows[] = [];
  #ofTables: Acknowledgement[] = [];
  #received = 0;
  readonly #changed = new WakeUp();
  #input: { readonly error?: unknown } | undefined;

  constructor({ logId, epoch, acceptorId, lostLsns }: LogStreamOpening) {
    this.logId = logId;
    this.epoch = epoch;
    this.acceptorId = acceptorId;
    this.lostLsns = lostLsns;
  }

  /** Aborted with the reason when the stream ends permanently. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  get isLive(): boolean {
    return !this.#ended.signal.aborted;
  }

  /** No more rows will arrive in this stream. */
  get isInputOver(): boolean {
    return this.#input !== undefined;
  }

  /** Every received row is committed or was set aside. */
  get isIdle(): boolean {
    return [...this.tables.values()].every(({ firstUncommittedLsn }) => firstUncommittedLsn === undefined);
  }

  /** Everything up to this LSN was received. */
  get received(): number {
    return this.#received;
  }

  /** Every row up to this LSN is committed or was set aside. */
  get committed(): number {
    let committed = this.#received;
    for (const table of this.tables.values()) {
      const first = table.firstUncommittedLsn;
      if (first !== undefined && first <= committed) committed = first - 1;
    }
    return committed;
  }

  /** Whether there are uncommitted rows with these LSNs. */
  holdsAnyOf(ranges: readonly LsnRange[]): boolean {
    return [...this.tables.values()].some((table) => table.holdsAnyOf(ranges));
  }

  /** Resolves when every received row is committed, or the stream has ended. */
  async whenIdle(signal: AbortSignal): Promise<void> {
    await this.#changed.until(() => this.isIdle || !this.isLive, signal);
    signal.throwIfAborted();
  }

  receivedThrough(lsn: number): void {
    if (lsn <= this.#received) return;
    this.#received = lsn;
    this.#acknowledged.memory = lsn;
    this.progress();
  }

  /** Reports rows that won't be stored in their table. Call this before they count as committed. */
  refuse(rows: RefusedRows): void {
    this.#refused.push(rows);
    this.#changed.wake();
  }

  /**
   * Reports that all rows of one table up to an LSN have reached a level. Call this only if the acceptor supports it.
   */
  acknowledgeTable(table: AcknowledgedTable, level: LogStreamLevel, lsn: number): void {
    this.#ofTables.push({ table, level, lsn });
    this.#changed.wake();
  }

  /** Tells the acceptor about the writer's memory. */
  reportMemory(state: Pick<Acknowledgement, 'seriesMemory' | 'isCrowded'>): void {
    this.#ofTables.push({ level: 'object_storage', lsn: 0, ...state });
    this.#changed.wake();
  }

  /** Updates the acknowledgements after a commit. */
  progress(): void {
    const { committed } = this;
    this.#acknowledged.object_storage = committed;
    this.#acknowledged.iceberg_committed = committed;
    this.#changed.wake();
  }

  end(reason: Error): void {
    if (!this.isLive) return;
    for (const table of this.tables.values()) table.drop();
    this.#ended.abort(reason);
    this.#changed.wake();
  }

  /** Call this when the stream was closed or broke, so that no more rows will arrive. The received ones stay. */
  endInput(error?: unknown): void {
    this.#input ??= { error };
    this.#changed.wake();
  }

  /**
   * Yields the acknowledgements. If the reader is slow, those that a newer one replaces are left out. Ends when no more
   * rows arrive and all of them are committed. Throws the reason if the stream was ended or broke.
   */
  async *acknowledgements(): AsyncGenerator<Acknowledgement> {
    const told = { memory: 0, object_storage: 0, iceberg_committed: 0 };
    for (;;) {
      const changed = this.#changed.next;
      for (const level of logStreamLevels) {
        const [refused, ofTables] = [this.#refused, this.#ofTables];
        [this.#refused, this.#ofTables] = [[], []];
        for (const rows of refused) yield { level: 'iceberg_committed', lsn: rows.lastLsn, refused: rows };
        yield* ofTables;
        if (this.#acknowledged[level] <= told[level]) continue;
        told[level] = this.#acknowledged[level];
        yield { level, lsn: told[level] };
      }
      this.#ended.signal.throwIfAborted();
      if (this.#input?.error) throw this.#input.error;
      if (this.#input && told.iceberg_committed >= this.#received) return;
      await changed;
    }
  }

  /**
   * Waits until everything up to an LSN was received. If the signal aborts or no more rows will arrive, it returns
   * whether that is so.
   */
  async waitFor(lsn: number, signal: AbortSignal): Promise<boolean> {
    await this.#changed.until(() => this.#received >= lsn || !this.isLive || this.isInputOver, signal);
    return this.#received >= lsn && this.isLive;
  }
}
