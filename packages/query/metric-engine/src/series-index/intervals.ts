// The intervals in which a resource reports, from which `target_info` is made. Points belong to one interval if they are
// connected by short gaps. So the intervals of several row groups merge into the same result, however the rows are divided.

/** Unix times in milliseconds. Both ends are included. */
export interface Interval {
  startMs: number;
  endMs: number;
}

/** One and a half times the export interval of OpenTelemetry's SDKs. */
const gapMsMax = 90_000;

/** Extends the last interval if it is connected to these times, and otherwise appends an interval. */
export function addInterval(intervals: Interval[], startMs: number, endMs: number): void {
  const last = intervals[intervals.length - 1];
  if (!last || startMs > last.endMs + gapMsMax || endMs < last.startMs - gapMsMax) intervals.push({ startMs, endMs });
  else {
    if (startMs < last.startMs) last.startMs = startMs;
    if (endMs > last.endMs) last.endMs = endMs;
  }
}

/** Sorts intervals, and merges those that are connected. */
export function mergeIntervals(intervals: readonly Interval[]): Interval[] {
  const merged: Interval[] = [];
  for (const { startMs, endMs } of intervals.toSorted((a, b) => a.startMs - b.startMs))
    addInterval(merged, startMs, endMs);
  return merged;
}
