import { type Mask, noRows, rowsIn } from '@signaldb/query-kit';
import { type Exemplar, type Labels, type Metrics, type Series, stepOf, type TimeSteps } from '@signaldb/traceql';
import { pathsOfMetrics } from '../run/paths.ts';
import { isOfSpanAlone } from '../run/pipeline-run.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { Spans } from '../spans/spans.ts';
import { durationsOf } from '../spans/trace-facts.ts';
import { countsPath, nsPerSecond } from '../summary/format.ts';
import { type CountedSeconds, countedSeconds } from '../summary/read-summary.ts';
import { ExemplarPicker } from './exemplar-picker.ts';
import { GroupSummaries, type GroupSummary, isWorthKeeping, stepsOfGroup } from './group-summary.ts';
import { createMeasure, type Measure, type Part } from './measures.ts';
import { numbersOfRows } from './numbers-of-rows.ts';
import { exactMax } from './quantiles.ts';
import { SeriesTable, TooManySeriesError } from './series-table.ts';
import { stepsOfRows } from './steps-of-rows.ts';

export interface MeasureOptions {
  readonly steps: TimeSteps;
  readonly seriesMax: number;
  /** The greatest number of exemplars per series. */
  readonly exemplarsMax: number;
}

/** Some rows, and the group and the step of every row. */
interface PlacedRows {
  readonly rows: Uint32Array;
  readonly groupOf: Uint32Array;
  readonly stepOfRow: Int32Array;
}

/** Spans that are only counted have no numbers. */
const noNumbers = new Float64Array(0);
const noCells = new Uint32Array(0);

/** Converts matching spans to the series of one metrics function. */
export class SpanMeasurer {
  readonly #metrics: Metrics;
  readonly #options: MeasureOptions;
  /** Spans with equal values of `by()`. */
  readonly #groups: SeriesTable;
  readonly #measure: Measure;
  readonly #exemplars: ExemplarPicker;
  /** The number of slots into which the time range is divided. Each series has at most one exemplar for each slot. */
  readonly #slots: number;
  /** For each step of the answer, the number of its slot. */
  readonly #slotOf: Uint32Array;
  readonly #summaries: GroupSummaries;
  readonly paths: (group: SpanGroup) => readonly string[];
  readonly needsWholeTraces: boolean;

  constructor(metrics: Metrics, options: MeasureOptions) {
    this.#metrics = metrics;
    this.#options = options;
    this.#groups = new SeriesTable(options.seriesMax);
    this.#measure = createMeasure(metrics, options.steps, options.seriesMax);
    this.#exemplars = new ExemplarPicker(metrics.function === 'min_over_time' ? 'least' : 'greatest');
    const { count } = options.steps;
    this.#slots = Math.min(options.exemplarsMax, count);
    this.#slotOf = Uint32Array.from({ length: count }, (_, step) => Math.floor((step * this.#slots) / count));
    this.#summaries = new GroupSummaries(metrics, options.steps, this.#slots > 0);
    const paths = pathsOfMetrics(metrics);
    this.paths = ({ hasExamples }) => (hasExamples ? [...paths, countsPath] : paths);
    this.needsWholeTraces = [metrics.field, ...metrics.by].some((expression) => !isOfSpanAlone(expression));
  }

  /** `selection` is the same for the same mask of the same spans. @throws TooManySeriesError */
  add(spans: Spans, mask: Mask, selection?: string): void {
    const counted = countedSeconds(spans);
    if (counted !== undefined) {
      this.#addExamples(spans, mask, counted);
      return;
    }
    const summary =
      selection === undefined ? undefined : this.#summaries.of(spans, selection, () => this.#summarize(spans, mask));
    if (summary === undefined) this.#addRows(spans, mask);
    else this.#addSummary(summary);
  }

  hasKept({ rows }: SpanGroup, selection: string): boolean {
    return this.#summaries.known(rows, selection) !== undefined;
  }

  /** @throws TooManySeriesError */
  addKept({ rows }: SpanGroup, selection: string): boolean {
    const summary = this.#summaries.known(rows, selection);
    if (summary !== undefined) this.#addSummary(summary);
    return summary !== undefined;
  }

  #summarize(spans: Spans, mask: Mask): GroupSummary | undefined {
    const steps = stepsOfGroup(spans, mask, this.#options.steps.stepNs);
    if (steps === undefined) return undefined;
    const exemplarsMax = this.#slots > 0 ? steps.count : 0;
    // With more series than this, the summary would take more memory than the spans.
    const seriesMax = Math.floor(spans.rows / steps.count);
    const own = new SpanMeasurer(this.#metrics, { steps, seriesMax, exemplarsMax });
    let cells: Uint32Array;
    try {
      cells = own.#addRows(spans, mask);
    } catch (error) {
      if (error instanceof TooManySeriesError) return undefined;
      throw error;
    }
    const { labels } = own.#groups;
    if (cells.length > exactMax || !isWorthKeeping(labels.length * steps.count, spans.rows)) return undefined;
    const isUsed = new Uint8Array(labels.length * steps.count);
    for (const cell of cells) isUsed[cell] = 1;
    return { steps, labels, isUsed, measure: own.#measure, exemplars: own.#exemplars };
  }

  #addSummary({ steps: own, labels, isUsed, measure, exemplars }: GroupSummary): void {
    const { steps } = this.#options;
    const offset = Number((own.first - steps.first) / steps.stepNs);
    const [cells, slots] = [new Int32Array(isUsed.length).fill(-1), new Int32Array(isUsed.length).fill(-1)];
    for (let cell = 0; cell < isUsed.length; cell++) {
      const step = (cell % own.count) + offset;
      if (isUsed[cell] === 0 || step < 0 || step >= steps.count) continue;
      const group = this.#groups.numberOf(labels[Math.floor(cell / own.count)]!);
      cells[cell] = group * steps.count + step;
      slots[cell] = group * this.#slots + this.#slotOf[step]!;
    }
    this.#measure.merge(measure, cells);
    if (this.#slots > 0) this.#exemplars.merge(exemplars, slots);
  }

  /** Returns the cells that have got a number. */
  #addRows(spans: Spans, mask: Mask): Uint32Array {
    const { steps } = this.#options;
    const { field, by } = this.#metrics;
    const stepped = stepsOfRows(spans, mask, steps);
    if (stepped === undefined) return noCells;
    const { steps: stepOfRow, mask: counted } = stepped;
    const groupOf = this.#groups.seriesOfRows(spans, by, counted);
    const { rows, numbers } =
      field === undefined ? { rows: rowsIn(counted), numbers: noNumbers } : numbersOfRows(spans, field, counted);
    const cells = new Uint32Array(rows.length);
    for (let i = 0; i < cells.length; i++) cells[i] = groupOf[rows[i]!]! * steps.count + stepOfRow[rows[i]!]!;
    this.#measure.add(cells, numbers);
    if (this.#slots > 0) this.#offer(spans, { rows, groupOf, stepOfRow }, field && numbers);
    return cells;
  }

  /** Counts the spans that the selected examples of a summary stand for. */
  #addExamples(spans: Spans, mask: Mask, { rows, seconds, counts }: CountedSeconds): void {
    const { steps } = this.#options;
    const [first, length] = [Number(steps.first / nsPerSecond), Number(steps.stepNs / nsPerSecond)];
    const [cells, weights] = [new Uint32Array(rows.length), new Uint32Array(rows.length)];
    const own = new Uint32Array(rows.length);
    const counted = noRows(spans.rows);
    let size = 0;
    for (let i = 0; i < rows.length; i++) {
      const step = Math.ceil((seconds[i]! - first) / length);
      if (mask[rows[i]!] === 0 || step < 0 || step >= steps.count) continue;
      counted[rows[i]!] = 1;
      own[size] = rows[i]!;
      weights[size] = counts[i]!;
      cells[size++] = step;
    }
    if (size === 0) return;
    const groupOf = this.#groups.seriesOfRows(spans, this.#metrics.by, counted);
    for (let i = 0; i < size; i++) cells[i]! += groupOf[own[i]!]! * steps.count;
    const numbers = this.#metrics.field === undefined ? noNumbers : durationsOfRows(spans, own.subarray(0, size));
    this.#measure.add(cells.subarray(0, size), numbers, weights);
    const stepped = this.#slots > 0 ? stepsOfRows(spans, counted, steps) : undefined;
    if (stepped) this.#offer(spans, { rows: rowsIn(stepped.mask), groupOf, stepOfRow: stepped.steps });
  }

  /** Offers rows as exemplars. Without numbers, the longest spans are chosen. */
  #offer(spans: Spans, { rows, groupOf, stepOfRow }: PlacedRows, numbers = durationsOfRows(spans, rows)): void {
    const slots = new Uint32Array(rows.length);
    for (let i = 0; i < slots.length; i++)
      slots[i] = groupOf[rows[i]!]! * this.#slots + this.#slotOf[stepOfRow[rows[i]!]!]!;
    this.#exemplars.offer(spans, rows, slots, numbers);
  }

  /** The series, some of which may have no sample. @throws TooManySeriesError */
  finish(): Series[] {
    const { seriesMax } = this.#options;
    const { labels } = this.#groups;
    if (labels.length * this.#metrics.quantiles.length > seriesMax) throw new TooManySeriesError(seriesMax);
    const parts = this.#measure.parts();
    return labels.flatMap((own, group) =>
      parts
        .filter(({ isOf }) => isOf?.(group) ?? true)
        .map((part) => this.#seriesOf(part.label ? [...own, part.label] : own, group, part)),
    );
  }

  #seriesOf(labels: Labels, group: number, { includes, sampleOf }: Part): Series {
    const { steps } = this.#options;
    const samples = Array.from({ length: steps.count }, (_, step) => sampleOf(group * steps.count + step));
    const exemplars = Array.from({ length: this.#slots }, (_, slot) => this.#exemplars.at(group * this.#slots + slot));
    return {
      labels,
      samples,
      exemplars: exemplars.flatMap((exemplar) => {
        if (exemplar === undefined || includes?.(exemplar.value) === false) return [];
        const sample = samples[stepOf(steps, exemplar.startNs)!];
        return sample === undefined ? [] : [this.#shown(exemplar, sample)];
      }),
    };
  }

  /** If spans are counted, the exemplar gets the value of the sample. */
  #shown(exemplar: Exemplar, sample: number): Exemplar {
    return { ...exemplar, value: this.#metrics.field === undefined ? sample : exemplar.value / this.#measure.unit };
  }
}

function durationsOfRows(spans: Spans, rows: Uint32Array): Float64Array {
  const durations = durationsOf(spans);
  const values = new Float64Array(rows.length);
  for (let i = 0; i < rows.length; i++) values[i] = durations[rows[i]!]!;
  return values;
}
