/** A loop over words copies this many bytes sooner than two views and a native call do. */
const loopBytesMax = 256;

/** Copies the bytes from `start` to `end` of one view to the position `at` of another. The two must not overlap. */
export function copyBytes(from: DataView, start: number, end: number, to: DataView, at: number): void {
  const size = end - start;
  if (size < 4) for (let i = 0; i < size; i++) to.setUint8(at + i, from.getUint8(start + i));
  else if (size > loopBytesMax) copyNatively(from, start, to, at, size);
  else {
    // The last word may overlap the one before it.
    const last = size - 4;
    for (let i = 0; i < last; i += 4) to.setInt32(at + i, from.getInt32(start + i, true), true);
    to.setInt32(at + last, from.getInt32(start + last, true), true);
  }
}

function copyNatively(from: DataView, start: number, to: DataView, at: number, size: number): void {
  if (start + size > from.byteLength || at + size > to.byteLength) throw new RangeError('a copy exceeds its view');
  new Uint8Array(to.buffer, to.byteOffset + at, size).set(new Uint8Array(from.buffer, from.byteOffset + start, size));
}
