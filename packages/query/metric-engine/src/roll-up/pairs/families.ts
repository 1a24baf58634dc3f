// The rows that replicas have of each series, around one day. Masks of hours here have 26 bits: bit 0 is the last hour
// of the day before, and bit 25 the first of the next.
import { PairIndex } from '@signaldb/hash';
import type { DayInContext } from '../merged-hours.ts';
import type { WantedRows } from '../samples/packed-series.ts';
import type { SelectedRows } from '../selected-days.ts';

/** A selected row. */
export interface Member {
  readonly rows: SelectedRows;
  readonly position: number;
  /** -1 for the day before, and 1 for the next. */
  readonly day: number;
  readonly replica: string;
  readonly hours: number;
}

/** The members of a series, in the order of their replicas' names, and then of their hours. */
export interface Family {
  readonly members: readonly Member[];
  /** The hours that the first replica serves alone. The others are merged. */
  plain: number;
}

/** A mask of a day's 24 hours, as one of the 26. */
function aroundOf(hours: number, day: number): number {
  if (day === 0) return hours << 1;
  return day < 0 ? hours >> 23 : (hours & 1) << 25;
}

/** The inverse of `aroundOf`. */
export function ofDay(hours: number, day: number): number {
  if (day === 0) return (hours >> 1) & 0xff_ffff;
  return day < 0 ? (hours & 1) << 23 : (hours >> 25) & 1;
}

/** The blocks that have cells in some of the 26 hours, in the order of their days. A walk gives up on all but floats. */
export const blocksAround = (days: DayInContext, hours: number): WantedRows[] =>
  days.flatMap((selected, place) => {
    const firstHour = days[1].firstHour + 24 * (place - 1);
    const own = ofDay(hours, place - 1);
    const blocks = selected?.firstHour === firstHour ? selected.blocks : [];
    return blocks
      .filter(({ usedHours, hasOnlyFloats }) => hasOnlyFloats && usedHours & own)
      .map((rows) => ({ rows, firstHour, hours: own }));
  });

const byReplica = (a: Member, b: Member): number =>
  a.replica === b.replica ? (a.hours & -a.hours) - (b.hours & -b.hours) : a.replica < b.replica ? -1 : 1;

/** The series that have several replicas within some hours. */
export function familiesOf(days: DayInContext, hours: number): Family[] {
  const numbers = new PairIndex();
  const all: Member[][] = [];
  for (const { rows, firstHour } of blocksAround(days, hours)) {
    const day = (firstHour - days[1].firstHour) / 24;
    for (let position = 0; position < rows.hours.length; position++) {
      const own = aroundOf(rows.hours[position]! & rows.validHours, day) & hours;
      if (own === 0) continue;
      const replica = rows.replicas?.names[rows.replicas.numbers[position]!] ?? '';
      const number = numbers.numberOf(rows.low[position]!, rows.high[position]!);
      all[number] ??= [];
      all[number].push({ rows, position, day, replica, hours: own });
    }
  }
  return all
    .filter((members) => members.some(({ replica }) => replica !== members[0]!.replica))
    .map((members) => ({ members: members.sort(byReplica), plain: 0 }));
}
