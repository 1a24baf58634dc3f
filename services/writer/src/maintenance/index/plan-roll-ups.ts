// Decides which hours of a table are rolled up, and which segments are merged.

import {
  allowsLateRows,
  digestOfHour,
  findCovering,
  hourMs,
  hoursOfSegment,
  inputsOf,
  type Period,
  periodsOf,
  type RollUpKind,
  type RollUpSegment,
  withDigests,
} from '@signaldb/side-files/day-index';
import { rangeOf } from './index-state.ts';
import type { SpanFile } from './span-files.ts';

/** Consecutive hours that are rolled up together, because they share files. */
export interface WantedHours {
  readonly hours: readonly number[];
  readonly digest: number;
  /** Set if a segment has all but a few late rows. */
  readonly isCovered?: boolean;
  /** The ids of the newest files, if these are left out because late rows keep changing them. */
  readonly leftOut?: ReadonlySet<string>;
}

/** A segment, with those of its hours that still match the table. */
export interface LiveRollUp {
  readonly segment: RollUpSegment;
  readonly hours: readonly number[];
}

/** The state of one kind of roll-up for one day. */
export interface DayPlan {
  readonly day: number;
  /** Newest first. */
  readonly missing: WantedHours[];
  readonly live: LiveRollUp[];
  /** For each period with a segment: the files that were added since, and that queries read beside it. */
  readonly late: readonly (readonly SpanFile[])[];
  /** The greatest size of a merge's inputs. */
  readonly bytesMax: number;
}

/** During a day, this many hours are merged, because each segment repeats its labels and costs a query some requests. */
const hoursMin = 4;
/** A merge needs four times its inputs' size on the writer's disk. */
export const mergedBytesMax = 2 ** 30;
/** Senders may be late, and compaction sorts an hour 15 minutes after its end. */
const afterEndMs = 15 * 60_000;
/** Hours that change again, through late rows or retention, wait for this many rounds of maintenance. */
const patientRounds = 10;
/** Up to this share of an hour's rows is read beside its roll-up, until no more have come for `coveredRounds`. */
const lateShareMax = 1 / 64;
const coveredRounds = 60;

/** Retention changes the oldest day every hour, and writing a large segment again takes a while. */
const keptRoundsOf = ({ bytes }: RollUpSegment): number => Math.min(180, Math.max(patientRounds, bytes / 2 ** 21));

const dayOf = (hour: number): number => Math.floor(hour / 24);
const hoursOf = ({ first, last }: Pick<Period, 'first' | 'last'>): number[] =>
  Array.from({ length: last - first + 1 }, (_, k) => first + k);

/** Compares segments with a table's files. The newest day comes first. Segments without a matching hour are left out. */
export function planDays(kind: RollUpKind, files: readonly SpanFile[], segments: readonly RollUpSegment[]): DayPlan[] {
  const periods = periodsOf(files.map(rangeOf));
  const inputs = new Map<number, Period[]>();
  const wanted = periods.flatMap(({ first, last }, i): WantedHours[] => {
    if (first <= 0 || dayOf(first) !== dayOf(last)) return [];
    const hours = hoursOf({ first, last });
    inputs.set(first, inputsOf(kind, periods, i));
    return [{ hours, digest: digestOfHour(kind, periods, i) }];
  });
  const stored = Map.groupBy(segments, ({ baseHour }) => dayOf(baseHour));
  const days = Map.groupBy(wanted, ({ hours }) => dayOf(hours[0]!));
  const byFirstHour = Map.groupBy(allowsLateRows(kind) ? files : [], (file) => rangeOf(file)[0]);
  const filesOf = (period: Period): SpanFile[] => hoursOf(period).flatMap((hour) => byFirstHour.get(hour) ?? []);
  return [...days].reverse().map(([day, ofDay]) => {
    const built = stored.get(day) ?? [];
    const states = ofDay.map((period): PeriodState => {
      const { hours, digest } = period;
      const segment = built.find(({ baseHour, digests }) => digests[hours[0]! - baseHour] === digest);
      if (segment || !allowsLateRows(kind)) return { hours, segment, missing: segment ? [] : [period] };
      return withLateFiles(kind, period, inputs.get(hours[0]!)!.flatMap(filesOf), built);
    });
    const live = [...Map.groupBy(states, ({ segment }) => segment)].flatMap(([segment, own]) =>
      segment ? { segment, hours: own.flatMap(({ hours }) => hours) } : [],
    );
    return {
      day,
      missing: states.reverse().flatMap(({ missing }) => missing),
      live,
      late: states.flatMap(({ added }) => (added ? [added] : [])),
      bytesMax: kind.mergedBytesMax ?? mergedBytesMax,
    };
  });
}

interface PeriodState {
  readonly hours: readonly number[];
  /** The segment that queries use. */
  readonly segment: RollUpSegment | undefined;
  readonly added?: readonly SpanFile[] | undefined;
  /** Alternatives, of which the first that is due is built. */
  readonly missing: readonly WantedHours[];
}

/** Long jobs add spans to past hours all the time. Meanwhile, a roll-up of the earlier files serves such an hour. */
function withLateFiles(
  { lateRowsMax = Infinity }: RollUpKind,
  period: WantedHours,
  files: readonly SpanFile[],
  built: readonly RollUpSegment[],
): PeriodState {
  const { hours } = period;
  const rowsOf = (some: readonly SpanFile[]): number => some.reduce((sum, { rows }) => sum + rows, 0);
  const ordered = withDigests(files.map((file) => ({ ...file, hash: rangeOf(file)[2] })));
  const covering = findCovering(ordered, hours, built);
  const { segment, added } = covering ?? {};
  let room = Math.min(lateRowsMax, lateShareMax * rowsOf(files));
  if (added && rowsOf(added) <= room) return { hours, segment, added, missing: [{ ...period, isCovered: true }] };
  const last = ordered.findLastIndex(({ rows }) => {
    room -= rows;
    return room < 0;
  });
  const leftOut = new Set(ordered.slice(last + 1).map(({ id }) => id));
  const earlier = last >= 0 && leftOut.size > 0 ? [{ hours, digest: ordered[last]!.digest, leftOut }] : [];
  return { hours, segment, added, missing: [period, ...earlier] };
}

/** Whether a segment has hours whose rows have changed or are gone. */
export const isOutdated = ({ segment, hours }: LiveRollUp): boolean => hours.length < hoursOfSegment(segment).length;

/** Says how long work waits. */
export interface Pace {
  readonly nowMs: number;
  /** The interval of maintenance. It is 0 if an operator has asked for the work. */
  readonly roundMs: number;
  /** Whether compaction is behind, so that it may yet replace any hour's files. */
  readonly isCompacting?: boolean;
}

/** The next segments of a day that should be replaced by one, and from when. That time may be infinite. */
export function nextMerge(
  { day, live, bytesMax }: DayPlan,
  { nowMs, roundMs }: Pace,
): { inputs: LiveRollUp[]; atMs: number } {
  let bytes = 0;
  const fitting = live
    .toSorted((a, b) => a.segment.bytes - b.segment.bytes)
    .filter(({ segment }) => {
      bytes += segment.bytes;
      return bytes <= bytesMax;
    });
  const quietMs = roundMs && Math.max(...live.map(({ segment }) => segment.builtMs + keptRoundsOf(segment) * roundMs));
  const dayEndMs = roundMs && (24 * (day + 1) + 1) * hourMs;
  const short = fitting.filter(({ hours }) => hours.length < hoursMin);
  const outdated = live.filter(isOutdated).slice(0, 1);
  const merges = [
    { inputs: fitting, atMs: fitting.length > 1 ? Math.max(quietMs, dayEndMs) : Infinity },
    { inputs: short, atMs: short.length >= hoursMin ? 0 : Infinity },
    { inputs: outdated, atMs: outdated.length > 0 ? quietMs : Infinity },
  ];
  return merges.reduce((next, other) => (next.atMs <= Math.max(nowMs, other.atMs) ? next : other));
}

interface Seen {
  readonly day: number;
  readonly digest: number;
  sinceMs: number;
  outcome: 'built' | 'declined' | 'failed' | undefined;
}

const keyOf = ({ hours, leftOut }: WantedHours): string => `${hours}${leftOut ? ' in part' : ''}`;

/** Remembers since when hours have had their files, so that they aren't rolled up while they still change. */
export class HourHistory {
  readonly #seen = new Map<string, Seen>();

  /** The time from which some hours should be rolled up. It is infinite if the same files were declined. */
  buildTimeMs(wanted: WantedHours, { nowMs, roundMs, isCompacting }: Pace): number {
    const { hours, digest, isCovered, leftOut } = wanted;
    const before = this.#seen.get(keyOf(wanted));
    const seen: Seen =
      before?.digest === digest
        ? before
        : { day: dayOf(hours[0]!), digest, sinceMs: nowMs, outcome: before?.outcome && 'built' };
    this.#seen.set(keyOf(wanted), seen);
    if (seen.outcome === 'declined') return Number.POSITIVE_INFINITY;
    const endMs = (hours.at(-1)! + 1) * hourMs;
    const rounds = isCovered ? coveredRounds : seen.outcome || isCompacting || leftOut ? patientRounds : 0.5;
    return roundMs === 0 ? endMs : Math.max(endMs + afterEndMs, seen.sinceMs + rounds * roundMs);
  }

  /** Records an attempt at hours that `buildTimeMs` has seen. */
  noteBuild(wanted: WantedHours, outcome: Seen['outcome'], { nowMs }: Pace): void {
    Object.assign(this.#seen.get(keyOf(wanted))!, { outcome, sinceMs: nowMs });
  }

  hasFailed(wanted: WantedHours): boolean {
    return this.#seen.get(keyOf(wanted))?.outcome === 'failed';
  }

  /** Forgets the hours of all other days. */
  keepOnly(days: readonly DayPlan[]): void {
    const kept = new Set(days.map(({ day }) => day));
    for (const [key, { day }] of this.#seen) if (!kept.has(day)) this.#seen.delete(key);
  }
}
