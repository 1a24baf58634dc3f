// The command `load_with_nhcb`.
import { parseFloatText } from '../format-number.ts';
import { type Histogram, noBuckets } from '../histogram/histogram.ts';
import type { WrittenSeries } from '../notation/series-notation.ts';
import { type Labels, labelsKey, labelValue, metricName, withLabel } from '../vector/labels.ts';

/** The parts of a classic histogram at one step. */
interface Classic {
  readonly cumulative: Map<number, number>;
  sum?: number;
  count?: number;
}

function toNative({ cumulative, sum = 0, count }: Classic): Histogram {
  const bounds = [...cumulative.keys()].filter((bound) => bound !== Infinity).sort((a, b) => a - b);
  const totals = bounds.map((bound) => cumulative.get(bound)!);
  totals.push(cumulative.get(Infinity) ?? count ?? totals.at(-1) ?? 0);
  const positive = { indexes: [...totals.keys()], counts: totals.map((total, i) => total - (totals[i - 1] ?? 0)) };
  const zero = { zeroThreshold: 0, zeroCount: 0 };
  return {
    schema: 0,
    bounds,
    hint: 'unknown',
    count: count ?? totals.at(-1)!,
    sum,
    ...zero,
    positive,
    negative: noBuckets,
  };
}

/** Converts the classic histograms among some series to native ones with custom buckets. */
export function nativeFromClassic(written: readonly WrittenSeries[]): WrittenSeries[] {
  const histograms = new Map<string, { labels: Labels; steps: Classic[] }>();
  for (const series of written) {
    const [, name, part] = /^(.*)_(bucket|sum|count)$/.exec(metricName(series.labels)) ?? [];
    const bound = parseFloatText(labelValue(series.labels, 'le')) ?? NaN;
    if (name === undefined || (part === 'bucket' && Number.isNaN(bound))) continue;
    const labels = withLabel(withLabel(series.labels, 'le', ''), '__name__', name);
    const histogram = histograms.get(labelsKey(labels)) ?? { labels, steps: [] };
    histograms.set(labelsKey(labels), histogram);
    for (const [step, sample] of series.samples.entries()) {
      if (typeof sample !== 'number') continue;
      histogram.steps[step] ??= { cumulative: new Map() };
      const classic = histogram.steps[step];
      if (part === 'sum' || part === 'count') classic[part] = sample;
      else if (!classic.cumulative.has(bound)) classic.cumulative.set(bound, sample);
    }
  }
  return Array.from(histograms.values(), ({ labels, steps }) => ({ labels, samples: steps.map(toNative) }));
}
