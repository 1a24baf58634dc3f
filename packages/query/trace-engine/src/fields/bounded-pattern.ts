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
    const pattern = patterns.get(text) ?? compilePattern(text);
    patterns.set(text, pattern);
    return pattern;
  };
}
