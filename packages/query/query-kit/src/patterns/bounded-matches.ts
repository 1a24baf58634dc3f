import { QueryError } from '../errors/index.ts';

/** A regular expression takes so long that other requests would have to wait for minutes. */
export class SlowPatternError extends QueryError {
  constructor() {
    super(
      'LIMIT',
      'a regular expression takes too long for the values of its field: make it simpler, for example by leaving out repetitions such as (a?){100}',
    );
  }
}

/** Up to this time, the speed doesn't matter. */
const spentMsMin = 1000;
/** Usual expressions take 0.00003 ms for each character. */
const msPerCharacterMax = 0.005;
/** Each match takes some time beside that for its characters. */
const charactersPerMatch = 20;
const firstPart = 1000;
/** Reading the clock takes as long as a usual match. So after a match that is faster than this, only a sample is timed. */
const [fastMsMax, sampleSize] = [0.02, 16];

/** The time for which this thread had a processor. */
function threadCpuMs(): number {
  if (typeof process === 'undefined') return performance.now();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Reading the clock is much faster than reading the CPU time. */
interface Times {
  readonly nowMs: () => number;
  readonly cpuMs: () => number;
}

const realTimes: Times = { nowMs: () => performance.now(), cpuMs: threadCpuMs };

/**
 * Limits the time of matches. A long value is matched in growing parts first, so that a slow expression is noticed before it is
 * applied to the whole value.
 * @throws SlowPatternError from the returned function
 */
export function boundedMatches<T>(
  matches: (value: string) => T,
  { nowMs, cpuMs }: Times = realTimes,
): (value: string) => T {
  let readMs = nowMs;
  let spentMs = 0;
  let characters = 0;
  /** How many matches have run without the clock since it was last read, and how many may. */
  let [skipped, skippedMax] = [0, 0];
  const timed = (value: string): T => {
    const began = readMs();
    const result = matches(value);
    const ms = readMs() - began;
    spentMs += (skipped + 1) * ms;
    characters += (skipped + 1) * (value.length + charactersPerMatch);
    skipped = 0;
    skippedMax = ms < fastMsMax && readMs === nowMs ? sampleSize - 1 : 0;
    if (spentMs <= spentMsMin || spentMs <= characters * msPerCharacterMax) return result;
    if (readMs === cpuMs) throw new SlowPatternError();
    // On a busy machine, the thread may only have waited for a processor. So the CPU time decides.
    [readMs, spentMs, characters] = [cpuMs, 0, 0];
    return timed(value);
  };
  return (value) => {
    if (value.length > firstPart) skipped = 0;
    else if (skipped < skippedMax) {
      skipped++;
      return matches(value);
    }
    for (let length = firstPart; length < value.length / 4; length *= 4) timed(value.slice(0, length));
    return timed(value);
  };
}

/** Returns a function to call between many searches in one text. It throws SlowPatternError if they take too long together. */
export function timeLimitFor(text: string, { nowMs, cpuMs }: Times = realTimes): () => void {
  const began = nowMs();
  let cpuBegan: number | undefined;
  return () => {
    if (nowMs() - began < spentMsMin / 4) return;
    cpuBegan ??= cpuMs();
    if (cpuMs() - cpuBegan > spentMsMin / 4 + text.length * msPerCharacterMax) throw new SlowPatternError();
  };
}
