import type { Column } from '@signaldb/columns';
import { columnOf } from '@signaldb/columns';
import { HashIndex } from '@signaldb/hash';
import { isSameText, type RowLists, rowsByKey, type TextValues, textOf } from '@signaldb/query-kit';
import { traceFingerprint } from '@signaldb/side-files/trace-index';

/** The traces with spans in a row group, numbered from 0 in the order of their first rows, and the rows of each. */
export interface GroupTraces extends RowLists {
  readonly count: number;
  /** The trace of each row. */
  readonly ofRow: Uint32Array;
  /** The fingerprints of the trace ids, as in trace-id filters. */
  readonly fingerprints: Uint32Array;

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
  const { numbers, firstValues, fingerprints, index } = internTexts(values);
  const ofRow = new Uint32Array(rowCount);
  if (ids.isIdentity) ofRow.set(numbers.subarray(1, rowCount + 1));
  else {
    const { codes } = ids;
    for (let row = 0; row < rowCount; row++) ofRow[row] = numbers[codes[row]!]!;
  }
  const count = firstValues.length;
  const { starts, rows } = rowsByKey(ofRow, count);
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
    for (let trace = index.find(fingerprint); trace >= 0; trace = index.findNext(trace)) found.unshift(trace);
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
  const values: TextValues = {
    kind: 'text',
    count: ids.length,
    bytes: Buffer.alloc(length, ids.join('')),
    starts,
    ends,
  };
  const codes = Uint32Array.from(ids, (_, i) => i + 1);
  return groupTraces(columnOf(values, codes), ids.length);
}

/** The size of a group's traces in a cache, in bytes. */
export const bytesOfTraces = ({ ofRow, count }: GroupTraces): number => 8 * ofRow.length + 32 * count;

interface Interned {
  /** For each value, the number of its text, from 0. */
  readonly numbers: Uint32Array;
  /** For each text, the first value that has it. */
  readonly firstValues: Uint32Array;
  readonly fingerprints: Uint32Array;
  /** Finds texts by their fingerprints. */
  readonly index: HashIndex;
}

function internTexts(values: TextValues): Interned {
  const { count, bytes, starts, ends } = values;
  const numbers = new Uint32Array(count + 1);
  const firstValues = new Uint32Array(count);
  const index = new HashIndex(count >> 3);
  for (let value = 1; value <= count; value++) {
    // Spans of the same trace are often adjacent.
    if (value > 1 && isSameText(values, value, values, value - 1)) {
      numbers[value] = numbers[value - 1]!;
      continue;
    }
    const fingerprint = traceFingerprint(bytes, starts[value]!, ends[value]!);
    let text = index.find(fingerprint);
    while (text >= 0 && !isSameText(values, value, values, firstValues[text]!)) text = index.findNext(text);
    if (text < 0) {
      text = index.add(fingerprint);
      firstValues[text] = value;
    }
    numbers[value] = text;
  }
  const fingerprints = new Uint32Array(index.size);
  for (let text = 0; text < index.size; text++) fingerprints[text] = index.hashOf(text);
  return { numbers, firstValues: firstValues.slice(0, index.size), fingerprints, index };
}
