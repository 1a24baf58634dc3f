// Rows of the two tables of histograms as native histograms.
import type { Column, Columns } from '@signaldb/columns';
import type { Buckets, Histogram } from '@signaldb/promql';
import { BucketsBuilder, histogramOf, noBuckets, regroup } from '@signaldb/promql';
import { parseExactCounts, remoteWriteKeys } from '@signaldb/tables';
import { countOf, entriesAt, integerAt, numberAt, numbersAt } from './cells.ts';
import { type Metric, metadataPaths } from './metric.ts';

/** The columns that `HistogramColumns` reads. */
export const histogramPaths = {
  custom: ['count', 'sum', 'bucket_counts', 'explicit_bounds', ...metadataPaths],
  exponential: [
    ...['count', 'sum', 'scale', 'zero_count', 'zero_threshold', ...metadataPaths],
    ...['positive_offset', 'positive_bucket_counts', 'negative_offset', 'negative_bucket_counts'],
  ],
};

const [schemaMin, schemaMax] = [-4, 8];
/** What Prometheus gives a histogram from OTLP. A wider zero bucket is kept, because its observations lie in it. */
const otlpZeroThreshold = 1e-128;

/** Merges buckets, so that `2 ** steps` of them become one. */
function coarser(buckets: Buckets, steps: number): Buckets {
  return regroup(buckets, (fine) => Math.floor((fine - 1) / 2 ** steps) + 1);
}

/** The cells of one row at a time. A reader sets them, and then calls `take`. Null is 0. */
export class HistogramRow {
  scale = 0;
  count = 0;
  sum = 0;
  zeroCount = 0;
  zeroThreshold = 0;
  /** With Prometheus' indexes. Custom buckets are positive ones. */
  readonly positive = new BucketsBuilder();
  readonly negative = new BucketsBuilder();
  /** The entries of `metadata`, and `explicit_bounds`, if the metric doesn't have them. */
  notes: readonly (readonly [key: string, value: string])[] = [];
  bounds: readonly number[] = [];
  /** The next histogram shares the arrays that are equal to these. */
  #lastPositive = noBuckets;
  #lastNegative = noBuckets;
  #lastMetric: Metric | undefined;
  #boundsOfMetric: readonly number[] = [];

  /** The histogram of the row. Returns nothing if its buckets are coarser than Prometheus allows. */
  take(metric: Metric): Histogram | undefined {
    const { kind, isVerbatim } = metric;
    const isCustom = kind === 'custom';
    this.#lastPositive = this.positive.take(this.#lastPositive);
    this.#lastNegative = this.negative.take(this.#lastNegative);
    const scale = isCustom ? 0 : this.scale;
    if (scale < schemaMin) return undefined;
    const hint = isVerbatim ? this.#note(remoteWriteKeys.resetHint) : undefined;
    const exactText = isVerbatim ? this.#note(remoteWriteKeys.counts) : undefined;
    const exact = exactText ? parseExactCounts(exactText) : undefined;
    const positive = exact?.positive ?? this.#lastPositive;
    const negative = exact?.negative ?? this.#lastNegative;
    return histogramOf({
      schema: Math.min(scale, schemaMax),
      bounds: isCustom ? this.#boundsOf(metric) : undefined,
      // `not_reset` refers to the sample that was sent before, which need not be the previous one here.
      hint: hint === 'gauge' || hint === 'reset' ? hint : 'unknown',
      count: exact ? exact.count : this.count,
      sum: this.sum,
      zeroThreshold: isVerbatim ? this.zeroThreshold : Math.max(this.zeroThreshold || 0, otlpZeroThreshold),
      zeroCount: exact ? exact.zeroCount : this.zeroCount,
      positive: scale > schemaMax ? coarser(positive, scale - schemaMax) : positive,
      negative: scale > schemaMax ? coarser(negative, scale - schemaMax) : negative,
    });
  }

  #note(wanted: string): string | undefined {
    return this.notes.find(([key]) => key === wanted)?.[1];
  }

  #boundsOf(metric: Metric): readonly number[] {
    if (metric.bounds.length === 0) return this.bounds;
    if (metric !== this.#lastMetric) this.#boundsOfMetric = metric.bounds.map(Number);
    this.#lastMetric = metric;
    return this.#boundsOfMetric;
  }
}

/** OTLP's bucket i begins where Prometheus' bucket i ends. */
export const firstIndexAt = (offset: number): number => offset + 1;

function addBuckets(into: BucketsBuilder, column: Column | undefined, row: number, firstIndex: number): void {
  const offsets = column?.lists[0];
  if (!offsets || column.values.kind !== 'long') return;
  const { codes, values } = column;
  for (let element = offsets[row]!, index = firstIndex; element < offsets[row + 1]!; element++, index++)
    if (codes[element] !== 0) into.add(index, countOf(values.words, codes[element]!));
}

/** Reads the histograms of decoded columns. */
export class HistogramColumns {
  readonly #columns: Columns;
  readonly #row = new HistogramRow();

  constructor(columns: Columns) {
    this.#columns = columns;
  }

  /** See `HistogramRow.take`. */
  at(metric: Metric, at: number): Histogram | undefined {
    const columns = this.#columns;
    const row = this.#row;
    row.scale = integerAt(columns.get('scale'), at);
    row.count = numberAt(columns.get('count'), at) ?? 0;
    row.sum = numberAt(columns.get('sum'), at) ?? 0;
    row.zeroCount = numberAt(columns.get('zero_count'), at) ?? 0;
    row.zeroThreshold = numberAt(columns.get('zero_threshold'), at) ?? 0;
    if (metric.isVerbatim) row.notes = entriesAt(columns, metadataPaths, at);
    if (metric.kind === 'custom') {
      row.bounds = numbersAt(columns.get('explicit_bounds'), at);
      addBuckets(row.positive, columns.get('bucket_counts'), at, 0);
    } else {
      const firstPositive = firstIndexAt(integerAt(columns.get('positive_offset'), at));
      const firstNegative = firstIndexAt(integerAt(columns.get('negative_offset'), at));
      addBuckets(row.positive, columns.get('positive_bucket_counts'), at, firstPositive);
      addBuckets(row.negative, columns.get('negative_bucket_counts'), at, firstNegative);
    }
    return row.take(metric);
  }
}
