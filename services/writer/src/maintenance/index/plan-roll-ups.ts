// Decides which hours of a table are rolled up, and which segments are merged.

import {
  digestOfHour,
  hourMs,
  hoursOfSegment,
  periodsOf,
  type RollUpKind,
  type RollUpSegment,
} from '@signaldb/side-files/day-index';
import { rangeOf } from './index-state.ts';
import type { SpanFile } from './span-files.ts';

/** Consecutive hours that are rolled up together, because they share files. */
export interface WantedHours {
  readonly hours: readonly number[];
  readonly digest: number;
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

/** Retention changes the oldest day every hour, and writing a large segment again takes a while. */
const keptRoundsOf = ({ bytes }: RollUpSegment): number => Math.min(180, Math.max(patientRounds, bytes / 2 ** 21));

const dayOf = (hour: number): number => Math.floor(hour / 24);

/** Compares segments with a table's files. The newest day comes first. Segments without a matching hour are left out. */
export function planDays(kind: RollUpKind, files: readonly SpanFile[], segments: readonly RollUpSegment[]): DayPlan[] {
  const periods = periodsOf(files.map(rangeOf));
  const wanted = periods.flatMap(({ first, last }, i): WantedHours[] => {
    if (first <= 0 || dayOf(first) !== dayOf(last)) return [];
    const hours = Array.from({ length: last - first + 1 }, (_, k) => first + k);
    return [{ hours, digest: digestOfHour(kind, periods, i) }];
  });
  const stored = Map.groupBy(segments, ({ baseHour }) => dayOf(baseHour));
  const days = Map.groupBy(wanted, ({ hours }) => dayOf(hours[0]!));
  return [...days].reverse().map(([day, ofDay]) => {
    const found = Map.groupBy(ofDay, ({ hours, digest }) =>
      stored.get(day)?.find(({ baseHour, digests }) => digests[hours[0]! - baseHour] === digest),
    );
    const live = [...found].flatMap(([segment, own]) =>
      segment ? { segment, hours: own.flatMap(({ hours }) => hours) } : [],
    );
    return {
      day,
      missing: found.get(undefined)?.reverse() ?? [],
      live,
      bytesMax: kind.mergedBytesMax ?? mergedBytesMax,
    };
  });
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

/** Remembers since when hours have had their files, so that they aren't rolled up while they still change. */
export class HourHistory {
  /** By the list of hours. */
  readonly #seen = new Map<string, Seen>();

  /** The time from which some hours should be rolled up. It is infinite if the same files were declined. */
  buildTimeMs({ hours, digest }: WantedHours, { nowMs, roundMs, isCompacting }: Pace): number {
    const before = this.#seen.get(`${hours}`);
    const seen: Seen =
      before?.digest === digest
        ? before
        : { day: dayOf(hours[0]!), digest, sinceMs: nowMs, outcome: before?.outcome && 'built' };
    this.#seen.set(`${hours}`, seen);
    if (seen.outcome === 'declined') return Number.POSITIVE_INFINITY;
    const endMs = (hours.at(-1)! + 1) * hourMs;
    const rounds = seen.outcome || isCompacting ? patientRounds : 0.5;
    return roundMs === 0 ? endMs : Math.max(endMs + afterEndMs, seen.sinceMs + rounds * roundMs);
  }

  /** Records an attempt at hours that `buildTimeMs` has seen. */
  noteBuild({ hours }: WantedHours, outcome: Seen['outcome'], { nowMs }: Pace): void {
    Object.assign(this.#seen.get(`${hours}`)!, { outcome, sinceMs: nowMs });
  }

  /** Forgets the hours of all other days. */
  keepOnly(days: readonly DayPlan[]): void {
    const kept = new Set(days.map(({ day }) => day));
    for (const [key, { day }] of this.#seen) if (!kept.has(day)) this.#seen.delete(key);
  }
}
