import type { Catalog } from '@signaldb/iceberg';
import { orAfter, succeeds } from '@signaldb/runtime/async';
import { Refusal } from '../refusal.ts';

const listIntervalMs = 1000;
const listWaitMsMax = 2000;
/** A new tenant is in the catalog after its first commit. Until then it counts for this long after each write. */
const unlistedMsMax = 600_000;

/** Limits the number of tenants, against senders that put an id of a user or a request into the tenant's header. */
export class TenantCount {
  readonly #catalog: Pick<Catalog, 'listNamespaces'>;
  readonly #max: number;
  #listed = new Set<string>();
  /** When each of the other tenants has last written. */
  readonly #unlisted = new Map<string, number>();
  #listing: Promise<boolean> = Promise.resolve(false);
  #listDueMs = 0;
  /** Only the first writes wait for the list. Later ones wait only if they would be rejected. */
  #isListExpected = true;

  constructor(catalog: Pick<Catalog, 'listNamespaces'>, max: number) {
    this.#catalog = catalog;
    this.#max = max;
  }

  /** Whether a tenant may write without a call of `admit`. */
  has(tenant: string): boolean {
    return this.#listed.has(tenant);
  }

  /** Counts a tenant. While the catalog is unavailable, the tenants that are known here count. @throws Refusal */
  async admit(tenant: string): Promise<void> {
    if (this.has(tenant)) return;
    const isNew = !this.#unlisted.has(tenant);
    if (performance.now() >= this.#listDueMs) this.#list();
    if (isNew && (this.#isListExpected || this.#isFull)) await orAfter(this.#listing, listWaitMsMax);
    this.#isListExpected = false;
    if (this.has(tenant)) return;
    if (!this.#unlisted.has(tenant) && this.#isFull)
      throw new Refusal(
        'too_many_tenants',
        `the tenant "${tenant}" is new, and there are ${this.#max} tenants already (acceptor.tenantsMax). Check the header X-Scope-OrgID, or ask the operator to delete tenants or to raise the limit`,
      );
    this.#unlisted.set(tenant, performance.now());
  }

  get #isFull(): boolean {
    return this.#listed.size + this.#unlisted.size >= this.#max;
  }

  #list(): void {
    this.#listDueMs = Number.POSITIVE_INFINITY;
    const take = (tenants: readonly string[]) => {
      this.#listed = new Set(tenants);
      for (const [tenant, atMs] of this.#unlisted)
        if (this.has(tenant) || performance.now() - atMs > unlistedMsMax) this.#unlisted.delete(tenant);
    };
    this.#listing = succeeds(this.#catalog.listNamespaces().then(take)).finally(() => {
      this.#listDueMs = performance.now() + listIntervalMs;
    });
  }
}
