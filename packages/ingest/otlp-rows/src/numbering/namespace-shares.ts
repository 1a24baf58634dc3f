import { FairShares } from './fair-shares.ts';

/**
 * Divides a tenant's room for series among its namespaces, as `FairShares` does among tenants. A namespace is known by
 * its hash, and series without one count as the namespace 0.
 */
export class NamespaceShares {
  readonly #counts = new Map<number, number>();
  readonly #shares = new FairShares<number>(0, {
    tenants: () => this.#counts.keys(),
    of: (namespace) => this.#counts.get(namespace) ?? 0,
  });
  #total = 0;

  /** Counts a series that begins (1) or ends (-1). */
  count(namespace: number, change: 1 | -1): void {
    const count = (this.#counts.get(namespace) ?? 0) + change;
    if (count > 0) this.#counts.set(namespace, count);
    else this.#counts.delete(namespace);
    this.#total += change;
  }

  /** Whether a namespace may grow although its tenant has reached a limit. The caller bounds the total. */
  hasRoom(namespace: number, max: number): boolean {
    const namespaces = this.#counts.size + (this.#counts.has(namespace) ? 0 : 1);
    this.#shares.setMax(max);
    return namespaces > 1 && this.#shares.hasRoom(namespace, namespaces, this.#total);
  }

  /** See `FairShares.observe`. */
  observe(nowMs: number): void {
    this.#shares.observe(nowMs);
  }
}
