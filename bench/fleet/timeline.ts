// Where a run lies in the hour. Its clock is set back, so that the time of day has no effect on the figures.
import { intervalMs } from './cluster.ts';
import type { StreamOptions } from './stream.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
/** A stream in real time begins this much later, so that the database has started by then. */
const startMs = 30_000;

export interface TimelineOptions extends Pick<StreamOptions, 'rounds'> {
  readonly isRealTime: boolean;
  /** The time from the stream's end to the hour's end, a multiple of the interval. Undefined if the stream crosses it. */
  readonly leadMs: number | undefined;
}

export interface Timeline {
  /** How far the run's clock is behind the machine's. Less than two hours. */
  readonly clockBackMs: number;
  /** The end of the stream, by the run's clock. */
  readonly endMs: number;
}

/**
 * How far to set a clock back, so that a time of the machine becomes `afterHourMs` after an odd hour of UTC. No day and
 * no block of Prometheus ends at such an hour. `afterHourMs` may be negative.
 */
export const clockBackFor = (machineMs: number, afterHourMs: number): number =>
  (machineMs - afterHourMs - hourMs) % (2 * hourMs);

/** The timeline of a run that begins now. */
export function timelineOf({ rounds, isRealTime, leadMs }: TimelineOptions, nowMs: number): Timeline {
  const afterHourMs = leadMs === undefined ? Math.min(10 * minuteMs, Math.floor(rounds / 2) * intervalMs) : -leadMs;
  const untilEndMs = isRealTime ? startMs + rounds * intervalMs : 0;
  const clockBackMs = clockBackFor(nowMs + untilEndMs, afterHourMs);
  return { clockBackMs, endMs: nowMs - clockBackMs + untilEndMs };
}
