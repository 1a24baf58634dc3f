/** A token bucket of commits for each table: `burstMax` at once, and then one in each `intervalMs`. */
export class Allowances {
  readonly #burstMax: number;
  readonly #intervalMs: number;
  /** When each table's bucket is full again, by the caller's clock. */
  readonly #fullAtMs = new WeakMap<object, number>();

  constructor({ burstMax, intervalMs }: { readonly burstMax: number; readonly intervalMs: number }) {
    this.#burstMax = burstMax;
    this.#intervalMs = intervalMs;
  }

  /** Whether a table may be committed now. */
  has(table: object, nowMs: number): boolean {
    return (this.#fullAtMs.get(table) ?? nowMs) - nowMs <= (this.#burstMax - 1) * this.#intervalMs;
  }

  /** Counts a commit, if one is allowed. Returns whether it is. */
  take(table: object, nowMs: number): boolean {
    if (!this.has(table, nowMs)) return false;
    this.#fullAtMs.set(table, Math.max(nowMs, this.#fullAtMs.get(table) ?? nowMs) + this.#intervalMs);
    return true;
  }

  /** Allows the table's next commit only after `waitMs`. */
  empty(table: object, nowMs: number, waitMs = this.#intervalMs): void {
    this.#fullAtMs.set(table, nowMs + waitMs + (this.#burstMax - 1) * this.#intervalMs);
  }
}
