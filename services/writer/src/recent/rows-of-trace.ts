import type { Data } from 'apache-arrow';
import type { FittedRows } from './recent-batch.ts';

/**
 * Finds the spans of one trace, whose id has 32 hexadecimal digits. Parts are cut to these spans, and parts without any
 * are left out. The buffers are shared.
 */
export function rowsOfTrace(parts: readonly FittedRows[], traceId: string): FittedRows[] {
  const wanted = Buffer.from(traceId);
  return parts.flatMap((part) => {
    const ids = part.batch.getChild('trace_id')?.data[0];
    return ids ? stretches(ids, wanted).map(([from, to]) => ({ ...part, batch: part.batch.slice(from, to) })) : [];
  });
}

/**
 * The ranges of rows with this text. The last four bytes are compared first, because they differ in nearly all other
 * rows.
 */
function stretches({ values, valueOffsets, length }: Data, text: Buffer): [from: number, to: number][] {
  const found: [number, number][] = [];
  const bytes = Buffer.from(values.buffer, values.byteOffset, valueOffsets[length]);
  const view = new DataView(values.buffer, values.byteOffset, valueOffsets[length]);
  const size = text.length;
  const ending = text.readInt32LE(size - 4);
  for (let row = 0, start = valueOffsets[0]!; row < length; row++) {
    const end = valueOffsets[row + 1]!;
    if (end - start === size && view.getInt32(end - 4, true) === ending && text.compare(bytes, start, end) === 0) {
      const last = found.at(-1);
      if (last?.[1] === row) last[1]++;
      else found.push([row, row + 1]);
    }
    start = end;
  }
  return found;
}
