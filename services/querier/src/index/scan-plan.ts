// The one place where LogQL, TraceQL and PromQL divide a table's rows between roll-ups and files.
// services/querier/docs/scan-plan.md has the reasons.

import { columnRevisionOf } from '@signaldb/iceberg';
import { countUpTo } from '@signaldb/query-kit';
import { allTime, type BoundedRange, latest, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { type HourRange, periodsOf, type RollUpKind } from '@signaldb/side-files/day-index';
import { fileIdsOf, type IndexRoot, indexIdOf } from '@signaldb/side-files/trace-index';
import pMap from 'p-map';
import { fileId, isCommitted, type TableFile } from '../files/table-file.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import { filesIn, type LazyFiles, readOnce } from '../tables/lazy-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { hourNs, hoursOfFile, timesOfHours } from './hours.ts';
import { readIndexRoot } from './index-root.ts';
import { type DatedTable, type MatchingSegment, matchPeriods, openSegment, readsAtOnce } from './segments.ts';

export interface RollUpOptions {
  /** Only hours that lie wholly within these count. The table's listing has to include them, and any neighbours. */
  readonly times: TimeRange;
  /** Excludes further hours, such as those that a step divides. */
  readonly isWanted?: (hour: number) => boolean;
  /** Excludes segments. It is called for several at once. */
  readonly accepts?: (segment: MatchingSegment) => Promise<boolean> | boolean;
}

/** Hours of matching segments whose files have no row that a query needs, except for the files that overlap a hit. */
export interface RuledOut {
  readonly hours: readonly number[];
  readonly hits?: readonly BoundedRange[];
}

/** During an outage of the store, a query of so few hours reads the writers' copies instead of waiting. */
const copiedHours = 2;

/** Chooses what one query reads of a table, which may be listed lazily or whole. */
export class ScanPlan {
  readonly table: TableSnapshot;
  readonly #context: Omit<ScanContext, 'reader'>;
  /** Set once a kind has segments. */
  #ofManifests: DatedTable['ofManifests'] | undefined;

  constructor(context: Omit<ScanContext, 'reader'>, table: TableSnapshot) {
    this.#context = context;
    this.table = table;
  }

  /** The segments of a kind that match the table, by their first hours. The hours of one day's segments may alternate. */
  async rollUps(kind: RollUpKind, { times, isWanted, accepts }: RollUpOptions): Promise<MatchingSegment[]> {
    const { min = 0n, max = latest } = times;
    const [firstHour, endHour] = [Number((min + hourNs - 1n) / hourNs), Number((max + 1n) / hourNs)];
    const { metadata, files, manifests } = this.table;
    if (!metadata || firstHour >= endHour) return [];
    const root = await readIndexRoot(this.#context.sideFiles, this.table, endHour - firstHour <= copiedHours);
    const revision = columnRevisionOf(metadata);
    const candidates = (root.rollUps ?? [])
      .filter((segment) => segment.kind === kind.name && segment.revision === revision)
      .filter(({ baseHour, digests }) => baseHour < endHour && baseHour + digests.length > firstHour);
    if (candidates.length === 0) return [];

    const idOf = fileIdsOf(root, metadata.location);
    this.#ofManifests ??= await hoursOfManifests(this.table, root, idOf);
    const dated = { files, manifests, ofManifests: this.#ofManifests, idOf };
    const isWithin = (hour: number): boolean => hour >= firstHour && hour < endHour;
    const areWanted = (hours: readonly number[]) =>
      hours.every(isWithin) && hours.every((one) => isWanted?.(one) ?? true);
    const matches = await matchPeriods(dated, kind, candidates, areWanted);
    const segments = Array.from(
      Map.groupBy(matches, ({ segment }) => segment),
      ([segment, own]) => openSegment(this.#context, metadata.location, segment, own),
    );
    const accepted = accepts && (await pMap(segments, (segment) => accepts(segment), readsAtOnce));
    return accepted ? segments.filter((_, i) => accepted[i]) : segments;
  }

  /**
   * All rows that are in none of some segments of one kind, and aren't ruled out. The `times` of rows in memory may
   * enclose rolled-up hours.
   */
  rest(used: readonly MatchingSegment[], ruledOut: readonly RuledOut[] = []): LazyFiles {
    const tests = [{ hours: used.flatMap(({ hours }) => hours) }, ...ruledOut]
      .filter(({ hours }) => hours.length > 0)
      .map(neededTest);
    if (tests.length === 0) return this.table;
    const { files, manifests } = this.#select((hours, file) => tests.every((isNeeded) => isNeeded(hours, file)));
    const uncommitted = this.table.files.filter((file) => !isCommitted(file));
    return { files: [...used.flatMap(({ added }) => added), ...uncommitted, ...files], manifests };
  }

  /**
   * The files within some times that some segments stand for. A query reads them if a segment turns out to be lost, or
   * too coarse.
   * @param isWanted chooses among the segments' hours
   */
  async filesOf(
    segments: readonly MatchingSegment[],
    times: TimeRange,
    isWanted: (hour: number) => boolean = () => true,
  ): Promise<TableFile[]> {
    const hours = segments.flatMap((segment) => segment.hours.filter((hour) => isWanted(hour))).sort((a, b) => a - b);
    if (hours.length === 0) return [];
    const added = new Set(segments.flatMap((segment) => segment.added.map(({ source }) => fileId(source))));
    const selected = this.#select(([first, last]) => countUpTo(hours, last) > countUpTo(hours, first - 1), times);
    return (await filesIn(selected, times)).filter(({ source }) => !added.has(fileId(source)));
  }

  /** Some committed files. It reads no manifest. One that loses files keeps its counts, but gets the times of the others. */
  #select(isKept: HoursTest, within = allTime): LazyFiles {
    const keep = (files: readonly TableFile[]) =>
      files.filter((file) => isCommitted(file) && isKept(hoursOfFile(file), file));
    const manifests = this.table.manifests.flatMap((manifest, i) => {
      if (!overlaps(manifest.times, within)) return [];
      const kept = periodsOf(this.#ofManifests![i]!.filter((hours) => isKept(hours)));
      if (kept.length === 0) return [];
      const times = kept[0]!.first > 0 ? timesOfHours(kept[0]!.first, kept.at(-1)!.last) : manifest.times;
      return readOnce({ ...manifest, times }, () => manifest.files().then(keep));
    });
    return { files: keep(this.table.files), manifests };
  }
}

/** Tests a file, or without one, whether any file within some hours may pass. */
type HoursTest = (hours: HourRange, file?: TableFile) => boolean;

function neededTest({ hours, hits = [] }: RuledOut): HoursTest {
  const skipped = new Set(hours);
  return ([first, last], file) => {
    for (let hour = first; hour <= last; hour++) if (!skipped.has(hour)) return true;
    return hits.some((hit) => overlaps(hit, file?.times ?? timesOfHours(first, last)));
  };
}

/** Reads only the manifests that are newer than the root, or have deleted rows. */
const hoursOfManifests = ({ manifests }: LazyFiles, { hours = {} }: IndexRoot, idOf: DatedTable['idOf']) =>
  pMap(
    manifests,
    async (one) =>
      (!one.hasDeletes && hours[indexIdOf(one.path)]) || (await one.files()).map((file) => hoursOfFile(file, idOf)),
    readsAtOnce,
  );
