// Finds the hours in which a query has to merge streams: replicas, siblings, or several streams of one series. That needs
// their samples. Merging looks a few minutes beyond an hour, so masks here also have the hour before and after the day.
import { PairIndex } from '@signaldb/hash';
import type { SelectedDay, SelectedRows } from './selected-days.ts';

/** A day, between the nearest others that have segments. */
export type DayInContext = readonly [before: SelectedDay | undefined, day: SelectedDay, after: SelectedDay | undefined];

/** Adds the neighbours of each hour. */
const widened = (hours: number): number => hours | (hours << 1) | (hours >>> 1);

/** The hashes of the rows that belong together, and what tells their senders apart. */
type Families = Pick<SelectedRows, 'low' | 'high'> & { readonly senders: Int32Array };

function findMeetings(days: DayInContext, familiesOf: (rows: SelectedRows) => Families | undefined) {
  const count = days.flatMap((day) => day?.blocks ?? []).reduce((sum, { rows }) => sum + rows.length, 0);
  const numbers = new PairIndex();
  const hoursOf = new Int32Array(count);
  // NaN if the family has several.
  const senderOf = new Float64Array(count);
  let merged = 0;
  let changes = 0;
  for (const [place, day] of days.entries())
    for (const rows of day?.firstHour === days[1].firstHour + 24 * (place - 1) ? day.blocks : []) {
      const families = familiesOf(rows);
      for (let i = 0; families && i < rows.hours.length; i++) {
        const own = rows.hours[i]! & rows.validHours;
        const hours = place === 1 ? own << 1 : place === 0 ? own >> 23 : (own & 1) << 25;
        if (hours === 0 || (families.low[i] === 0 && families.high[i] === 0)) continue;
        const family = numbers.numberOf(families.low[i]!, families.high[i]!);
        const others = hoursOf[family]!;
        hoursOf[family] = others | hours;
        if (others === 0) senderOf[family] = families.senders[i]!;
        else if (senderOf[family] === families.senders[i]) merged |= others & hours;
        else {
          merged |= (widened(others) & hours) | (others & widened(hours));
          senderOf[family] = NaN;
        }
        // Usually the earlier row has ended, and one boundary is enough.
        if (others > (hours & -hours)) changes |= (hours & ~(hours << 1)) | (others & ~(others << 1));
        else if (others > 1 && place === 1) changes |= hours & -hours;
      }
    }
  return { merged, changes };
}

/** Masks of the day's hours: those that need their samples, and those at which a series changes its row. */
export function mergedHours(days: DayInContext): { readonly merged: number; readonly changes: number } {
  const all = days.flatMap((day) => day?.blocks ?? []);
  const hasSenders = all.some(({ hasHidden }) => hasHidden);
  const { merged, changes } = findMeetings(
    hasSenders ? days : [undefined, days[1], undefined],
    ({ low, high, hidden }) => ({ low, high, senders: hidden }),
  );
  const ofSiblings = all.some(({ siblings }) => siblings)
    ? findMeetings(days, ({ siblings, low }) => siblings && { ...siblings, senders: low }).merged
    : 0;
  // The marker that ends a sibling may fall into the next hour.
  return { merged: (merged | ofSiblings | (ofSiblings << 1)) >> 1, changes: changes >> 1 };
}
