import type { BoundedRange } from '@signaldb/query-kit/time';
import type { LogGroup, LogWindow, WindowRequest } from './log-group.ts';

/** The number of rows in some groups. */
export const rowsOfGroups = (groups: readonly LogGroup[]): number =>
  groups.reduce((sum, { rows }) => sum + rows.rows, 0);

const lengthOf = ({ min, max }: BoundedRange): number => Number(max - min + 1n);

/** Estimates how much of a query is done. Later windows aren't listed yet, so it assumes that their rows are as dense. */
export class Progress {
  readonly #scansTotal: number;
  readonly #onHalfDone: (() => void) | undefined;
  #scansBegun = 0;
  #rangeNs = 0;
  /** The time and the rows of the scan's windows so far, with the current one. */
  #reachedNs = 0;
  #reachedRows = 0;
  #windowRows = 0;

  /** @param scans how often the query scans its range */
  constructor(scans: number, onHalfDone: (() => void) | undefined) {
    this.#scansTotal = scans;
    this.#onHalfDone = onHalfDone;
  }

  beginScan({ times }: WindowRequest): void {
    this.#scansBegun++;
    [this.#rangeNs, this.#reachedNs, this.#reachedRows] = [lengthOf(times), 0, 0];
  }

  beginWindow({ times, groups }: LogWindow): void {
    this.#windowRows = rowsOfGroups(groups);
    this.#reachedRows += this.#windowRows;
    this.#reachedNs += lengthOf(times);
  }

  /** Notes the share of the current window that has been scanned. */
  advanceTo(share: number): void {
    const ofReached = 1 - ((1 - share) * this.#windowRows) / this.#reachedRows;
    const scansDone = this.#scansBegun - 1 + (ofReached * this.#reachedNs) / this.#rangeNs;
    if (scansDone >= this.#scansTotal / 2) this.#onHalfDone?.();
  }
}
