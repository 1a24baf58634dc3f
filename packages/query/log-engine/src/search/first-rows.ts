import { compareOrders, type LineOrder } from '../select/line-order.ts';
import type { LogGroup } from '../select/log-group.ts';
import type { Part } from '../select/rows.ts';

/** A row that has passed the pipeline. */
export interface Hit {
  readonly timeNs: bigint;
  readonly order: LineOrder;
  readonly group: LogGroup;
  /** The slice in which it was found. */
  readonly part: Omit<Part, 'rows'>;
  readonly row: number;
  /** Its line, if the search has read it and it is short. */
  readonly line: string | undefined;
}

/** Keeps the newest or the oldest rows. */
export class FirstRows {
  /** Once the limit is reached, the time of the last row that is kept. Rows beyond it are of no use. */
  cutoffNs: bigint | undefined;
  readonly #hits: Hit[] = [];
  readonly #limit: number;
  readonly #sign: number;
  #isSorted = true;

  constructor(limit: number, direction: 'backward' | 'forward') {
    this.#limit = limit;
    this.#sign = direction === 'backward' ? -1 : 1;
  }

  /** Returns whether the cutoff has changed. */
  add(hit: Hit): boolean {
    this.#isSorted = false;
    const isFull = this.#hits.push(hit) >= this.#limit * (this.cutoffNs === undefined ? 1 : 2);
    if (isFull) this.sorted();
    return isFull;
  }

  /** Makes the cutoff as tight as the rows allow. */
  updateCutoff(): void {
    if (!this.#isSorted && this.#hits.length >= this.#limit) this.sorted();
  }

  /** The rows so far, in the order of the direction. It also updates the cutoff. */
  sorted(): readonly Hit[] {
    this.#hits.sort((a, b) => this.#sign * compareOrders(a.order, b.order)).splice(this.#limit);
    this.#isSorted = true;
    this.cutoffNs = this.#hits[this.#limit - 1]?.timeNs;
    return this.#hits;
  }
}
