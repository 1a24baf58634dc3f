// compare(): for each attribute, a count of its values by step, in the selection and in the baseline.
import { fnv1a } from '@signaldb/hash';
import { type Mask, noRows, TimeSlice } from '@signaldb/query-kit';
import {
  type Compare,
  type Field,
  fieldsOfPipeline,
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
import { type CollectOptions, type Collector, collect } from '../metrics/collect.ts';
import { type SteppedRows, stepsOfRows } from '../metrics/steps-of-rows.ts';
import { pathsOfExpression, pathsOfField, pathsOfPipeline } from '../run/paths.ts';
import { keepStartsIn } from '../run/times.ts';
import type { Spans } from '../spans/spans.ts';
import {
  attributesIn,
  type BinnedRows,
  type Cohorts,
  checkAttributeCount,
  countField,
  countOverflow,
  overflowPaths,
  rootFields,
  spanFields,
} from './count-attributes.ts';
import { ValueCounts } from './value-counts.ts';

const cohortNames = ['baseline', 'selection'] as const;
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

/** @param options `onCut` is called if attributes are left out. @throws QueryError */
export async function evaluateCompare(
  node: Compare,
  options: CollectOptions & { readonly steps: TimeSteps; readonly onCut: () => void },
): Promise<SparseSeries[]> {
  const comparer = new SpanComparer(node, {
    ...options,
    valueBytesMax: options.tenants[0]?.tenant.traceLimit?.sideBytesMax,
  });
  for (const pass of comparer.passes) await collect(node, pass, options);
  if (comparer.restartUncertain()) for (const pass of comparer.passes) await collect(node, pass, options);
  return comparer.finish(options.onCut);
}

/** Compares how often each value of each attribute occurs in selected spans and in the others. */
export class SpanComparer {
  readonly #compare: Compare;
  readonly #steps: TimeSteps;
  readonly #counts = new Map<string, Cohorts>();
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
    if (!planOf(pipeline).isOfSpanAlone || !isOfSpanAlone(selection)) return [this.#pass({ spans: true, roots: true })];
    const passes: Collector[] = [];
    if (this.#only === undefined || [...this.#only].some((label) => !rootLabels.includes(label)))
      passes.push(this.#pass({ spans: true }));
    if (rootLabels.some((label) => this.#wants(label))) passes.push(this.#pass({ roots: true }));
    return passes;
  }

  /** Counts the spans' own fields and attributes, the fields of their roots, or both. */
  #pass({ spans: ofSpans = false, roots = false }): Collector {
    const { pipeline, selection } = this.#compare;
    // Only whole traces need the ids, which are a third of a file.
    const ofPipeline = roots
      ? pathsOfPipeline(pipeline)
      : ['start_time', ...fieldsOfPipeline(pipeline).flatMap(pathsOfField)];
    const fields = () =>
      [...(ofSpans ? [...spanFields, ...this.#inColumns.values()] : []), ...(roots ? rootFields : [])].filter((field) =>
        this.#wants(labelOf(field)),
      );
    return {
      needsWholeTraces: roots,
      paths: (group) => {
        if (ofSpans) for (const field of attributesIn(group.rows)) this.#inColumns.set(labelOf(field), field);
        const paths = [...ofPipeline, ...pathsOfExpression(selection), ...fields().flatMap(pathsOfField)];
        return ofSpans ? [...paths, ...overflowPaths] : paths;
      },
      add: async (spans, mask) => {
        const rows = this.#binRows(spans, mask);
        if (rows === undefined) return;
        for (const field of fields()) {
          await this.#timeSlice.pause();
          countField(spans, field, rows, () => this.#countsOf(labelOf(field)));
        }
        const isUncounted = (label: string) => this.#wants(label) && !this.#inColumns.has(label);
        if (ofSpans) countOverflow(spans, rows, (label) => (isUncounted(label) ? this.#countsOf(label) : undefined));
        this.#forgetRareValues();
      },
    };
  }

  /**
   * Resets the attributes whose listed values may lack spans, and returns whether there are any. From then on, the passes
   * count only them.
   */
  restartUncertain(): boolean {
    const uncertain = [...this.#counts].filter(([, cohorts]) =>
      cohorts.some((one) => !one.isCertain(this.#compare.top)),
    );
    this.#only = new Set(uncertain.map(([label]) => label));
    for (const [, cohorts] of uncertain) for (const counts of cohorts) counts.restart();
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
    return this.#counts.get(label)!.flatMap((counts, cohort) => {
      const result = counts.result(this.#compare.top);
      if (result === undefined) return [];
      const listed = result.listed.map(({ value, samples }) => series(cohortNames[cohort]!, value, samples));
      return [...listed, series(`${cohortNames[cohort]}_total`, undefined, result.total)];
    });
  }

  #wants(label: string): boolean {
    return (this.#only?.has(label) ?? true) && isInShare(label, this.#compare.share);
  }

  #binRows(spans: Spans, found: Mask): BinnedRows | undefined {
    const { selection, within } = this.#compare;
    const stepped = stepsOfRows(spans, found, this.#steps);
    if (stepped === undefined) return undefined;
    const selected = selectSpans(spans, selection);
    if (within !== undefined) keepStartsIn(spans, { min: within.from + 1n, max: within.to }, selected);
    return binRows(stepped, selected);
  }

  #countsOf(label: string): Cohorts {
    const { count } = this.#steps;
    if (!this.#counts.has(label)) this.#counts.set(label, [new ValueCounts(count), new ValueCounts(count)]);
    checkAttributeCount(this.#counts.size);
    return this.#counts.get(label)!;
  }

  #forgetRareValues(): void {
    const all = [...this.#counts.values()].flat();
    for (const counts of all) counts.forgetUnlisted();
    for (let bytes = all.reduce((sum, counts) => sum + counts.bytes, 0); bytes > this.#valueBytesMax; ) {
      const largest = all.reduce((a, b) => (b.bytes > a.bytes ? b : a));
      bytes -= largest.bytes;
      largest.forgetRare();
      bytes += largest.bytes;
    }
  }
}

function binRows({ rows, steps }: SteppedRows, selected: Mask): BinnedRows {
  let [firstStep, lastStep] = [steps[0]!, steps[0]!];
  for (let i = 0; i < steps.length; i++) {
    if (steps[i]! < firstStep) firstStep = steps[i]!;
    if (steps[i]! > lastStep) lastStep = steps[i]!;
  }
  const sizes = new Int32Array(2 * (lastStep - firstStep + 1));
  const [mask, bins] = [noRows(selected.length), new Int32Array(selected.length).fill(sizes.length)];
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    mask[row] = 1;
    bins[row] = 2 * (steps[i]! - firstStep) + selected[row]!;
    sizes[bins[row]!]!++;
  }
  return { mask, bins, firstStep, sizes };
}
