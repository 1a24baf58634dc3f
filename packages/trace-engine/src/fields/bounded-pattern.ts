import { compilePattern, type FieldExpression, type Literal, type Pattern } from '@signaldb/traceql';

/** A regular expression takes so long that other requests would have to wait for minutes. */
export class SlowPatternError extends Error {
  constructor() {
    super(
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

/**
 * Compiles a regular expression whose matches have a limit of time. The time for a match is proportional to the length of
 * the value, but also to the size of the expression, and a match can't be interrupted.
 */
export function boundedPattern(text: string): Pattern {
  const pattern = compilePattern(text);
  return {
    ...pattern,
    matches: boundedMatches(pattern.matches, { nowMs: () => performance.now(), cpuMs: threadCpuMs }),
  };
}

/** The time for which this thread had a processor. */
function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

const patternsOfNodes = new WeakMap<object, Map<string, Pattern>>();

/**
 * The regular expressions in a node of a query. They are compiled once, so that the limit of time applies to all row groups
 * together.
 */
export function patternsOf(node: FieldExpression | Literal): (text: string) => Pattern {
  const patterns = patternsOfNodes.get(node) ?? new Map<string, Pattern>();
  patternsOfNodes.set(node, patterns);
  return (text) => {
    const pattern = patterns.get(text) ?? boundedPattern(text);
    patterns.set(text, pattern);
    return pattern;
  };
}

/** Reading the clock is much faster than reading the CPU time. */
interface Times {
  readonly nowMs: () => number;
  readonly cpuMs: () => number;
}

/**
 * Limits the time of matches. A long value is matched in growing parts first, so that a slow expression is noticed before it is
 * applied to the whole value.
 * @throws SlowPatternError from the returned function
 */
export function boundedMatches(matches: Pattern['matches'], { nowMs, cpuMs }: Times): Pattern['matches'] {
  let readMs = nowMs;
  let spentMs = 0;
  let characters = 0;
  const timed = (value: string): boolean => {
    const began = readMs();
    const isMatch = matches(value);
    spentMs += readMs() - began;
    characters += value.length + charactersPerMatch;
    if (spentMs <= spentMsMin || spentMs <= characters * msPerCharacterMax) return isMatch;
    if (readMs === cpuMs) throw new SlowPatternError();
    // On a busy machine, the thread may only have waited for a processor. So the CPU time decides.
    [readMs, spentMs, characters] = [cpuMs, 0, 0];
    return timed(value);
  };
  return (value) => {
    for (let length = firstPart; length < value.length / 4; length *= 4) timed(value.slice(0, length));
    return timed(value);
  };
}
