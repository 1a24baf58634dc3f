/** In place of the id of a signature or class that holds for one line only, or for which a table has no room. */
export const noId = -1;
/** The entries of a table of ids. With this many, a parser's tables take up to about 30 MB. */
export const idsMax = 1 << 18;
/** The size of the signatures in a table. */
export const signatureBytesMax = 8 << 20;
/** A signature that needs more probes gets no id, so no sender can make the search slow. */
const probesMax = 32;
/** A record is an id, a number of words, and these words. */
const headWords = 2;

/**
 * Gives equal signatures the same id for a whole query. The kernel's codes hold only for one call. With many signatures,
 * the time is that of cache misses, so this is a table with linear probing: `HashIndex` would cause twice as many.
 */
export class SignatureTable {
  /** For each slot, a hash and the position of its record, or 0. At most half of them are used. */
  #slots = new Int32Array(2 * 64);
  #records = new Int32Array(256);
  #recordsEnd = 1;
  #size = 0;

  /** The id of the signature that has the words from `from` to `to`. */
  idOf(hash: number, words: Int32Array, from: number, to: number): number {
    const slots = this.#slots;
    const records = this.#records;
    for (let probe = 0; probe < probesMax; probe++) {
      const slot = ((hash + probe) << 1) & (slots.length - 1);
      const record = slots[slot + 1]!;
      if (record === 0) return this.#add(slot, hash, words.subarray(from, to));
      if (slots[slot] !== hash || records[record + 1] !== to - from) continue;
      let at = from;
      while (at < to && records[record + headWords + at - from] === words[at]) at++;
      if (at === to) return records[record]!;
    }
    return noId;
  }

  #add(slot: number, hash: number, words: Int32Array): number {
    const record = this.#recordsEnd;
    if (this.#size === idsMax || 4 * (record + headWords + words.length) > signatureBytesMax) return noId;
    this.#recordsEnd += headWords + words.length;
    if (this.#recordsEnd > this.#records.length) {
      const larger = new Int32Array(Math.min(2 * this.#recordsEnd, signatureBytesMax / 4));
      larger.set(this.#records);
      this.#records = larger;
    }
    this.#records[record] = this.#size++;
    this.#records[record + 1] = words.length;
    this.#records.set(words, record + headWords);
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = record;
    if (4 * this.#size > this.#slots.length) this.#grow();
    return this.#size - 1;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = new Int32Array(2 * old.length);
    for (let i = 0; i < old.length; i += 2) {
      if (old[i + 1] === 0) continue;
      let slot = (old[i]! << 1) & (slots.length - 1);
      while (slots[slot + 1] !== 0) slot = (slot + 2) & (slots.length - 1);
      slots[slot] = old[i]!;
      slots[slot + 1] = old[i + 1]!;
    }
    this.#slots = slots;
  }
}
