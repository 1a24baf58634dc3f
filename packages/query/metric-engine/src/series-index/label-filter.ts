// A Bloom filter of the labels in a row group. With it, a selector reads only the indexes of groups that have its labels.
// docs/formats/series-index.md describes the bits.

import { crc32 } from 'node:zlib';
import { mix } from '@signaldb/hash';
import type { IndexData } from './group-index.ts';

/** With these, about one absent label in 300 seems to be present. */
const bitsPerLabel = 12;
const probes = 8;
/** The filters of a file are read together. A group with more labels gets a less exact one. */
const bytesMax = 16 << 10;

/** What a filter knows of a label. */
export const labelKeyOf = (name: string, value: string): number => crc32(`${name}\0${value}`);

export function buildLabelFilter({ names, labelNames, values }: IndexData): Uint8Array {
  const filter = new Uint8Array(Math.min(bytesMax, 8 + Math.ceil((values.length * bitsPerLabel) / 8)));
  for (const [label, value] of values.entries()) {
    const key = labelKeyOf(names[labelNames[label]!]!, value);
    for (let probe = 0; probe < probes; probe++) {
      const bit = bitOf(filter, key, probe);
      filter[bit >> 3]! |= 1 << (bit & 7);
    }
  }
  return filter;
}

/** False only if the group lacks the label. */
export function mayHaveLabel(filter: Uint8Array, key: number): boolean {
  for (let probe = 0; probe < probes; probe++) {
    const bit = bitOf(filter, key, probe);
    if ((filter[bit >> 3]! & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

const bitOf = (filter: Uint8Array, key: number, probe: number): number =>
  (mix((key + probe) | 0) >>> 1) % (8 * filter.length);
