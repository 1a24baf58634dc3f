/** A hash of `size` bytes. Equal bytes have the same hash only if `start` is the same, too. */
export function hashBytes(view: DataView, at: number, size: number, start: number): number {
  let hash = start;
  const end = at + size;
  for (; at + 4 <= end; at += 4) {
    hash = Math.imul(hash ^ view.getInt32(at, true), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  for (; at < end; at++) hash = Math.imul(hash ^ view.getUint8(at), 0x01000193);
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
