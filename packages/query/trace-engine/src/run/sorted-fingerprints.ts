// Look-ups in the sorted fingerprints of row groups. They need no index, so a few of them cost less than building one.

/** The array itself if it is sorted, as those of trace-id filters are. */
export function sorted(fingerprints: Uint32Array): Uint32Array {
  for (let i = 1; i < fingerprints.length; i++)
    if (fingerprints[i]! < fingerprints[i - 1]!) return fingerprints.toSorted();
  return fingerprints;
}

export function has(fingerprints: Uint32Array, fingerprint: number): boolean {
  let from = 0;
  for (let to = fingerprints.length; from < to; ) {
    const middle = (from + to) >>> 1;
    if (fingerprints[middle]! < fingerprint) from = middle + 1;
    else to = middle;
  }
  return fingerprints[from] === fingerprint;
}

/** A bitmap of the upper bits of fingerprints rules out most others. */
const droppedBits = 12;

/** Those of some sorted fingerprints that any of the other arrays has too. */
export function inCommon(own: Uint32Array, others: readonly Uint32Array[]): Set<number> {
  const bitmap = new Uint8Array(2 ** (32 - droppedBits - 3));
  for (const fingerprint of own) bitmap[fingerprint >>> (droppedBits + 3)]! |= 1 << ((fingerprint >>> droppedBits) & 7);
  const found = new Set<number>();
  for (const other of others) addCommon(own, bitmap, other, found);
  return found;
}

function addCommon(own: Uint32Array, bitmap: Uint8Array, other: Uint32Array, found: Set<number>): void {
  for (let i = 0; i < other.length; i++) {
    const bit = other[i]! >>> droppedBits;
    if ((bitmap[bit >> 3]! >> (bit & 7)) & 1 && has(own, other[i]!)) found.add(other[i]!);
  }
}
