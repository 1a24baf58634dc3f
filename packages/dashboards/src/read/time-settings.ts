import { durationMs } from '../durations.ts';
import { clamp, entryOf, type Json, numberOf, objectOf, objectsOf, stringOf, stringsOf } from '../json.ts';
import type { TimeSettings } from '../model.ts';

const choicesMax = 30;

/** Reads the settings from a dashboard of either schema. */
export function readTimeSettings(dashboard: Json): TimeSettings {
  const json = { ...dashboard, ...objectOf(dashboard.timepicker), ...objectOf(dashboard.timeSettings) };
  return {
    zone: stringOf(json.timezone),
    weekStartDay: entryOf({ sunday: 0, saturday: 6 }, json.weekStart) ?? 1,
    fiscalStartMonth: clamp(numberOf(json.fiscalYearStartMonth) ?? 0, 0, 11),
    delayMs: durationMs(stringOf(json.nowDelay)),
    pauses: stringsOf(json.refresh_intervals ?? json.autoRefreshIntervals).slice(0, choicesMax),
    ranges: objectsOf(json.quick_ranges ?? json.quickRanges)
      .slice(0, choicesMax)
      .map(({ display, from, to }) => ({ name: stringOf(display || from), from: stringOf(from), to: stringOf(to) })),
  };
}
