// Reads a trace-id filter by byte ranges. Its fingerprints are sorted and uniformly distributed, so interpolation finds
// one with a single read.

import { countBelow } from '@signaldb/columns/count-below';
import { ParquetError } from '@signaldb/parquet/thread';
import type { ReadRange } from '../kind.ts';
import { byRowGroup, headerBytes, readHeader, type TraceMatch } from './trace-filter.ts';

/** The parts of `TraceFilter` that need no times. Both throw ParquetError. */
export interface RangedTraceFilter {
  withFingerprint(fingerprint: number): Promise<Pick<TraceMatch, 'rowGroups' | 'rows'>[]>;
  fingerprints(): Promise<readonly Uint32Array[]>;
}

/** Reads only the header. Throws ParquetError. */
export async function openRangedFilter(read: ReadRange): Promise<RangedTraceFilter> {
  const { n, version } = readHeader(await read(0, headerBytes));
  const hasRows = version > 1;

  /** Some values of the column that follows `before` bytes of each entry. */
  async function readValues(
    before: number,
    width: 2 | 4,
    from: number,
    to: number,
  ): Promise<Uint16Array | Uint32Array> {
    const start = headerBytes + before * n + from * width;
    const bytes = from === to ? new Uint8Array(0) : await read(start, start + (to - from) * width);
    if (bytes.length !== (to - from) * width) throw new ParquetError('the trace-id filter has the wrong length');
    const { buffer, byteOffset } = bytes.byteOffset % width === 0 ? bytes : new Uint8Array(bytes);
    return width === 2
      ? new Uint16Array(buffer, byteOffset, to - from)
      : new Uint32Array(buffer, byteOffset, to - from);
  }
  const readRowGroups = (from: number, to: number) => readValues(hasRows ? 12 : 4, 2, from, to);

  /** The entries with a fingerprint. */
  async function find(fingerprint: number): Promise<[from: number, to: number]> {
    const guess = Math.floor((fingerprint * n) / 2 ** 32);
    // The first margin is at least four standard deviations of the guess.
    for (let margin = 2 * Math.ceil(Math.sqrt(n)) + 1; ; margin *= 8) {
      const [from, to] = [Math.max(0, guess - margin), Math.min(n, guess + margin)];
      const values = await readValues(0, 4, from, to);
      const [first, end] = [countBelow(values, fingerprint), countBelow(values, fingerprint + 1)];
      if ((first > 0 || from === 0) && (end < values.length || to === n)) return [from + first, from + end];
    }
  }

  return {
    async withFingerprint(fingerprint) {
      const [from, to] = await find(fingerprint);
      if (from === to) return [];
      const [rowGroups, firstRows, rowCounts] = await Promise.all([
        readRowGroups(from, to),
        hasRows ? readValues(4, 4, from, to) : [],
        hasRows ? readValues(8, 4, from, to) : [],
      ]);
      return Array.from(rowGroups, (rowGroup, i) => ({
        rowGroups: [rowGroup],
        ...(rowCounts[i]! > 0 && { rows: { from: firstRows[i]!, to: firstRows[i]! + rowCounts[i]! } }),
      }));
    },
    fingerprints: async () => byRowGroup(...(await Promise.all([readValues(0, 4, 0, n), readRowGroups(0, n)]))),
  };
}
