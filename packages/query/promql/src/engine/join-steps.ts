// Joins the results of a range query over consecutive steps.
import type { SampledSeries } from '../functions/range.ts';
import { compareLabels } from '../vector/labels.ts';
import { alignSpellings } from './bound-spellings.ts';
import type { QueryResult } from './query.ts';

/** The steps of a result from `startMs` to `endMs`, both included. The result may have further steps. */
export interface ResultPart {
  readonly result: QueryResult;
  readonly startMs: number;
  readonly endMs: number;
}

/** The samples of a series from `from` to `to - 1`. */
interface Piece {
  readonly labels: SampledSeries['labels'];
  readonly series: SampledSeries;
  readonly from: number;
  readonly to: number;
}

function piecesOf({ result, startMs, endMs }: ResultPart): Piece[] {
  return ('series' in result ? result.series : []).flatMap((series) => {
    const from = series.timesMs.findIndex((timeMs) => timeMs >= startMs);
    const to = series.timesMs.findLastIndex((timeMs) => timeMs <= endMs) + 1;
    return from >= 0 && from < to ? [{ labels: series.labels, series, from, to }] : [];
  });
}

function joinPieces(pieces: readonly Piece[]): SampledSeries {
  const length = pieces.reduce((sum, { from, to }) => sum + to - from, 0);
  const numbers = new Float64Array(2 * length);
  let histograms: SampledSeries['histograms'];
  let at = 0;
  for (const { series, from, to } of pieces) {
    numbers.set(series.timesMs.subarray(from, to), at);
    numbers.set(series.values.subarray(from, to), length + at);
    for (let i = from; series.histograms && i < to; i++) {
      if (!series.histograms[i]) continue;
      histograms ??= new Array(length);
      histograms[at + i - from] = series.histograms[i];
    }
    at += to - from;
  }
  const { labels } = pieces[0]!;
  return { labels, timesMs: numbers.subarray(0, length), values: numbers.subarray(length), histograms };
}

/** The matrix of all steps, with the annotations of all parts. The parts are in the order of time, and stay unchanged. */
export function joinSteps(parts: readonly ResultPart[]): QueryResult {
  // The sort is stable, and fast because each part is sorted.
  const pieces = alignSpellings(parts.map(piecesOf))
    .flat()
    .sort((a, b) => compareLabels(a.labels, b.labels));
  const series: SampledSeries[] = [];
  for (let from = 0, to = 1; from < pieces.length; to++) {
    if (to < pieces.length && compareLabels(pieces[from]!.labels, pieces[to]!.labels) === 0) continue;
    series.push(joinPieces(pieces.slice(from, to)));
    from = to;
  }
  const all = (level: 'warnings' | 'infos') => [...new Set(parts.flatMap(({ result }) => result[level]))];
  return { type: 'matrix', series, warnings: all('warnings'), infos: all('infos') };
}
