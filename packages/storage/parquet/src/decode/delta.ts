// Decodes DELTA_BINARY_PACKED (https://parquet.apache.org/docs/file-format/data-pages/encodings/#DELTAENC).
import { ParquetError } from '../format/footer.ts';
import { bitsAt } from './hybrid.ts';
import type { PageBytes } from './page-bytes.ts';

const wordValues = 2 ** 32;

/**
 * Decodes integers from the page's position. Writes them as pairs of words, the lower word first, to `out`, starting
 * with pair `from`. Returns their number, which is at most `countMax`, and moves the position after them. Sums wrap at
 * 64 bits. For 32-bit integers, only the lower word is relevant.
 */
export function decodeDelta(page: PageBytes, end: number, out: Int32Array, from: number, countMax: number): number {
  const blockValues = page.varint(end);
  const parts = page.varint(end);
  const count = page.varint(end);
  const partValues = blockValues / parts;
  if (!(partValues >= 8 && partValues % 8 === 0 && partValues <= 1 << 20))
    throw new ParquetError(`delta encoding with ${parts} parts in a block of ${blockValues} values`);
  if (count > countMax) throw new ParquetError(`delta encoding with ${count} values, where ${countMax} are expected`);
  const [firstLow, firstHigh] = page.zigzag64(end);
  if (count === 0) return 0;
  let low = firstLow;
  let high = firstHigh;
  let at = from * 2;
  const last = (from + count) * 2;
  out[at++] = low;
  out[at++] = high;
  while (at < last) {
    const [leastLow, leastHigh] = page.zigzag64(end);
    const widths = page.skip(parts, end);
    for (let part = 0; part < parts && at < last; part++) {
      const width = page.bytes[widths + part]!;
      if (width > 64) throw new ParquetError(`delta encoding with values of ${width} bits`);
      const to = Math.min(last, at + partValues * 2);
      const start = page.skip(Math.ceil((((to - at) / 2) * width) / 8), end);
      const isNarrow = width <= 32;
      for (let bit = start * 8; at < to; bit += width) {
        low += leastLow + bitsAt(page.view, bit, isNarrow ? width : 32);
        high += leastHigh + (isNarrow ? 0 : bitsAt(page.view, bit + 32, width - 32));
        while (low >= wordValues) {
          low -= wordValues;
          high++;
        }
        high |= 0;
        out[at++] = low;
        out[at++] = high;
      }
      page.at = Math.min(end, start + (partValues / 8) * width);
    }
  }
  return count;
}
