import { and, type Mask, rowsIn, TimeSlice } from '@signaldb/query-kit';
import { type Compare, type Field, labelOf, planOf, type Series, type TimeSteps, type Value } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import type { Collector } from '../metrics/collector.ts';
import { samplesMax } from '../metrics/series-table.ts';
import { stepsOfRows } from '../metrics/steps-of-rows.ts';
import { pathsOfExpression, pathsOfField, pathsOfPipeline } from '../run/paths.ts';
import { isOfSpanAlone } from '../run/pipeline-run.ts';
import type { SpanGroup } from '../run/span-group.ts';
import { keepStartsIn } from '../run/times.ts';
import type { Spans } from '../spans/spans.ts';
import {
  attributesIn,
  type CountedRows,
  countField,
  countOverflow,
  expectRoomBeside,
  ofRoots,
  ofSpans,
  overflowPaths,
} from './count-attributes.ts';
import { addStored, type StoredCells } from './stored-counts.ts';
import { type Side, sides, ValueCounts } from './value-counts.ts';

const valueBytesDefault = 128 << 20;
const rootLabels = ofRoots.map(labelOf);

export interface CompareOptions {
  readonly steps: TimeSteps;
  /** The memory for the values of all attributes together. If they take more, rare ones are forgotten. */
  readonly valueBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Compares how often each value of each attribute occurs in selected spans and in the others. */
export class SpanComparer {
  readonly #compare: Compare;
  readonly #steps: TimeSteps;
  readonly #counts = new Map<string, ValueCounts>();
  /** The attributes that have columns in any group, by their labels. */
  readonly #inColumns = new Map<string, Field>();
  /** If only some attributes are counted: their labels. */
  #only: ReadonlySet<string> | undefined;
  readonly #slice: TimeSlice;
  readonly #valueBytesMax: number;

  constructor(compare: Compare, { steps, valueBytesMax = valueBytesDefault, signal }: CompareOptions) {
    this.#compare = compare;
    this.#steps = steps;
    this.#valueBytesMax = valueBytesMax;
    this.#slice = new TimeSlice(signal);
  }

  /**
   * The passes over the spans. The names of roots need whole traces, which may have to be collected from several groups. So
   * they get a pass of their own that reads few columns, unless the query needs whole traces anyway.
   */
  get passes(): readonly Collector[] {
    const { isPerSpan, facts } = planOf(this.#compare.pipeline);
    if (!isPerSpan || facts.size > 0 || !isOfSpanAlone(this.#compare.selection))
      return [this.#pass([...ofSpans, ...ofRoots], true)];
    const needsSpans = this.#only === undefined || [...this.#only].some((label) => !rootLabels.includes(label));
    const needsRoots = rootLabels.some((label) => this.#wants(label));
    return [...(needsSpans ? [this.spanPass] : []), ...(needsRoots ? [this.rootPass()] : [])];
  }

  get spanPass(): Collector {
    return this.#pass(ofSpans, true);
  }

  /** @param weight -1 takes back what was counted */
  rootPass(weight: 1 | -1 = 1): Collector {
    return this.#pass(ofRoots, false, weight);
  }

  #pass(fields: readonly Field[], hasAttributes: boolean, weight: 1 | -1 = 1): Collector {
    const { pipeline, selection } = this.#compare;
    const wanted = () =>
      [...fields, ...(hasAttributes ? this.#inColumns.values() : [])].filter((field) => this.#wants(labelOf(field)));
    return {
      needsWholeTraces: fields.includes(ofRoots[0]!),
      paths: (group: SpanGroup) => {
        if (hasAttributes) for (const field of attributesIn(group.rows)) this.#inColumns.set(labelOf(field), field);
        return [
          ...pathsOfPipeline(pipeline),
          ...pathsOfExpression(selection),
          ...wanted().flatMap(pathsOfField),
          ...(hasAttributes ? overflowPaths : []),
        ];
      },
      add: async (spans, mask) => {
        const rows = this.#rowsOf(spans, mask, weight);
        if (rows === undefined) return;
        for (const field of wanted()) {
          await this.#slice.pause();
          countField(spans, field, rows, () => this.#countsOf(labelOf(field)));
          this.#forgetRareValues();
        }
        if (!hasAttributes) return;
        const isLeft = (label: string) => this.#wants(label) && !this.#inColumns.has(label);
        countOverflow(spans, rows, (label) => (isLeft(label) ? this.#countsOf(label) : undefined));
        this.#forgetRareValues();
      },
    };
  }

  #wants(label: string): boolean {
    return this.#only?.has(label) ?? true;
  }

  #rowsOf(spans: Spans, found: Mask, weight: 1 | -1): CountedRows | undefined {
    const { selection, within } = this.#compare;
    const stepped = stepsOfRows(spans, found, this.#steps);
    if (stepped === undefined) return undefined;
    const { mask, steps, first, count } = stepped;
    const selected = and(selectSpans(spans, selection), mask);
    if (within !== undefined) keepStartsIn(spans, { min: within.from + 1n, max: within.to }, selected);
    const cells = new Uint32Array(mask.length);
    for (let row = 0; row < cells.length; row++) cells[row] = 2 * (steps[row]! - first) + selected[row]!;
    return { mask, rows: rowsIn(mask), cells, width: 2 * count, first, weight };
  }

  /** Adds the stored counts of a row group. @throws QueryError */
  async addStored(stored: StoredCells, withRoots: boolean): Promise<void> {
    await this.#slice.pause();
    for (const attribute of stored.attributes)
      if (withRoots || !rootLabels.includes(attribute.label))
        addStored(attribute, stored, () => this.#countsOf(attribute.label));
    this.#forgetRareValues();
  }

  /**
   * Stored counts lack rare values. Forgets the attributes whose answer may depend on these, and returns whether there are
   * any. From then on, the passes count only them.
   */
  forgetUncertain(): boolean {
    const { top } = this.#compare;
    const uncertain = [...this.#counts].filter(([, counts]) => !sides.every((side) => counts.isCertain(side, top)));
    this.#only = new Set(uncertain.map(([label]) => label));
    for (const label of this.#only) this.#counts.delete(label);
    return uncertain.length > 0;
  }

  #countsOf(label: string): ValueCounts {
    let counts = this.#counts.get(label);
    if (counts === undefined) {
      expectRoomBeside(this.#counts.size);
      counts = new ValueCounts(this.#steps.count);
      this.#counts.set(label, counts);
    }
    return counts;
  }

  #forgetRareValues(): void {
    let sum = 0;
    for (const { bytes } of this.#counts.values()) sum += bytes;
    while (sum > this.#valueBytesMax) {
      const largest = [...this.#counts.values()].reduce((a, b) => (b.bytes > a.bytes ? b : a));
      sum -= largest.bytes;
      largest.forgetRare();
      sum += largest.bytes;
    }
  }

  /** If the series have too many samples, those of the last attributes are left out. */
  finish(): { readonly series: Series[]; readonly isCut: boolean } {
    const { top } = this.#compare;
    let room = Math.floor(samplesMax / this.#steps.count);
    const series: Series[] = [];
    for (const [name, counts] of [...this.#counts].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const listed = sides.map((side) => counts.listed(side, top));
      room -= listed.reduce((sum, own) => sum + (own ? own.length + 1 : 0), 0);
      if (room < 0) return { series, isCut: true };
      for (const [i, side] of sides.entries())
        if (listed[i]) for (const one of seriesOf(name, side, counts, listed[i])) series.push(one);
    }
    return { series, isCut: false };
  }
}

function seriesOf(name: string, side: Side, counts: ValueCounts, listed: readonly number[]): Series[] {
  const { values, total } = counts.summary(side, listed);
  const series = (metaType: string, value: Value, samples: Float64Array): Series => ({
    labels: [
      ['__meta_type', metaType],
      [name, value],
    ],
    samples: [...samples],
    exemplars: [],
  });
  return [
    ...values.map(({ value, counts: own }) => series(side, value, own)),
    series(`${side}_total`, undefined, total),
  ];
}
