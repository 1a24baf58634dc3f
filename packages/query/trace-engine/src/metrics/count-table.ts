const slotsMin = 16;

/** Counts by integers from 0 up to 2^53. Memory grows with the number of different integers. */
export class CountTable {
  #keys = new Float64Array(slotsMin).fill(-1);
  #counts = new Float64Array(slotsMin);
  #used = 0;

  add(key: number, count = 1): void {
    const slot = this.#slotOf(key);
    if (this.#keys[slot] === -1) {
      this.#keys[slot] = key;
      this.#used++;
    }
    this.#counts[slot]! += count;
    if (this.#used * 2 > this.#keys.length) this.#grow();
  }

  /** The number of different integers. */
  get size(): number {
    return this.#used;
  }

  /** All numbers with their counts, in no particular order. */
  *entries(): Generator<readonly [key: number, count: number]> {
    for (let slot = 0; slot < this.#keys.length; slot++)
      if (this.#keys[slot] !== -1) yield [this.#keys[slot]!, this.#counts[slot]!];
  }

  /** Like `entries`, and faster. */
  forEach(visit: (key: number, count: number) => void): void {
    const [keys, counts] = [this.#keys, this.#counts];
    for (let slot = 0; slot < keys.length; slot++) if (keys[slot] !== -1) visit(keys[slot]!, counts[slot]!);
  }

  #slotOf(key: number): number {
    const mask = this.#keys.length - 1;
    const low = key | 0;
    const high = (key / 4_294_967_296) | 0;
    const hash = Math.imul(low ^ Math.imul(high, 0x85ebca6b), 0x9e3779b1);
    let slot = (hash ^ (hash >>> 15)) & mask;
    while (this.#keys[slot] !== -1 && this.#keys[slot] !== key) slot = (slot + 1) & mask;
    return slot;
  }

  #grow(): void {
    const [keys, counts] = [this.#keys, this.#counts];
    this.#keys = new Float64Array(keys.length * 2).fill(-1);
    this.#counts = new Float64Array(keys.length * 2);
    for (let i = 0; i < keys.length; i++) {
      if (keys[i] === -1) continue;
      const slot = this.#slotOf(keys[i]!);
      this.#keys[slot] = keys[i]!;
      this.#counts[slot] = counts[i]!;
    }
  }
}
