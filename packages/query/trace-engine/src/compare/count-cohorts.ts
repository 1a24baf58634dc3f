// The first phase of a sampled compare(): how many spans of each cohort a row group has. This reads only the columns of
// the conditions. If there are too many groups even for that, some are chosen by the files' summaries or sizes.
import { and, count, type Mask, type Task, taskOf } from '@signaldb/query-kit';
import { type BoundedRange, intersection, isWithin, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { type Compare, type FieldExpression, isOfSpanAlone, planOf } from '@signaldb/traceql';
import { withPauses } from '../fields/bounded-pattern.ts';
import { mayMatch } from '../filter/may-match.ts';
import { selectSpans } from '../filter/select-spans.ts';
import { pathsOfExpression } from '../run/paths.ts';
import { groupsAhead } from '../run/read-ahead.ts';
import { forFiles, rowsOfFiles, type SpanFile } from '../run/span-file.ts';
import { readSpans, type SpanGroup } from '../run/span-group.ts';
import { partNames } from '../run/summary-format.ts';
import { keepStartsIn } from '../run/times.ts';
import type { Spans } from '../spans/spans.ts';
import { needsOf, selectGroups, setsFor } from '../summary/read-summary.ts';
import { type ByCohort, byCohort, selectionOf } from './binned-rows.ts';
import { chooseUnits, type Unit } from './strata.ts';

/** About so many files or row groups are read, or fewer if they are large. */
interface Limit {
  readonly units: number;
  readonly rows: number;
}

/** What the first phase reads at most. */
export const countingLimits = {
  summaries: { units: 2048, rows: Number.POSITIVE_INFINITY },
  /** The files that are opened and the groups that are counted, if only their sizes are known. */
  guessed: { files: { units: 256, rows: 256e6 }, groups: { units: 1024, rows: 32e6 } },
  /** Summaries show where the spans are, so fewer will do. */
  summarized: { files: { units: 64, rows: 256e6 }, groups: { units: 256, rows: 16e6 } },
};

function limited<Source extends SpanFile | SpanGroup>(units: Unit<Source>[], limit: Limit): Unit<Source>[] {
  const rows = units.reduce((sum, { source: { rows } }) => sum + (typeof rows === 'number' ? rows : rows.rows), 0);
  const wanted = Math.min(limit.units, (limit.rows / rows) * units.length);
  return units.length > wanted ? chooseUnits(units, () => wanted) : units;
}

/** Returns the fraction of the interval from `min` to `max` that lies within `range`. */
export function shareWithin({ min, max }: BoundedRange, range: TimeRange): number {
  const common = intersection({ min, max }, range) as BoundedRange;
  return Math.max(0, Number(common.max - common.min + 1n)) / Number(max - min + 1n);
}

/** Counts the cohorts of a query. A condition that needs whole traces is taken to be true. */
export class CohortCounter {
  /** The times of the baseline, which are those of the query, and of the selection. */
  readonly times: ByCohort<BoundedRange>;
  readonly #compare: Compare;
  readonly #found: FieldExpression | undefined;
  readonly #selection: FieldExpression | undefined;
  readonly #signal: AbortSignal | undefined;
  readonly #slice: Task;

  constructor(compare: Compare, times: BoundedRange, signal: AbortSignal | undefined) {
    const { pipeline, selection, within } = compare;
    const { found } = planOf(pipeline);
    this.times = [times, intersection(times, within ? { min: within.from + 1n, max: within.to } : {}) as BoundedRange];
    this.#compare = compare;
    this.#found = isOfSpanAlone(found) ? found : undefined;
    this.#selection = isOfSpanAlone(selection) ? selection : undefined;
    this.#signal = signal;
    this.#slice = taskOf(signal);
  }

  /** Counted row groups that stand for all spans of the files. */
  async count(files: readonly SpanFile[], limits = countingLimits): Promise<Unit<SpanGroup>[]> {
    const all = files.map((source): Unit<SpanFile> => {
      const times = intersection(source.times, this.times[0]) as BoundedRange;
      return { source, times, counts: this.#guess(source, [source.rows, source.rows]), weights: [1, 1] };
    });
    const units = limited(all, limits.summaries);
    const areFew = files.length <= limits.summarized.files.units && rowsOfFiles(files) <= limits.summarized.groups.rows;
    const sources = areFew ? [] : units.map(({ source }) => source);
    const known = await forFiles(sources, (file) => this.#fromSummary(file));
    const guessed = units.filter((_, i) => !known[i]);
    const summarized = units.flatMap((unit, i) => (known[i] ? { ...unit, counts: known[i] } : []));
    const groups = await Promise.all([
      this.#groupsOf(guessed, limits.guessed),
      this.#groupsOf(summarized, limits.summarized),
    ]);
    return this.#countGroups(groups.flat());
  }

  /** Whether `inRange` and `selected` read the start times of a group. */
  #needsStarts({ times }: SpanGroup): boolean {
    return this.times.some((range) => overlaps(times, range) && !isWithin(times, range));
  }

  /** Removes the spans from a mask that start outside the query's times. */
  inRange(spans: Spans, mask: Mask): Mask {
    return spans.times && isWithin(spans.times, this.times[0]) ? mask : keepStartsIn(spans, this.times[0], mask);
  }

  /** Like `selectionOf`. It needs no start times of a group that is entirely inside or outside the selection's times. */
  selected(spans: Spans, selection: FieldExpression | undefined): Mask {
    if (spans.times && shareWithin(spans.times, this.times[1]) === 0) return new Uint8Array(spans.rows);
    if (spans.times && isWithin(spans.times, this.times[1])) return selectSpans(spans, selection);
    return selectionOf(spans, { ...this.#compare, selection });
  }

  /** Assumes that spans are spread evenly over time. Outside its times, those that meet the selection are in the baseline. */
  #guess({ times }: { readonly times: TimeRange }, [others, meeting]: ByCohort): ByCohort {
    const { min = this.times[0].min, max = this.times[0].max } = times;
    const [inRange, inSelection] = byCohort((cohort) => shareWithin({ min, max }, this.times[cohort]));
    return [others * inRange + meeting * (inRange - inSelection), meeting * inSelection];
  }

  /** If the selection can't be tested here, its spans may as well be in the baseline. */
  #cohortsOf(found: number, selected: number): ByCohort {
    return [this.#selection === this.#compare.selection ? found - selected : found, selected];
  }

  async #fromSummary(file: SpanFile): Promise<ByCohort | undefined> {
    this.#signal?.throwIfAborted();
    const needs = needsOf([this.#found, this.#selection]);
    const summary = needs && (await file.summary());
    if (!summary || summary.blocks.reduce((rows, { info }) => rows + info.rows, 0) !== file.rows) return undefined;
    let found = 0;
    let selected = 0;
    for (const block of summary.blocks) {
      const [set] = setsFor(summary, block, needs);
      if (set === undefined) return undefined;
      const names = [partNames.groups(set), partNames.cells(set, block.info.sets[set]!.seconds.at(-1)!)];
      const [part, cells] = await Promise.all(names.map(async (name) => (await summary.read(name, [block]))?.[0]));
      if (!part || !cells) return undefined;
      await this.#slice.pause();
      const selection = selectGroups({ summary, block, set }, part, { condition: this.#found, needs });
      if (selection === undefined) return undefined;
      const { groups, selected: isFound } = selection;
      const isSelected = selectSpans(groups, this.#selection);
      const lengths = cells.numbers('lengths');
      const counts = cells.numbers('counts');
      for (let row = 0, cell = 0; row < lengths.length; row++)
        for (const end = cell + lengths[row]!; cell < end; cell++) {
          found += isFound[row]! * counts[cell]!;
          selected += isFound[row]! * isSelected[row]! * counts[cell]!;
        }
    }
    return this.#guess(file, this.#cohortsOf(found, selected));
  }

  async #groupsOf(all: Unit<SpanFile>[], limits: typeof countingLimits.guessed): Promise<Unit<SpanGroup>[]> {
    const files = limited(all, limits.files).filter(({ counts }) => counts[0] + counts[1] > 0);
    const sources = files.map(({ source }) => source);
    const opened = await forFiles(sources, (file) => file.groups());
    const groups = files.flatMap((file, i) =>
      opened[i]!.filter(({ times, rows }) => overlaps(times, this.times[0]) && mayMatch(rows, this.#found)).map(
        (group) => this.#partOf(file, group),
      ),
    );
    return limited(groups, limits.groups);
  }

  #partOf({ source: file, times, counts, weights }: Unit<SpanFile>, group: SpanGroup): Unit<SpanGroup> {
    const share = group.rows.rows / file.rows;
    const mayBeSelected = shareWithin(group.times, this.times[1]) > 0 && mayMatch(group.rows, this.#selection);
    return {
      source: group,
      times: Math.max(...weights) > 1 ? times : (intersection(group.times, times) as BoundedRange),
      counts: byCohort((cohort) => (cohort === 0 || mayBeSelected ? share * counts[cohort] : 0)),
      weights,
    };
  }

  async #countGroups(units: readonly Unit<SpanGroup>[]): Promise<Unit<SpanGroup>[]> {
    const tested = [this.#found, this.#selection].flatMap(pathsOfExpression);
    const pathsOf = (group: SpanGroup) => (this.#needsStarts(group) ? [...tested, 'start_time'] : tested);
    const groups = units.map(({ source }) => source);
    const counted: Unit<SpanGroup>[] = [];
    for await (const [group] of groupsAhead(groups, { pathsOf, signal: this.#signal })) {
      await this.#slice.pause();
      const spans = await readSpans(group, pathsOf(group), this.#signal);
      const counts = await withPauses(this.#slice, () => this.#countSpans(spans));
      counted.push({ ...units[counted.length]!, counts });
    }
    return counted;
  }

  /** The spans of the baseline and of the selection together. */
  found(spans: Spans): Mask {
    return this.inRange(spans, selectSpans(spans, this.#found));
  }

  #countSpans(spans: Spans): ByCohort {
    const mask = this.found(spans);
    const found = count(mask);
    return this.#cohortsOf(found, found && count(and(mask, this.selected(spans, this.#selection))));
  }
}
