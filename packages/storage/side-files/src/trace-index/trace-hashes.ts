// The trace index has 48 bits of each id's hash. With the 32 bits of the filters, a look-up among billions of traces
// would often find a wrong file.

import { setImmediate } from 'node:timers/promises';
import { openRowGroups } from '@signaldb/columns';
import { hashBytes, mix } from '@signaldb/hash';
import { type ByteReader, ParquetError } from '@signaldb/parquet/scan';

const [upperSeed, lowerSeed] = [0x5d7b1a43, 0x1b873593];
const groupsAtOnce = 8;
const idBytes = 32;
/** Digits and lower-case letters have this bit, here for four of them. */
const lowerCaseBits = 0x20202020;

/** A view of entries with the lower and then the upper 32 bits of each. */
export const wordsOf = ({ buffer, byteOffset, length }: BigUint64Array): Uint32Array =>
  new Uint32Array(buffer, byteOffset, 2 * length);

interface Texts {
  /** They are numbered from 1. */
  readonly count: number;
  readonly bytes: Uint8Array;
  readonly starts: ArrayLike<number>;
  readonly ends: ArrayLike<number>;
}

/** Sorted, with the lowest 16 bits of each left at 0. */
function hashesOf({ count, bytes, starts, ends }: Texts): BigUint64Array {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const hashes = new BigUint64Array(count);
  const words = wordsOf(hashes);
  for (let i = 0; i < count; i++) {
    const start = starts[i + 1]!;
    const end = ends[i + 1]!;
    const isUsual = end - start === idBytes && hasNoCapitals(view, start);
    const id = isUsual ? view : usualForm(bytes.subarray(start, end));
    const at = isUsual ? start : 0;
    words[2 * i] = mix(hashBytes(id, at, idBytes, lowerSeed)) << 16;
    words[2 * i + 1] = mix(hashBytes(id, at, idBytes, upperSeed));
  }
  // The spans of a trace are usually adjacent, so few repetitions are left to sort.
  return withoutRepeats(withoutRepeats(hashes).sort()).slice();
}

function hasNoCapitals(view: DataView, start: number): boolean {
  let bits = lowerCaseBits;
  for (let at = start; at < start + idBytes; at += 4) bits &= view.getInt32(at);
  return bits === lowerCaseBits;
}

/** Other engines may write ids in upper case or without leading zeros. SQL looks these up in the usual form. */
function usualForm(id: Uint8Array): DataView {
  const text = Buffer.from(id).toString().toLowerCase().padStart(idBytes, '0');
  return new DataView(new TextEncoder().encode(text).buffer);
}

/** Removes adjacent repetitions in place. */
export function withoutRepeats(hashes: BigUint64Array): BigUint64Array {
  const words = wordsOf(hashes);
  let kept = Math.min(2, words.length);
  for (let i = 2; i < words.length; i += 2) {
    if (words[i] === words[kept - 2] && words[i + 1] === words[kept - 1]) continue;
    words[kept++] = words[i]!;
    words[kept++] = words[i + 1]!;
  }
  return hashes.subarray(0, kept / 2);
}

/** The entry that a trace has for the file with the number 0. */
export function hashOfTraceId(traceId: string): bigint {
  const bytes = Buffer.from(traceId);
  return hashesOf({ count: 1, bytes, starts: [0, 0], ends: [0, bytes.length] })[0]!;
}

/**
 * The sorted hashes of the trace ids in each row group of a Parquet file. Throws ParquetError.
 * @param isIdField whether the file's column `trace_id` with this field id is the table's
 */
export async function hashesOfFile(
  file: ByteReader,
  isIdField: (fieldId: number | undefined) => boolean,
): Promise<BigUint64Array[]> {
  const groups = (await openRowGroups(file)).filter(({ rows }) => rows > 0);
  if (!groups.every(({ fieldIds }) => isIdField(fieldIds?.get('trace_id'))))
    throw new ParquetError("the file's column trace_id isn't the table's");
  const hashes: BigUint64Array[] = [];
  while (groups.length > 0) {
    const read = await Promise.all(groups.splice(0, groupsAtOnce).map((group) => group.read(['trace_id'])));
    for (let columns = read.shift(); columns; columns = read.shift()) {
      const values = columns.get('trace_id')?.values;
      if (values?.kind !== 'text') throw new ParquetError('the file has no column trace_id with strings');
      hashes.push(hashesOf(values));
      await setImmediate();
    }
  }
  return hashes;
}
