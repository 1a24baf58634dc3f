import { boundedMatches } from '@signaldb/query-kit';
import { compilePattern, type FieldExpression, type Literal, type Pattern } from '@signaldb/traceql';

/**
 * Compiles a regular expression whose matches have a limit of time. The time for a match is proportional to the length of
 * the value, but also to the size of the expression, and a match can't be interrupted.
 */
export function boundedPattern(text: string): Pattern {
  const pattern = compilePattern(text);
  return { ...pattern, matches: boundedMatches(pattern.matches) };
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
