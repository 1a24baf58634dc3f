// A condition is evaluated for a whole row group at once, which may take an expensive regular expression many seconds.
// Such an evaluation is interrupted, and starts again after a pause. It then finds the results of its earlier matches.
import type { Task } from '@signaldb/query-kit';
import { compilePattern, type Pattern } from '@signaldb/query-kit/patterns';
import type { FieldExpression, Literal } from '@signaldb/traceql';

const patternsOfNodes = new WeakMap<object, Map<string, Pattern>>();

/**
 * The regular expressions in a node of a query. They are compiled once, so that the limit of time applies to all row groups
 * together.
 */
export function patternsOf(node: FieldExpression | Literal): (text: string) => Pattern {
  const patterns = patternsOfNodes.get(node) ?? new Map<string, Pattern>();
  patternsOfNodes.set(node, patterns);
  return (text) => {
    const pattern = patterns.get(text) ?? interruptible(compilePattern(text));
    patterns.set(text, pattern);
    return pattern;
  };
}

/** Starting again takes time too, so this is longer than a query usually works between pauses. */
const attemptMsMax = 100;

interface Attempt {
  /** Set by its first new match. */
  endMs?: number;
  /** Absent in the first attempt, which is nearly always the only one. */
  readonly results: Map<Pattern, Map<string, boolean>> | undefined;
}

class Interruption extends Error {}

let attempt: Attempt | undefined;

/** Runs an evaluation with pauses in its regular expressions. It may be called repeatedly, so it must change nothing. */
export async function withPauses<T>(slice: Task, evaluate: () => T): Promise<T> {
  for (let results: Attempt['results']; ; results ??= new Map()) {
    attempt = { results };
    try {
      return evaluate();
    } catch (error) {
      if (!(error instanceof Interruption)) throw error;
    } finally {
      attempt = undefined;
    }
    await slice.nextSlice();
  }
}

function interruptible(pattern: Pattern): Pattern {
  // These are plain searches for a few strings.
  if (pattern.contains || pattern.values) return pattern;
  function matches(value: string): boolean {
    if (attempt === undefined) return pattern.matches(value);
    const { results } = attempt;
    if (results && !results.has(pattern)) results.set(pattern, new Map());
    const known = results?.get(pattern)?.get(value);
    if (known !== undefined) return known;
    attempt.endMs ??= Date.now() + attemptMsMax;
    const result = pattern.matches(value);
    results?.get(pattern)?.set(value, result);
    if (Date.now() > attempt.endMs) throw new Interruption();
    return result;
  }
  return { matches };
}
