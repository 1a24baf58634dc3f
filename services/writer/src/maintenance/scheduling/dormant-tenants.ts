/** This many dormant tenants are visited in each round, and at least this share of them. */
const [visitedMin, visitedShareMin] = [100, 1 / 12];

/**
 * The tenants whose tables were unchanged at their last visit. A visit costs requests to the catalog and the object
 * store, so if there are many such tenants, each round visits only those that have waited longest.
 */
export class DormantTenants {
  /** The UUIDs of each tenant's tables, in the order of the visits. */
  readonly #tables = new Map<string, readonly string[]>();

  /** Begins a round. Returns the tenants that it leaves out, with the UUIDs of their tables. */
  beginRound(awake: Iterable<string>): ReadonlyMap<string, readonly string[]> {
    for (const tenant of awake) this.#tables.delete(tenant);
    const visited = Math.max(visitedMin, Math.ceil(this.#tables.size * visitedShareMin));
    for (const tenant of [...this.#tables.keys()].slice(0, visited)) this.#tables.delete(tenant);
    return new Map(this.#tables);
  }

  add(tenant: string, tableUuids: readonly string[]): void {
    this.#tables.set(tenant, tableUuids);
  }

  clear(): void {
    this.#tables.clear();
  }
}
