// A pool of integer arrays. Each file needs hundreds of arrays as large as a row group. Without the pool, V8 would scan
// its heap whenever their memory has added up.

const freeBytesMax = 64 << 20;
const free = new Map<number, Int32Array[]>();
let freeBytes = 0;
/** The capacities that were asked for since the last call of `dropUnusedInts`. */
const wanted = new Set<number>();

/** Returns an array of `n` numbers with any content. Return it with `giveInts` when it is no longer used. */
export function takeInts(n: number): Int32Array {
  const capacity = 1 << Math.max(8, 32 - Math.clz32(n - 1));
  wanted.add(capacity);
  const whole = free.get(capacity)?.pop();
  if (whole) freeBytes -= capacity * 4;
  return (whole ?? new Int32Array(capacity)).subarray(0, n);
}

/** Takes back an array from `takeInts`. Other arrays are left to the garbage collector. */
export function giveInts(ints: Int32Array): void {
  const capacity = ints.buffer.byteLength / 4;
  if (ints.byteOffset !== 0 || (capacity & (capacity - 1)) !== 0 || freeBytes + capacity * 4 > freeBytesMax) return;
  let own = free.get(capacity);
  if (!own) {
    own = [];
    free.set(capacity, own);
  }
  own.push(new Int32Array(ints.buffer));
  freeBytes += capacity * 4;
}

/** Frees the arrays of those sizes that nobody has asked for since the last call. */
export function dropUnusedInts(): void {
  for (const [capacity, own] of free) {
    if (wanted.has(capacity)) continue;
    freeBytes -= own.length * capacity * 4;
    free.delete(capacity);
  }
  wanted.clear();
}
