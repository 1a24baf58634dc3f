import type { RowGroup } from '@signaldb/columns';
import type { Mask } from '@signaldb/query-kit';
import { keyOfLabels, type Labels, type Metrics, type TimeSteps } from '@signaldb/traceql';
import { keyOfQuery } from '../run/selections.ts';
import type { Spans } from '../spans/spans.ts';
import type { ExemplarPicker } from './exemplar-picker.ts';
import type { Measure } from './measures.ts';

/** What a metrics function has counted in a row group, in cells. The cell of a series and a step is series × steps + step. */
export interface GroupSummary {
  readonly steps: TimeSteps;
  /** The labels of each series. */
  readonly labels: readonly Labels[];
  /** For each cell, whether anything was counted in it. */
  readonly isUsed: Uint8Array;
  readonly measure: Measure;
  readonly exemplars: ExemplarPicker;
}

/** A summary has at most one cell for this many spans. With more cells, it would take as long as the spans themselves. */
const spansPerCellMin = 16;
/** The memory of a cell with its exemplar, and of a series besides the text of its labels. */
const [cellBytes, seriesBytes] = [300, 500];

/** The steps in which the selected spans of a group start. Undefined if there are too many for a summary. */
export function stepsOfGroup(spans: Spans, mask: Mask, stepNs: bigint): TimeSteps | undefined {
  const { starts, epoch } = spans;
  let [least, greatest] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (let row = 0; row < mask.length; row++) {
    if (mask[row] === 0) continue;
    const start = starts[row]!;
    if (start < least) least = start;
    if (start > greatest) greatest = start;
  }
  if (greatest < least) return undefined;
  const ceil = (time: bigint): bigint => time + (((-time % stepNs) + stepNs) % stepNs);
  const firstOfGroup = ceil(epoch + BigInt(least));
  const steps = Number((ceil(epoch + BigInt(greatest)) - firstOfGroup) / stepNs) + 1;
  return isWorthKeeping(steps, mask.length) ? { first: firstOfGroup, stepNs, count: steps } : undefined;
}

export const isWorthKeeping = (cells: number, spans: number): boolean => cells * spansPerCellMin <= spans;

/** Keeps summaries of row groups in the column cache, because dashboards ask the same again and again. */
export class GroupSummaries {
  readonly #key: string | undefined;

  constructor({ pipeline: _, ...metrics }: Metrics, { first, stepNs, count }: TimeSteps, hasExemplars: boolean) {
    // The steps of dashboards are multiples of their length, so they are the same in the next query. A single sample for
    // the whole range of a query can begin at any time.
    const hasCommonSteps = count > 1 && first % stepNs === 0n;
    this.#key = hasCommonSteps ? keyOfQuery({ metrics, stepNs, hasExemplars }) : undefined;
  }

  /** A summary that is kept. No column is read. */
  known(rows: RowGroup, selection: string): GroupSummary | undefined {
    return this.#key === undefined ? undefined : rows.known<GroupSummary | undefined>(this.#nameOf(selection))?.value;
  }

  #nameOf(selection: string): string {
    return `measured by ${this.#key} in ${selection}`;
  }

  /** The summary of the selected spans, from the cache or from `make`. Undefined if it isn't worth keeping. */
  of(spans: Spans, selection: string, make: () => GroupSummary | undefined): GroupSummary | undefined {
    if (this.#key === undefined) return undefined;
    return spans.derived(this.#nameOf(selection), () => {
      const value = make();
      const keyBytes = 2 * (this.#key!.length + selection.length) + seriesBytes;
      if (value === undefined) return { value, bytes: keyBytes };
      const { isUsed, labels, measure } = value;
      const labelBytes = labels.reduce((sum, own) => sum + seriesBytes + 2 * keyOfLabels(own).length, 0);
      return { value, bytes: keyBytes + isUsed.length * cellBytes + labelBytes + measure.bytes };
    });
  }
}
