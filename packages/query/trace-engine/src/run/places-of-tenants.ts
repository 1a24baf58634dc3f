import { TracePlaces } from './trace-places.ts';

/** More tenants than ever send queries within the same few seconds. */
const tenantsMax = 10_000;

/** Remembers where the traces of all tenants are. */
export class PlacesOfTenants {
  readonly #bytesMax: number;
  /** The least recently used ones come first. */
  readonly #byTenant = new Map<string, TracePlaces>();

  /** @param bytesMax the most memory that the places of all tenants take together, in bytes */
  constructor({ bytesMax }: { readonly bytesMax: number }) {
    this.#bytesMax = bytesMax;
  }

  /** The memory that they take. */
  get bytes(): number {
    return [...this.#byTenant.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  of(tenant: string): TracePlaces {
    const known = this.#byTenant.get(tenant);
    const places = known ?? new TracePlaces({ hasRoomFor: (bytes) => this.#makeRoom(tenant, bytes) });
    this.#byTenant.delete(tenant);
    this.#byTenant.set(tenant, places);
    if (this.#byTenant.size > tenantsMax) this.#forget(this.#byTenant.keys().next().value!);
    return places;
  }

  /** Forgets what no query uses at the moment. Returns how many bytes that frees. */
  clear(): number {
    const before = this.bytes;
    for (const places of this.#byTenant.values()) places.clear();
    return before - this.bytes;
  }

  /** Forgets the places of other tenants until a tenant's places can take `bytes`. Returns whether they can. */
  #makeRoom(tenant: string, bytes: number): boolean {
    let total = this.bytes - (this.#byTenant.get(tenant)?.bytes ?? 0) + bytes;
    for (const [other, places] of this.#byTenant) {
      if (total <= this.#bytesMax) break;
      if (other === tenant) continue;
      const before = places.bytes;
      places.clear();
      total -= before - places.bytes;
    }
    return total <= this.#bytesMax;
  }

  #forget(tenant: string): void {
    const places = this.#byTenant.get(tenant)!;
    places.clear();
    if (places.isEmpty) this.#byTenant.delete(tenant);
  }
}
