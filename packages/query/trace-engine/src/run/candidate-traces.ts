// Numbering a group's traces and linking their spans takes half of a structural query's time. If few spans are candidates,
// a bitmap of their trace ids first leaves out nearly all rows of other traces.

import { count, type Mask, maskOf, noRows, rowsIn, viewOf } from '@signaldb/query-kit';
import { gatherSpans } from '../spans/gather-spans.ts';
import { Spans, sized } from '../spans/spans.ts';

/** Whole traces of a group, among which are all that have candidates. */
export interface CandidateTraces {
  readonly spans: Spans;
  readonly candidates: Mask;
  /** Converts a mask of these spans to one of the group. */
  inGroup(mask: Mask): Mask;
}

const rowsMin = 4096;
/** With greater shares of a group's rows, copying them saves nothing. */
const [candidateShareMax, rowShareMax] = [1 / 32, 1 / 4];
const hashBits = 17;

/** @param key identifies the candidates in the group's cache. Without it, all rows are kept */
export function candidateTraces(spans: Spans, candidates: Mask, key: string | undefined): CandidateTraces {
  const all = { spans, candidates, inGroup: (mask: Mask) => mask };
  if (key === undefined || spans.rows < rowsMin) return all;
  const rows = spans.derived(`rows of traces with ${key}`, () => sized(fewRowsOfTraces(spans, candidates)));
  if (rows.length === 0) return all;
  const { epoch, columns } = gatherSpans([{ spans, rows }]);
  return {
    spans: new Spans({
      rows: rows.length,
      epoch,
      columns,
      derived: (name, make) => spans.derived(`${name} with ${key}`, make),
    }),
    candidates: maskOf(rows.length, (i) => candidates[rows[i]!]!),
    inGroup(mask) {
      const ofGroup = noRows(spans.rows);
      for (let i = 0; i < rows.length; i++) ofGroup[rows[i]!] = mask[i]!;
      return ofGroup;
    },
  };
}

/** Empty if they would be many. */
function fewRowsOfTraces(spans: Spans, candidates: Mask): Uint32Array {
  if (count(candidates) > candidateShareMax * spans.rows) return new Uint32Array(0);
  const { values, codes } = spans.required('trace_id');
  if (values.kind !== 'text') return new Uint32Array(0);
  const [{ starts, ends }, view] = [values, viewOf(values.bytes)];
  // Some ids begin with a time or with zeros, but all end with random digits.
  function hashOf(row: number): number {
    const end = ends[codes[row]!]!;
    if (end - starts[codes[row]!]! < 8) return 0;
    return (
      (Math.imul(view.getInt32(end - 8), 0x85ebca6b) ^ Math.imul(view.getInt32(end - 4), 0x9e3779b1)) >>>
      (32 - hashBits)
    );
  }
  const isWanted = noRows(2 ** hashBits);
  for (const row of rowsIn(candidates)) isWanted[hashOf(row)] = 1;
  const kept = noRows(spans.rows);
  for (let row = 0; row < kept.length; row++) kept[row] = isWanted[hashOf(row)]!;
  return count(kept) > rowShareMax * spans.rows ? new Uint32Array(0) : rowsIn(kept);
}
