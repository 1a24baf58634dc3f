// Hash functions. They return signed 32-bit integers.

const fnvOffsetBasis = 0x811c9dc5 | 0;
const fnvPrime = 0x01000193;

/** Spreads each bit over all others: the finalizer of MurmurHash3. Its values are stored on disk. */
export function mix(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** FNV-1a of the bytes from `start` to `end`, exclusive. */
export function fnv1a(bytes: Uint8Array, start: number, end: number): number {
  let hash = fnvOffsetBasis;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at]!, fnvPrime);
  return hash;
}

const lowerCase = Uint8Array.from({ length: 256 }, (_, byte) => (byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte));

/** FNV-1a of the bytes with ASCII letters in lower case. Its values are stored on disk. */
export function fnv1aLowerCase(bytes: Uint8Array, start: number, end: number): number {
  let hash = fnvOffsetBasis;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ lowerCase[bytes[at]!]!, fnvPrime);
  return hash;
}

/** Hashes `size` bytes, four at a time. */
export function hashBytes(view: DataView, at: number, size: number, seed: number): number {
  let hash = seed;
  const end = at + size;
  for (; at + 4 <= end; at += 4) {
    hash = Math.imul(hash ^ view.getInt32(at, true), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  for (; at < end; at++) hash = Math.imul(hash ^ view.getUint8(at), fnvPrime);
  hash = Math.imul(hash ^ (hash >>> 13), 0x85ebca6b);
  return hash ^ (hash >>> 16);
}

/** Whether `size` bytes at `aAt` of one view equal those at `bAt` of another. */
export function sameBytes(a: DataView, aAt: number, b: DataView, bAt: number, size: number): boolean {
  const end = aAt + size;
  for (; aAt + 4 <= end; aAt += 4, bAt += 4) if (a.getInt32(aAt, true) !== b.getInt32(bAt, true)) return false;
  for (; aAt < end; aAt++, bAt++) if (a.getUint8(aAt) !== b.getUint8(bAt)) return false;
  return true;
}
