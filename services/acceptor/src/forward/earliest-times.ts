/** No row after the previous step and up to `lsn` is earlier than `ms`. */
interface Step {
  lsn: number;
  readonly ms: number;
}

const stepsMax = 256;

/**
 * The earliest time among each tenant's uncommitted rows, as the minimum of a sliding window. A query of earlier times
 * doesn't need the WAL's writer.
 */
export class EarliestTimes {
  /** By tenant. LSNs and times ascend. */
  readonly #steps = new Map<string, Step[]>();
  /** The records before it are from before this start, so their times aren't known. */
  #firstLsn = Number.POSITIVE_INFINITY;
  #committedLsn = 0;

  /** Notes a record of the WAL. @param ms -Infinity if its times aren't known */
  add(tenant: string, lsn: number, ms: number): void {
    this.#firstLsn = Math.min(this.#firstLsn, lsn);
    const steps = this.#steps.get(tenant) ?? [];
    this.#steps.set(tenant, steps);
    steps.length = steps.findLastIndex((step) => step.ms < ms) + 1;
    if (steps.length < stepsMax) steps.push({ lsn, ms });
    else steps.at(-1)!.lsn = lsn;
  }

  /** Forgets the records up to an LSN. */
  committed(lsn: number): void {
    if (lsn <= this.#committedLsn) return;
    this.#committedLsn = lsn;
    for (const [tenant, steps] of this.#steps) {
      const first = steps.findIndex((step) => step.lsn > lsn);
      if (first < 0) this.#steps.delete(tenant);
      else steps.splice(0, first);
    }
  }

  /** A Unix time, `nowMs` at the latest, before which the tenant has no uncommitted row up to an LSN. Undefined if unknown. */
  of(tenant: string, lastLsn: number, nowMs: number): number | undefined {
    if (this.#committedLsn < Math.min(this.#firstLsn - 1, lastLsn)) return undefined;
    const ms = Math.min(this.#steps.get(tenant)?.[0]?.ms ?? nowMs, nowMs);
    return ms > 0 ? ms : undefined;
  }
}
