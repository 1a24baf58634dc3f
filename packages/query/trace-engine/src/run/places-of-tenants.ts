import { Cache } from '@signaldb/runtime/cache';
import { TracePlaces } from './trace-places.ts';

/** More tenants than ever send queries within the same few seconds. */
const tenantsMax = 10_000;

/** Remembers where the traces of all tenants are. */
export class PlacesOfTenants {
  readonly #bytesMax: number;
  readonly #byTenant = new Cache<TracePlaces>({ entriesMax: tenantsMax });

  /** @param bytesMax the most memory that the places of all tenants take together, in bytes */
  constructor({ bytesMax }: { readonly bytesMax: number }) {
    this.#bytesMax = bytesMax;
  }

  /** The memory that they take. */
  get bytes(): number {
    return [...this.#byTenant.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  of(tenant: string): TracePlaces {
    return this.#byTenant.memo(tenant, () => new TracePlaces({ hasRoomFor: (bytes) => this.#makeRoom(tenant, bytes) }));
  }

  /** Forgets what no query uses at the moment. Returns how many bytes that frees. */
  clear(): number {
    const before = this.bytes;
    for (const places of this.#byTenant.values()) places.clear();
    return before - this.bytes;
  }

  /** Forgets the places of other tenants until a tenant's places can take `bytes`. Returns whether they can. */
  #makeRoom(tenant: string, bytes: number): boolean {
    const own = this.#byTenant.peek(tenant);
    let total = this.bytes - (own?.bytes ?? 0) + bytes;
    for (const places of this.#byTenant.values()) {
      if (total <= this.#bytesMax) break;
      if (places === own) continue;
      const before = places.bytes;
      places.clear();
      total -= before - places.bytes;
    }
    return total <= this.#bytesMax;
  }
}
