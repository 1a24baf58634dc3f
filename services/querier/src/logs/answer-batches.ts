import type { LogEntry } from '@signaldb/logql';
import { logEntryRows } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';

/** A batch ends when its texts have about this many characters. */
const batchLength = 512 << 10;

/** Encodes rows in batches of a limited size. There is always at least one. */
export function inBatches<Row>(
  form: { encode(rows: readonly Row[]): RecordBatch },
  rows: readonly Row[],
  lengthOf: (row: Row) => number,
): RecordBatch[] {
  const batches: RecordBatch[] = [];
  let [from, length] = [0, 0];
  for (const [i, row] of rows.entries()) {
    if (length >= batchLength) {
      batches.push(form.encode(rows.slice(from, i)));
      [from, length] = [i, 0];
    }
    length += 16 + lengthOf(row);
  }
  return [...batches, form.encode(rows.slice(from))];
}

export const lengthOfPairs = (pairs: readonly (readonly [string, string])[]): number =>
  pairs.reduce((sum, [name, value]) => sum + name.length + value.length + 8, 0);

export function entryBatches(entries: readonly LogEntry[]): RecordBatch[] {
  const streams = new Set(entries.map(({ stream }) => stream));
  const pairs = new Map(Array.from(streams, (stream) => [stream, [...stream]]));
  const rows = entries.map(({ timeNs, line, stream, metadata, parsed }) => {
    return { timeNs, line, stream: pairs.get(stream)!, metadata: [...metadata], parsed: [...parsed] };
  });
  return inBatches(logEntryRows, rows, ({ line, stream, metadata, parsed }) => {
    return line.length + lengthOfPairs(stream) + lengthOfPairs(metadata) + lengthOfPairs(parsed);
  });
}
