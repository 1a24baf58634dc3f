import { StartupError } from '@signaldb/runtime';

/** A little less than a year, so that a date with the wrong year is rejected. */
const yearMs = 360 * 86_400_000;

export interface ClockFacts {
  /** When the last record was written, in milliseconds since 1970. 0 if that isn't known. */
  readonly lastWrittenAtMs: number;
  /** A day on which an operator has confirmed the date, as YYYY-MM-DD. */
  readonly confirmedDate?: string | undefined;
}

/**
 * The control plane's time never goes back. So a clock that is years ahead must not become its time: on a single machine, all
 * rows would exceed their retention. While the control plane runs, it records the time every day.
 * @throws StartupError if the clock is a year or more ahead of what is known
 */
export function checkClock({ lastWrittenAtMs, confirmedDate }: ClockFacts): void {
  const nowMs = Date.now();
  const knownMs = Math.max(lastWrittenAtMs, confirmedDate === undefined ? 0 : Date.parse(confirmedDate));
  if (lastWrittenAtMs === 0 || nowMs - knownMs < yearMs) return;
  const day = (ms: number) => new Date(ms).toISOString().slice(0, 10);
  throw new StartupError(
    'CLOCK_WRONG',
    `The clock of this machine says ${day(nowMs)}, but the control plane ran for the last time on ${day(lastWrittenAtMs)}, a year or more before. Correct the clock. If it is right, set flowctl.confirmedDate to today's date (YYYY-MM-DD) and start again.`,
  );
}
