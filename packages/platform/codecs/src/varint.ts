// Unsigned LEB128: seven bits in each byte, the lowest first. The high bit says that another byte follows.
// `ByteCursor` reads it.

/** Writes a safe integer from 0. Returns the position after it. */
export function writeVarint(bytes: Uint8Array, at: number, value: number): number {
  for (; value > 127; value = Math.floor(value / 128)) bytes[at++] = (value % 128) | 128;
  bytes[at++] = value;
  return at;
}

/** How many bytes `writeVarint` writes. */
export function varintBytes(value: number): number {
  let bytes = 1;
  for (; value > 127; value = Math.floor(value / 128)) bytes++;
  return bytes;
}
