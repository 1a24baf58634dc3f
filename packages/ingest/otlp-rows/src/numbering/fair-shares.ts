// Divides room for series among tenants. Below the limit, any tenant may take it. At the limit, the tenant that has grown
// most has to stop, and each of the others keeps what it had, with room to grow. See docs/design/series-limit.md.

/** Tenants may grow by this share of what they had, and together by this share of the limit. */
const reserveShare = 0.1;
/** The time constant of a tenant's usual amount. */
const usualMs = 3_600_000;
/** A flood's series stop counting after 10 minutes, so it may fall below the limit for a while without being over. */
const calmMs = 15 * 60_000;

/** What each tenant has now, in the unit of the limit. */
export type TenantAmounts = ReadonlyMap<string, number>;

/** The quotas of tenants at a limit that they share. */
export class FairShares {
  readonly #max: number;
  readonly #amounts: () => TenantAmounts;
  /** Moving averages. */
  #usual: TenantAmounts = new Map();
  #observedMs: number | undefined;
  /** What the tenants had when the limit was reached, except for the one that had grown most. */
  #kept: TenantAmounts | undefined;
  #wasReached = false;
  #reachedMs = 0;

  constructor(max: number, amounts: () => TenantAmounts) {
    this.#max = max;
    this.#amounts = amounts;
  }

  /** How much one of `tenantCount` tenants may have. Call it only while the limit is reached. */
  quotaOf(tenant: string, tenantCount: number): number {
    this.#wasReached = true;
    this.#kept ??= this.#withoutCause();
    const equalShare = (reserveShare * this.#max) / Math.max(1, tenantCount - 1);
    return (1 + reserveShare) * (this.#kept.get(tenant) ?? 0) + equalShare;
  }

  #withoutCause(): TenantAmounts {
    const growthOf = ([tenant, amount]: [string, number]) => amount - (this.#usual.get(tenant) ?? 0);
    return new Map([...this.#amounts()].sort((a, b) => growthOf(b) - growthOf(a)).slice(1));
  }

  /** Learns what is usual. Call it at least once a minute. */
  observe(nowMs: number): void {
    const weight = 1 - Math.exp(-Math.max(0, nowMs - (this.#observedMs ?? nowMs)) / usualMs);
    this.#observedMs = nowMs;
    if (this.#wasReached) this.#reachedMs = nowMs;
    this.#wasReached = false;
    if (nowMs - this.#reachedMs >= calmMs) this.#kept = undefined;
    if (this.#kept) return;
    const isFirst = this.#usual.size === 0;
    this.#usual = new Map(
      Array.from(this.#amounts(), ([tenant, amount]) => {
        const usual = this.#usual.get(tenant) ?? (isFirst ? amount : 0);
        return [tenant, usual + weight * (amount - usual)];
      }),
    );
  }
}
