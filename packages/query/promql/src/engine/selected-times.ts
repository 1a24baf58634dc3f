// What a query will read, found from its syntax tree alone.
import type { Expression, InstantSelector, RangeSelector, TimeShift } from '../parse/ast.ts';
import { lookbackMsDefault } from './select.ts';
import type { Selection } from './source.ts';

type Times = Pick<Selection, 'startMs' | 'endMs'>;

function operandsOf(node: Expression): readonly Expression[] {
  switch (node.kind) {
    case 'call':
      return node.args;
    case 'aggregate':
      return node.parameter ? [node.parameter, node.operand] : [node.operand];
    case 'binary':
      return [node.left, node.right];
    case 'negation':
    case 'subquery':
      return [node.operand];
    default:
      return [];
  }
}

/** All nodes of an expression. A long chain of operators would fill the call stack, so this isn't recursive. */
function nodesOf(expression: Expression): Expression[] {
  const nodes = [expression];
  for (const node of nodes) for (const operand of operandsOf(node)) nodes.push(operand);
  return nodes;
}

/** Whether the value at a step depends on the start or the end of the query, so that its steps can't be divided. */
export const dependsOnRange = (expression: Expression): boolean =>
  nodesOf(expression).some((node) => {
    if (node.kind !== 'selector' && node.kind !== 'range' && node.kind !== 'subquery') return false;
    return typeof node.at === 'string' || Object.values(node.formulas ?? {}).some((text) => /range/i.test(text));
  });

/** The selectors of a query that is evaluated at these times, each with a range that includes all samples it reads. */
export function selectorsOf(
  expression: Expression,
  query: Times,
  lookbackMs = lookbackMsDefault,
): (Times & Pick<Selection, 'matchers'>)[] {
  const edges = { start: query.startMs, end: query.endMs };
  const windowOf = (times: Times, { at, offsetMs = 0 }: TimeShift, rangeMs: number): Times => {
    const fixedMs = typeof at === 'string' ? edges[at] : at;
    return { startMs: (fixedMs ?? times.startMs) - offsetMs - rangeMs, endMs: (fixedMs ?? times.endMs) - offsetMs };
  };
  const rangeOf = (node: InstantSelector | RangeSelector) => (node.kind === 'range' ? node.rangeMs : lookbackMs);
  const found: ReturnType<typeof selectorsOf> = [];
  const pending: [Expression, Times][] = [[expression, query]];
  for (const [node, times] of pending) {
    if (node.kind === 'selector' || node.kind === 'range')
      found.push({ matchers: node.matchers, ...windowOf(times, node, rangeOf(node)) });
    const inner = node.kind === 'subquery' ? windowOf(times, node, node.rangeMs) : times;
    for (const operand of operandsOf(node)) pending.push([operand, inner]);
  }
  return found;
}
