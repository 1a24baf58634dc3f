// Metric queries. This directory evaluates their range aggregations, and @signaldb/logql the operators above them.
//
// A range aggregation is a sliding-window aggregation in two phases. The scan turns each selected line into a sample
// (line-sampler.ts, add-samples.ts), and adds it to its series and segment of time (segments.ts). Then the windows of each
// series are computed from its segments (partial-aggregates.ts, sample-lists.ts). Only segments and windows that have
// samples take memory or time.
import {
  type EvaluateOptions,
  evaluateQuery,
  type MetricQuery,
  type MetricResult,
  type RangeRequest,
  samplingOf,
} from '@signaldb/logql';
import type { Vector } from '@signaldb/promql/vector';
import type { Lines } from '../labels/index.ts';
import { Duplicates } from '../select/duplicates.ts';
import { type LineOrder, readOrders } from '../select/line-order.ts';
import type { RunOptions } from '../select/log-group.ts';
import { planOf } from '../select/plan.ts';
import { RowPipeline } from '../select/row-pipeline.ts';
import type { Rows } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { type Selected, type SelectOptions, selectParts } from '../select/select-parts.ts';
import { addByClass, addEachLine } from './add-samples.ts';
import type { Collector } from './collector.ts';
import { LineSampler } from './line-sampler.ts';
import { collectorOf } from './range-functions.ts';
import { outside, Segments, WindowCursor } from './segments.ts';

export interface MetricOptions extends RunOptions, Omit<EvaluateOptions, 'samplesMax' | 'pause'> {}

/** The memory of a sample of a result. */
const sampleBytes = 9;
/** A row whose class is known costs this many times less than one that passes the pipeline. */
const classSpeedup = 16;
const windowsBetweenPauses = 4096;

function lengthsOf({ codes, values: { starts, ends } }: Lines, rows: Rows): Float64Array {
  const lengths = new Float64Array(rows.length);
  for (let i = 0; i < rows.length; i++) lengths[i] = ends[codes[rows[i]!]!]! - starts[codes[rows[i]!]!]!;
  return lengths;
}

class RangeEvaluation {
  readonly #request: RangeRequest;
  readonly #run: Run;
  readonly #segments: Segments;
  readonly #pipeline: RowPipeline;
  readonly #sampler: LineSampler;
  readonly #collector: Collector;
  readonly #select: SelectOptions;
  readonly #countsBytes: boolean;

  /** It keeps one series more than `seriesMax`, so that the caller notices the excess. */
  constructor(request: RangeRequest, seriesMax: number, run: Run) {
    const { range, timesNs, frame } = request;
    const sampling = samplingOf(range);
    const plan = planOf(range.logs.matchers, sampling.stages);
    let reserved = 0;
    const reserve = (bytes: number) => {
      reserved += bytes;
      const remedy = 'group by fewer labels, select fewer lines, or use a longer step';
      run.checkMemory(reserved + frame.budget.used * sampleBytes, remedy);
    };
    this.#request = request;
    this.#run = run;
    this.#segments = new Segments(range, timesNs);
    this.#pipeline = new RowPipeline(
      { ...sampling, stages: plan.stages, labels: sampling.grouping.names, unwrap: range.unwrap },
      run,
    );
    this.#countsBytes = sampling.value === 'bytes';
    this.#sampler = new LineSampler(
      this.#pipeline.line,
      { ...sampling, stages: plan.stages },
      { seriesMax: seriesMax + 1, reserve },
    );
    this.#collector = collectorOf(range, { segments: this.#segments.firstSteps.length, reserve });
    this.#select = {
      plan,
      range: () => this.#segments.range,
      direction: 'forward',
      readsLines: this.#pipeline.readsLines || sampling.value === 'bytes',
      duplicates: new Duplicates(plan, run),
      readAhead: async ({ times }, slice) => {
        const segment = this.#segments.ofRange(times);
        if (segment === outside) return;
        await Promise.all([segment === undefined && slice.read(['time'], run.signal), this.#pipeline.readAhead(slice)]);
      },
    };
  }

  /** Reads the lines until the end, or until there are more than `seriesMax` series. */
  async scan(seriesMax: number): Promise<void> {
    for await (const part of selectParts(this.#select, this.#run)) {
      await this.#addPart(part);
      if (this.#sampler.series.labels.length > seriesMax) return;
    }
  }

  async #addPart(part: Selected): Promise<void> {
    const { group, slice } = part;
    const [run, collector] = [this.#run, this.#collector];
    // If a whole group is in one segment, its times aren't read.
    const segment = this.#segments.ofRange(group.times);
    if (segment === outside) return;
    const times = segment === undefined ? await run.timesOf(slice) : undefined;
    const order: LineOrder = [];
    const writeOrder = collector.needsOrder ? await readOrders(group, part, run) : undefined;
    const orderOf = (row: number) => (writeOrder ? writeOrder(row, order) : order);
    const opened = await this.#pipeline.open(part);
    for (let done = 0; done < part.rows.length; ) {
      const classes = this.#pipeline.classesOf(opened, part.rows.subarray(done));
      const rows = classes?.rows ?? part.rows;
      const sampled = { rows, load: opened.load, orderOf, sampler: this.#sampler, collector };
      const values = classes && this.#countsBytes ? lengthsOf(part.lines!, rows) : classes?.values;
      const addRun = classes ? addByClass(sampled, { ...classes, values }) : addEachLine(sampled);
      await run.inChunks(rows.length, this.#pipeline.chunkMax * (classes ? classSpeedup : 1), (from, to) => {
        if (times) this.#segments.forEachRun(times, rows, from, to, addRun);
        else addRun(segment!, from, to);
      });
      done += rows.length;
    }
  }

  /** Computes the windows of all series. */
  async vector(): Promise<Vector> {
    const { frame } = this.#request;
    const pauseEvery = this.#collector.isCostly ? 1 : windowsBetweenPauses;
    const vector: Vector = [];
    let windows = 0;
    for (const [series, labels] of this.#sampler.series.labels.entries()) {
      const { segments, valueIn } = this.#collector.read(series);
      for (const cursor = new WindowCursor(this.#segments, segments); cursor.next(); ) {
        frame.add(cursor.step, valueIn(cursor.from, cursor.to, this.#segments.windows[cursor.step]!.endNs));
        if (++windows % pauseEvery === 0) await this.#run.pause();
      }
      vector.push(frame.take(labels));
    }
    return vector;
  }
}

/**
 * Evaluates a metric query.
 * @throws QueryError if a line with an error reaches it, or if it exceeds a limit
 */
export function evaluateMetric(query: MetricQuery, options: MetricOptions): Promise<MetricResult> {
  const run = new Run(options);
  const source = async (request: RangeRequest) => {
    const seriesMax = request.isResult ? (options.seriesMax ?? Infinity) : Infinity;
    const range = new RangeEvaluation(request, seriesMax, run);
    await range.scan(options.partial ? Infinity : seriesMax);
    return range.vector();
  };
  const samplesMax = Math.floor(run.memoryBytesMax / sampleBytes);
  return evaluateQuery(query, source, { ...options, samplesMax, pause: () => run.pause() });
}
