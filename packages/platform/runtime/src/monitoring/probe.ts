import { setTimeout as sleep } from 'node:timers/promises';
import { orAfter } from '@signaldb/runtime/async';

/**
 * Resolves with the reason why something doesn't work, or with undefined if it works. A rejection counts as a failure
 * too.
 */
export type ProbeCheck = () => string | undefined | Promise<string | undefined>;

/** A check whose result is shared. It runs once per interval, however many callers ask for it. */
export interface Probe {
  /**
   * The result of a run that is at most one interval old. Never rejects. If the run after a failure takes long, the
   * failure is returned meanwhile.
   */
  check(): Promise<string | undefined>;
  /** The result of the last run. */
  readonly last: string | undefined;
}

export interface ProbeOptions {
  /** What is checked, used as the beginning of an error message: "the object store". */
  readonly subject?: string;
  /** How long a result is used. Default 1 s. */
  readonly intervalMs?: number;
  /** A check that takes longer has failed. Default 1 s. */
  readonly timeoutMs?: number;
  /** A failed check is run once more after this pause, so that a single lost request doesn't count. Default 100 ms. */
  readonly againAfterMs?: number;
}

/** After a failure, callers wait at most this long for a new result. */
const waitMsMax = 1000;

export function createProbe(check: ProbeCheck, options: ProbeOptions = {}): Probe {
  const { subject, intervalMs = 1000, timeoutMs = 1000, againAfterMs = 100 } = options;
  const late =
    subject === undefined ? `no response within ${timeoutMs} ms` : `${subject} did not answer within ${timeoutMs} ms`;
  let last: string | undefined;
  let running: Promise<string | undefined> | undefined;
  let freshUntil = Number.NEGATIVE_INFINITY;

  async function run(): Promise<string | undefined> {
    let reason = await reasonOf(check, timeoutMs, late);
    if (reason !== undefined && last === undefined) {
      await sleep(againAfterMs, undefined, { ref: false });
      reason = await reasonOf(check, timeoutMs, late);
    }
    last = reason;
    freshUntil = performance.now() + intervalMs;
    running = undefined;
    return reason;
  }

  return {
    check() {
      if (running === undefined && performance.now() < freshUntil) return Promise.resolve(last);
      running ??= run();
      return last === undefined ? running : orAfter(running, waitMsMax, last);
    },
    get last() {
      return last;
    },
  };
}

/** Runs a check. An exception or a late result counts as a failure. */
export async function reasonOf(check: ProbeCheck, timeoutMs: number, lateReason: string): Promise<string | undefined> {
  try {
    return await orAfter(check(), timeoutMs, lateReason);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
