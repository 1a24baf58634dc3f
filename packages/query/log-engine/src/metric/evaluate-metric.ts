// Metric queries. This evaluates their range aggregations, and @signaldb/logql the operators above them.
import {
  compileSampler,
  type EvaluateOptions,
  evaluateQuery,
  type MetricQuery,
  type MetricResult,
  pipelineError,
  type RangeRequest,
  samplingOf,
} from '@signaldb/logql';
import { hasSamples, type Vector } from '@signaldb/promql/vector';
import { Duplicates } from '../select/duplicates.ts';
import type { RunOptions } from '../select/log-group.ts';
import { planOf } from '../select/plan.ts';
import { RowPipeline } from '../select/row-pipeline.ts';
import { Run } from '../select/run.ts';
import { type Selected, type SelectOptions, selectParts } from '../select/select-parts.ts';

import { type Collector, collectorOf } from './collectors.ts';
import { combinationsOf, countRun } from './combinations.ts';
import { Segments } from './segments.ts';
import { SeriesTable } from './series-table.ts';

export interface MetricOptions extends RunOptions, Omit<EvaluateOptions, 'samplesMax' | 'pause'> {}

/** The memory of a sample. */
const sampleBytes = 9;
/** In place of a series: the pipeline hasn't run for these labels yet. */
const unknown = -2;

/** With more combinations than this, rows are added one by one. */
const countedMax = 512;

/** One range aggregation. */
class RangeRun {
  readonly #request: RangeRequest;
  readonly #run: Run;
  readonly #select: SelectOptions;
  readonly #segments: Segments;
  readonly #pipeline: RowPipeline;
  readonly #sample: () => number | undefined;
  readonly #collector: Collector;
  readonly #series: SeriesTable;
  #segmentOfRow = new Int16Array(0);
  #value = 0;
  #bytes = 0;

  constructor(request: RangeRequest, seriesMax: number, run: Run) {
    const { range, timesNs, frame } = request;
    const sampling = samplingOf(range);
    const plan = planOf(range.logs.matchers, sampling.stages);
    const reserve = (bytes: number) => {
      this.#bytes += bytes;
      run.checkMemory(
        this.#bytes + frame.budget.used * sampleBytes,
        'group by fewer labels, select fewer lines, or use a longer step',
      );
    };
    this.#request = request;
    this.#run = run;
    this.#segments = new Segments(range, timesNs);
    this.#pipeline = new RowPipeline(plan.stages, sampling, run);
    this.#sample = compileSampler(this.#pipeline.line, { ...sampling, stages: plan.stages });
    this.#collector = collectorOf(range, this.#segments, reserve);
    const onNew = (bytes: number) => {
      reserve(bytes);
      this.#collector.addSeries();
    };
    this.#series = new SeriesTable(this.#pipeline.line, {
      grouping: sampling.grouping,
      countMax: seriesMax + 1,
      onNew,
    });
    const readsLines = this.#pipeline.readsLines || sampling.value === 'bytes';
    const readAhead: SelectOptions['readAhead'] = async ({ times }, slice) => {
      const common = this.#segments.ofRange(times);
      if (common === -1) return;
      const needsTimes = common === undefined || this.#collector.needsTimes;
      await Promise.all([needsTimes && slice.read(['time'], run.signal), this.#pipeline.readAhead(slice)]);
    };
    this.#select = {
      plan,
      range: () => this.#segments.range,
      direction: 'forward',
      readsLines,
      readAhead,
      duplicates: new Duplicates(plan, run),
    };
  }

  /** Reads until the end, or until there are more than `seriesMax` series. */
  async collect(seriesMax: number): Promise<void> {
    for await (const part of selectParts(this.#select, this.#run)) {
      await this.#add(part);
      if (this.#series.labels.length > seriesMax) return;
    }
  }

  /** Runs the pipeline on the current line. Returns the series of its sample, or -1, and keeps the value. */
  #measure(): number {
    const value = this.#sample();
    if (value === undefined) return -1;
    if (this.#pipeline.line.isFaulty) throw pipelineError(this.#pipeline.line);
    this.#value = value;
    return this.#series.current();
  }

  async #add(part: Selected): Promise<void> {
    const { rows } = part;
    const collector = this.#collector;
    const common = this.#segments.ofRange(part.group.times);
    if (common === -1) return;
    const times = common === undefined || collector.needsTimes ? await this.#run.timesOf(part.slice) : undefined;
    if (this.#segmentOfRow.length < rows.length) this.#segmentOfRow = new Int16Array(2 * rows.length);
    const segments = this.#segmentOfRow.subarray(0, rows.length);
    if (times) this.#segments.ofRows(times, rows, segments);
    else segments.fill(common!);
    const { load, columns } = await this.#pipeline.open(part);
    const add = (i: number, series: number, value: number) => {
      const at = times && collector.needsTimes ? 2 * times.codes[rows[i]!]! : -1;
      collector.add(
        series,
        segments[i]!,
        value,
        at < 0 ? 0 : times!.words[at + 1]!,
        at < 0 ? 0 : times!.words[at]! >>> 0,
      );
    };
    // If the stages read only labels, they run once for each combination of values.
    const combinations = columns && !this.#select.readsLines ? combinationsOf(columns, rows) : undefined;
    if (!combinations)
      return this.#run.inChunks(rows.length, this.#pipeline.chunkMax, (from, to) => {
        for (let i = from; i < to; i++) {
          if (segments[i]! < 0) continue;
          load(rows[i]!);
          const series = this.#measure();
          if (series >= 0) add(i, series, this.#value);
        }
      });
    const { numbers, count } = combinations;
    const [seriesOf, values, counts] = [
      new Int32Array(count).fill(unknown),
      new Float64Array(count),
      new Uint32Array(count),
    ];
    const measure = (i: number) => {
      load(rows[i]!);
      seriesOf[numbers[i]!] = this.#measure();
      values[numbers[i]!] = this.#value;
    };
    let next = 0;
    return this.#run.inChunks(rows.length, this.#pipeline.chunkMax * 16, (_, to) => {
      while (next < to) {
        const from = next;
        const segment = segments[from]!;
        next = Math.max(
          from + 1,
          collector.addEqual && segment >= 0 && count <= countedMax
            ? countRun(numbers, segments, from, counts, !times)
            : 0,
        );
        if (segment < 0) continue;
        if (next === from + 1) {
          const number = numbers[from]!;
          if (seriesOf[number] === unknown) measure(from);
          if (seriesOf[number]! >= 0) add(from, seriesOf[number]!, values[number]!);
          continue;
        }
        for (let number = 0; number < count; number++) {
          if (counts[number] === 0) continue;
          if (seriesOf[number] === unknown) measure(numbers.indexOf(number, from));
          if (seriesOf[number]! >= 0) collector.addEqual!(seriesOf[number]!, segment, values[number]!, counts[number]!);
        }
      }
    });
  }

  async vector(): Promise<Vector> {
    const { frame } = this.#request;
    const { windows } = this.#segments;
    const { labels } = this.#series;
    const vector: Vector = [];
    let valueIn: ReturnType<Collector['windowsOf']>;
    await this.#run.inChunks(
      labels.length * frame.steps,
      this.#request.range.parameter === undefined ? 4096 : 16,
      (from, to) => {
        for (let i = from; i < to; i++) {
          const [series, step] = [Math.floor(i / frame.steps), i % frame.steps];
          if (step === 0) valueIn = this.#collector.windowsOf(series);
          frame.add(step, valueIn(windows[step]!));
          if (step === frame.steps - 1) vector.push(frame.take(labels[series]!));
        }
      },
    );
    return vector.filter(hasSamples);
  }
}

/**
 * Answers a metric query.
 * @throws QueryError if a line with an error reaches it, or if it exceeds a limit
 */
export function evaluateMetric(query: MetricQuery, options: MetricOptions): Promise<MetricResult> {
  const run = new Run(options);
  const source = async (request: RangeRequest) => {
    const seriesMax = request.isResult ? (options.seriesMax ?? Infinity) : Infinity;
    const range = new RangeRun(request, seriesMax, run);
    await range.collect(options.partial ? Infinity : seriesMax);
    return range.vector();
  };
  return evaluateQuery(query, source, {
    ...options,
    samplesMax: Math.floor(run.memoryBytesMax / sampleBytes),
    pause: () => run.pause(),
  });
}
