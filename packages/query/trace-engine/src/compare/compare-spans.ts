// compare() by a scan: for each attribute, a count of its values by step, in the selection and in the baseline.
import { fnv1a } from '@signaldb/hash';
import { and, type Mask, rowsIn, TimeSlice } from '@signaldb/query-kit';
import {
  type Compare,
  type Field,
  isOfSpanAlone,
  labelOf,
  planOf,
  type SampleRuns,
  type SparseSeries,
  samplesMax,
  type TimeSteps,
  type Value,
} from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import type { Collector } from '../metrics/collect.ts';
import { stepsOfRows } from '../metrics/steps-of-rows.ts';
import { pathsOfExpression, pathsOfField, pathsOfPipeline } from '../run/paths.ts';
import { keepStartsIn } from '../run/times.ts';
import type { Spans } from '../spans/spans.ts';
import {
  attributesIn,
  type BinnedRows,
  checkAttributeCount,
  countField,
  countOverflow,
  overflowPaths,
  rootFields,
  spanFields,
} from './count-attributes.ts';
import { addStored, type MappedCounts } from './stored-counts.ts';
import { binOf, cohortNames, cohorts, ValueCounts } from './value-counts.ts';

const valueBytesDefault = 128 << 20;
const rootLabels = rootFields.map(labelOf);

/** The fields of the root are in one share, because they need a pass of their own. */
function isInShare(label: string, share: Compare['share']): boolean {
  if (share === undefined) return true;
  const bytes = Buffer.from(label);
  const hash = rootLabels.includes(label) ? 0 : fnv1a(bytes, 0, bytes.length) >>> 8;
  return hash % share.count === share.index;
}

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
  /** The attributes that have a column in any row group, by their labels. */
  readonly #inColumns = new Map<string, Field>();
  /** If only some attributes are counted: their labels. */
  #only: ReadonlySet<string> | undefined;
  readonly #timeSlice: TimeSlice;
  readonly #valueBytesMax: number;

  constructor(compare: Compare, { steps, valueBytesMax = valueBytesDefault, signal }: CompareOptions) {
    this.#compare = compare;
    this.#steps = steps;
    this.#valueBytesMax = valueBytesMax;
    this.#timeSlice = new TimeSlice(signal);
  }

  /**
   * The passes over the spans. The fields of the root need whole traces, which may have to be collected from several row
   * groups. So they get a pass of their own that reads few columns, unless the query needs whole traces anyway.
   */
  get passes(): readonly Collector[] {
    const { pipeline, selection } = this.#compare;
    if (!planOf(pipeline).isOfSpanAlone || !isOfSpanAlone(selection)) return [this.pass({ spans: true, roots: true })];
    const passes: Collector[] = [];
    if (this.#only === undefined || [...this.#only].some((label) => !rootLabels.includes(label)))
      passes.push(this.pass({ spans: true }));
    if (rootLabels.some((label) => this.#wants(label))) passes.push(this.pass({ roots: true }));
    return passes;
  }

  /** Counts the spans' own fields and attributes, the fields of their roots, or both. A weight of -1 subtracts. */
  pass({ spans: ofSpans = false, roots = false, weight = 1 as 1 | -1 }): Collector {
    const { pipeline, selection } = this.#compare;
    const fields = () =>
      [...(ofSpans ? [...spanFields, ...this.#inColumns.values()] : []), ...(roots ? rootFields : [])].filter((field) =>
        this.#wants(labelOf(field)),
      );
    return {
      needsWholeTraces: roots,
      paths: (group) => {
        if (ofSpans) for (const field of attributesIn(group.rows)) this.#inColumns.set(labelOf(field), field);
        const paths = [
          ...pathsOfPipeline(pipeline),
          ...pathsOfExpression(selection),
          ...fields().flatMap(pathsOfField),
        ];
        return ofSpans ? [...paths, ...overflowPaths] : paths;
      },
      add: async (spans, mask) => {
        const rows = this.#binRows(spans, mask, weight);
        if (rows === undefined) return;
        for (const field of fields()) {
          await this.#timeSlice.pause();
          countField(spans, field, rows, () => this.#countsOf(labelOf(field)));
          this.#forgetRareValues();
        }
        if (!ofSpans) return;
        const isUncounted = (label: string) => this.#wants(label) && !this.#inColumns.has(label);
        countOverflow(spans, rows, (label) => (isUncounted(label) ? this.#countsOf(label) : undefined));
        this.#forgetRareValues();
      },
    };
  }

  /** Adds the stored counts of a row group. @throws QueryError */
  async addStored(stored: MappedCounts, { withRoots }: { readonly withRoots: boolean }): Promise<void> {
    await this.#timeSlice.pause();
    for (const attribute of stored.attributes)
      if (this.#wants(attribute.label) && (withRoots || !rootLabels.includes(attribute.label)))
        addStored(attribute, stored, () => this.#countsOf(attribute.label));
    this.#forgetRareValues();
  }

  /**
   * Stored counts omit rare values. Forgets the attributes whose result may depend on these, and returns whether there
   * are any. From then on, the passes count only them.
   */
  forgetUncertain(): boolean {
    const { top } = this.#compare;
    const uncertain = [...this.#counts].filter(([, counts]) => cohorts.some((one) => !counts.isCertain(one, top)));
    this.#only = new Set(uncertain.map(([label]) => label));
    for (const label of this.#only) this.#counts.delete(label);
    return uncertain.length > 0;
  }

  /** If the series have too many samples, those of the last attributes are left out, and `onCut` is called. */
  finish(onCut: () => void): SparseSeries[] {
    const series: SparseSeries[] = [];
    for (const label of [...this.#counts.keys()].sort()) {
      const own = this.#seriesOf(label);
      if ((series.length + own.length) * this.#steps.count > samplesMax) {
        onCut();
        break;
      }
      for (const one of own) series.push(one);
    }
    return series;
  }

  #seriesOf(label: string): SparseSeries[] {
    const series = (metaType: string, value: Value, samples: SampleRuns): SparseSeries => {
      const labels = [['__meta_type', metaType] as const, [label, value] as const];
      return { labels, samples, exemplars: [] };
    };
    return cohorts.flatMap((cohort) => {
      const result = this.#counts.get(label)!.result(cohort, this.#compare.top);
      if (result === undefined) return [];
      const listed = result.listed.map(({ value, samples }) => series(cohortNames[cohort], value, samples));
      return [...listed, series(`${cohortNames[cohort]}_total`, undefined, result.total)];
    });
  }

  #wants(label: string): boolean {
    return (this.#only?.has(label) ?? true) && isInShare(label, this.#compare.share);
  }

  #binRows(spans: Spans, found: Mask, weight: 1 | -1): BinnedRows | undefined {
    const { selection, within } = this.#compare;
    const stepped = stepsOfRows(spans, found, this.#steps);
    if (stepped === undefined) return undefined;
    const { mask, steps, first, count } = stepped;
    const selected = and(selectSpans(spans, selection), mask);
    if (within !== undefined) keepStartsIn(spans, { min: within.from + 1n, max: within.to }, selected);
    const bins = new Uint32Array(mask.length);
    for (let row = 0; row < bins.length; row++) bins[row] = binOf(steps[row]! - first, selected[row]!);
    return { mask, rows: rowsIn(mask), bins, firstBin: binOf(first, 0), binCount: binOf(count, 0), weight };
  }

  #countsOf(label: string): ValueCounts {
    if (!this.#counts.has(label)) this.#counts.set(label, new ValueCounts(this.#steps.count));
    checkAttributeCount(this.#counts.size);
    return this.#counts.get(label)!;
  }

  #forgetRareValues(): void {
    let bytes = 0;
    for (const { values } of this.#counts.values()) bytes += values.bytes;
    while (bytes > this.#valueBytesMax) {
      const largest = [...this.#counts.values()].reduce((a, b) => (b.values.bytes > a.values.bytes ? b : a));
      bytes -= largest.values.bytes;
      largest.forgetRare();
      bytes += largest.values.bytes;
    }
  }
}
