/** The last gap in a recording rule's series, in Unix milliseconds. Without `untilMs`, it lasts. */
export type Gap = { readonly sinceMs: number; readonly untilMs?: number | undefined } | undefined;

const lastsAt = (gap: Gap, timeMs: number): gap is NonNullable<Gap> =>
  gap !== undefined && timeMs < (gap.untilMs ?? Infinity);

export const isInGap = (gap: Gap, timeMs: number): boolean => lastsAt(gap, timeMs) && timeMs >= gap.sinceMs;

/** Samples are missing from `timeMs` on. That stops mattering at `untilMs`. */
export const openGap = (gap: Gap, timeMs: number, untilMs?: number): Gap => ({
  sinceMs: lastsAt(gap, timeMs) ? Math.min(gap.sinceMs, timeMs) : timeMs,
  untilMs,
});

/** The series are complete from `timeMs` on. */
export const closeGap = (gap: Gap, timeMs: number): Gap => (lastsAt(gap, timeMs) ? { ...gap, untilMs: timeMs } : gap);
