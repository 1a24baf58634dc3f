// Hashes of 64 bits, as two 32-bit halves. Equal hashes count as equal values: among a million values, the chance of any
// collision is 1 in 37 million. The hashes of a set's members are added, so their order doesn't matter.

import { mix } from '@signaldb/hash';

/** Adds a unit of up to 32 bits to the lower half of a hash. */
export function stepLow(hash: number, unit: number): number {
  const product = Math.imul(hash ^ unit, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** The same for the upper half. */
export function stepHigh(hash: number, unit: number): number {
  const product = Math.imul(hash + unit, 0x27d4eb2f);
  return ((product << 13) | (product >>> 19)) + 0x165667b1;
}

/** Writes the hash of a label to `into[2 * at]` and the next element. */
export function hashLabel(name: string, value: string, into: Int32Array, at: number): void {
  let low = mix(name.length + 1);
  let high = mix(~name.length);
  for (let part = 0, text = name; part < 2; part++, text = value)
    for (let i = 0, { length } = text; i < length; i++) {
      const unit = text.charCodeAt(i);
      low = stepLow(low, unit);
      high = stepHigh(high, unit) | 0;
    }
  into[2 * at] = mix(low + value.length);
  into[2 * at + 1] = mix(high ^ low);
}

/** The hash of a set of labels. */
export function hashLabels(labels: Readonly<Record<string, string>>): Int32Array {
  const [sum, one] = [new Int32Array(2), new Int32Array(2)];
  for (const [name, value] of Object.entries(labels)) {
    hashLabel(name, value, one, 0);
    sum[0]! += one[0]!;
    sum[1]! += one[1]!;
  }
  return sum;
}
