import type { Column } from '@signaldb/columns';
import { isSameText, type TextValues, textOf } from '@signaldb/query-kit';
import { traceFingerprint } from '@signaldb/trace-index';

/** The traces with spans in a row group, numbered from 0 in the order of their first rows. */
export interface GroupTraces {
  readonly count: number;
  /** The trace of each row. */
  readonly ofRow: Uint32Array;
  /** The fingerprints of the trace ids, as in trace-id filters. */
  readonly fingerprints: Uint32Array;
  /** The rows of trace t are `rows[starts[t]]` to `rows[starts[t + 1] - 1]`, in ascending order. */
  readonly starts: Uint32Array;
  readonly rows: Uint32Array;
  /** In lower-case hexadecimal. */
  id(trace: number): string;
  /** Finds a trace of another group by its id; -1 if it has no row here. */
  find(traces: GroupTraces, trace: number): number;
  /** The traces with a fingerprint. There are several if ids have the same one. */
  withFingerprint(fingerprint: number): readonly number[];
  /** The ids, and for each trace the number of its id. */
  readonly ids: TextValues;
  readonly idOf: Uint32Array;
}

/** Finds the traces in a column of trace ids, in which several value numbers may stand for the same id. */
export function groupTraces(ids: Column, rowCount: number): GroupTraces {
  const { values } = ids;
  if (values.kind !== 'text') throw new TypeError(`trace ids have to be text, not ${values.kind}`);
  const interned = internTexts(values);
  const { numbers, firstValues, fingerprints, slots } = interned;
  const ofRow = new Uint32Array(rowCount);
  if (ids.isIdentity) ofRow.set(numbers.subarray(1, rowCount + 1));
  else {
    const { codes } = ids;
    for (let row = 0; row < rowCount; row++) ofRow[row] = numbers[codes[row]!]!;
  }
  const count = firstValues.length;
  const { starts, rows } = rowsByGroup(ofRow, count);
  return {
    count,
    ofRow,
    fingerprints,
    starts,
    rows,
    ids: values,
    idOf: firstValues,
    id: (trace) => textOf(values, firstValues[trace]!),
    find(traces, trace) {
      const isSame = (own: number) => isSameText(values, firstValues[own]!, traces.ids, traces.idOf[trace]!);
      return withFingerprint(traces.fingerprints[trace]!).find(isSame) ?? -1;
    },
    withFingerprint,
  };

  function withFingerprint(fingerprint: number): number[] {
    const found: number[] = [];
    const mask = slots.length - 1;
    for (let slot = fingerprint & mask; slots[slot] !== 0; slot = (slot + 1) & mask)
      if (fingerprints[slots[slot]! - 1] === fingerprint) found.push(slots[slot]! - 1);
    return found;
  }
}

/** Traces of which only the ids are known, in the given order. */
export function tracesOfIds(ids: readonly string[]): GroupTraces {
  const length = ids.reduce((sum, id) => sum + id.length, 0);
  const [starts, ends] = [new Uint32Array(ids.length + 1), new Uint32Array(ids.length + 1)];
  let at = 0;
  ids.forEach((id, i) => {
    starts[i + 1] = at;
    ends[i + 1] = at += id.length;
  });
  const column: Column = {
    length: ids.length,
    lists: [],
    values: { kind: 'text', count: ids.length, bytes: Buffer.alloc(length, ids.join('')), starts, ends },
    isIdentity: true,
    codes: Uint32Array.from(ids, (_, i) => i + 1),
  };
  return groupTraces(column, ids.length);
}

/** The size of a group's traces in a cache, in bytes. */
export const bytesOfTraces = ({ ofRow, count }: GroupTraces): number => 8 * ofRow.length + 20 * count;

/** Rows ordered by group. Rows of the same group keep their order. */
export function rowsByGroup(groupOf: Uint32Array, count: number): { starts: Uint32Array; rows: Uint32Array } {
  const starts = new Uint32Array(count + 1);
  for (let row = 0; row < groupOf.length; row++) starts[groupOf[row]! + 1]!++;
  for (let group = 0; group < count; group++) starts[group + 1]! += starts[group]!;
  const next = starts.slice();
  const rows = new Uint32Array(groupOf.length);
  for (let row = 0; row < groupOf.length; row++) rows[next[groupOf[row]!]!++] = row;
  return { starts, rows };
}

interface Interned {
  /** For each value, the number of its text, from 0. */
  readonly numbers: Uint32Array;
  /** For each text, the first value that has it. */
  readonly firstValues: Uint32Array;
  readonly fingerprints: Uint32Array;
  /**
   * A hash table with the number + 1 of each text, searched from the slot of its fingerprint to the next 0. The number
   * of slots is a power of two.
   */
  readonly slots: Uint32Array;
}

function internTexts(values: TextValues): Interned {
  const { count, bytes, starts, ends } = values;
  const numbers = new Uint32Array(count + 1);
  const firstValues = new Uint32Array(count);
  const fingerprints = new Uint32Array(count);
  const mask = 2 ** Math.ceil(Math.log2(count * 2 + 2)) - 1;
  const slots = new Uint32Array(mask + 1); // text number + 1
  let texts = 0;
  for (let value = 1; value <= count; value++) {
    // Spans of the same trace are often adjacent.
    if (value > 1 && isSameText(values, value, values, value - 1)) {
      numbers[value] = numbers[value - 1]!;
      continue;
    }
    const fingerprint = traceFingerprint(bytes, starts[value]!, ends[value]!);
    let slot = fingerprint & mask;
    for (; slots[slot] !== 0; slot = (slot + 1) & mask) {
      const text = slots[slot]! - 1;
      if (fingerprints[text] === fingerprint && isSameText(values, value, values, firstValues[text]!)) break;
    }
    if (slots[slot] === 0) {
      firstValues[texts] = value;
      fingerprints[texts] = fingerprint;
      slots[slot] = ++texts;
    }
    numbers[value] = slots[slot]! - 1;
  }
  return {
    numbers,
    firstValues: firstValues.slice(0, texts),
    fingerprints: fingerprints.slice(0, texts),
    slots,
  };
}
