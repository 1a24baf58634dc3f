/** Formats a signed 64-bit integer, given as two halves, as a decimal number. */
export function decimalOf(lo: number, hi: number): string {
  if (hi === lo >> 31) return String(lo);
  return ((BigInt(hi) << 32n) | BigInt(lo >>> 0)).toString();
}

const scratch = new DataView(new ArrayBuffer(8));

/** The number whose IEEE 754 bits are given as two halves. */
export function doubleOf(lo: number, hi: number): number {
  scratch.setInt32(0, lo, true);
  scratch.setInt32(4, hi, true);
  return scratch.getFloat64(0, true);
}
