// Stratified sampling of files or row groups. They are ordered by how dense the selection is in them, and then by time.
// That list is cut into strata with equal shares of a cohort's spans, and the middle unit of each stands for the others.
// So a burst gets strata of its own, and a change over time is misplaced by about half a stratum at most.
import { type BoundedRange, hull } from '@signaldb/query-kit/time';
import { type ByCohort, byCohort } from './binned-rows.ts';

/** A file or a row group. */
export interface Unit<Source> {
  readonly source: Source;
  /** The times of the spans that it stands for. */
  readonly times: BoundedRange;
  /** Its own spans, counted or guessed. 0 only if it has none. */
  readonly counts: ByCohort;
  /** How many spans each of them stands for. */
  readonly weights: ByCohort;
}

/** The unit that was chosen from a stratum. */
export interface Chosen<Source> extends Unit<Source> {
  readonly stratum: readonly Unit<Source>[];
}

/** The spans that some units stand for. */
export const sizesOf = (units: readonly Unit<unknown>[]): ByCohort =>
  byCohort((cohort) => units.reduce((sum, { counts, weights }) => sum + counts[cohort] * weights[cohort], 0));

/** Added to both counts, so that chance doesn't put units with few spans into different classes. */
const smoothing = 16;

const densityOf = ({ counts }: Unit<unknown>): number => Math.log2((counts[1] + smoothing) / (counts[0] + smoothing));

/** The units of a class have spans of the same cohorts, and ratios of these that differ by at most a factor of two. */
function classesOf<Source>(units: readonly Unit<Source>[]): Iterable<Unit<Source>[]> {
  const median = Float64Array.from(units, densityOf).sort()[units.length >> 1]!;
  return Map.groupBy(units, (unit) => {
    if (unit.counts.includes(0)) return `without cohort ${unit.counts.indexOf(0)}`;
    return Math.round(densityOf(unit) - median);
  }).values();
}

/**
 * Chooses one unit from each stratum. Their weights make up for the others. The same units always give the same result.
 * @param strataOf how many strata a cohort should have if all units had this many of its spans
 */
export function chooseUnits<Source extends { readonly key: string }>(
  all: readonly Unit<Source>[],
  strataOf: (count: number) => number,
): Chosen<Source>[] {
  const units = all.filter(({ counts }) => counts[0] + counts[1] > 0);
  units.sort((a, b) => Number(a.times.max - b.times.max) || (a.source.key < b.source.key ? -1 : 1));
  const sizes = sizesOf(units);
  const massOf = ({ counts, weights }: Unit<Source>): number =>
    Math.max(...byCohort((i) => counts[i] && ((counts[i] * weights[i]) / sizes[i]) * strataOf(counts[i])));
  return [...classesOf(units)].flatMap((own) => cut(own, massOf)).map((stratum) => middleOf(stratum, massOf));
}

/** Cuts a list into parts whose masses are near 1. */
function cut<T>(items: readonly T[], massOf: (item: T) => number): T[][] {
  const parts: T[][] = [];
  let mass = Number.POSITIVE_INFINITY;
  for (const item of items) {
    const own = massOf(item);
    if (mass + own / 2 > 1) {
      parts.push([]);
      mass = 0;
    }
    parts.at(-1)!.push(item);
    mass += own;
  }
  return parts;
}

function middleOf<Source>(stratum: readonly Unit<Source>[], massOf: (unit: Unit<Source>) => number): Chosen<Source> {
  let left = stratum.reduce((sum, unit) => sum + massOf(unit), 0) / 2;
  const { source, counts } = stratum.find((unit) => {
    left -= massOf(unit);
    return left <= 0;
  })!;
  const sizes = sizesOf(stratum);
  const weights = byCohort((cohort) => counts[cohort] && sizes[cohort] / counts[cohort]);
  const times = stratum.map((unit) => unit.times).reduce((a, b) => hull(a, b) as BoundedRange);
  return { source, times, counts, weights, stratum };
}
