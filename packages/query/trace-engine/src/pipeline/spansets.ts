import type { Mask } from '@signaldb/query-kit';
import type { Value } from '@signaldb/traceql';
import type { Spans } from '../spans/spans.ts';

/** Information about a spanset for the answer: the value of `by()`, of `count()` and so on. */
export interface SpansetFact {
  readonly name: string;
  readonly value: Value;
}

/** Spansets of many traces. Every selected row belongs to one. Spansets may be empty. */
export interface Spansets {
  readonly mask: Mask;
  /** The spanset of each row. Only valid for selected rows. */
  readonly setOf: Uint32Array;
  readonly count: number;
  /** The facts of a spanset. Absent until a stage has added some. */
  readonly facts?: (set: number) => readonly SpansetFact[];
}

/** One spanset per trace, with the selected rows. */
export const spansetsOfTraces = ({ traces }: Spans, mask: Mask): Spansets => ({
  mask,
  setOf: traces.ofRow,
  count: traces.count,
});

/** Whether each spanset contains one of the rows. */
export function setsWith({ setOf, count }: Spansets, mask: Mask): Uint8Array {
  const found = new Uint8Array(count);
  for (let row = 0; row < mask.length; row++) if (mask[row] === 1) found[setOf[row]!] = 1;
  return found;
}
