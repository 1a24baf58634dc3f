// What can be said about a query from its syntax tree alone.

import { createMatcher } from '@signaldb/query-kit/patterns';
import type { Call, Expression, InstantSelector } from './ast.ts';

export function operandsOf(node: Expression): readonly Expression[] {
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

/** The first node that passes a test. A long chain of operators would fill the call stack, so this isn't recursive. */
function findNode(expression: Expression, test: (node: Expression) => boolean): Expression | undefined {
  const pending = [expression];
  for (let node = pending.pop(); node; node = pending.pop()) {
    if (test(node)) return node;
    for (const operand of operandsOf(node).toReversed()) pending.push(operand);
  }
  return undefined;
}

function refersToRange(node: Expression): boolean {
  // `step()` is 0 in a part that has a single step.
  if (node.kind === 'call') return ['start', 'end', 'range', 'step'].includes(node.name);
  if (node.kind !== 'selector' && node.kind !== 'range' && node.kind !== 'subquery') return false;
  return typeof node.at === 'string' || Object.values(node.formulas ?? {}).some((text) => /range/i.test(text));
}

/** Whether the value at a step depends on the start or the end of the query, so that its steps can't be divided. */
export const dependsOnRange = (expression: Expression): boolean => findNode(expression, refersToRange) !== undefined;

function sorts(node: Expression): boolean {
  if (node.kind === 'call') return node.name.startsWith('sort');
  return node.kind === 'aggregate' && (node.operator === 'topk' || node.operator === 'bottomk');
}

/** Whether the query sets the order of an expression's series. An order by value only exists in an instant query. */
export function isOrdered(expression: Expression, isInstant: boolean): boolean {
  if (isInstant) return findNode(expression, sorts) !== undefined;
  return expression.kind === 'call' && expression.name.startsWith('sort_by_label');
}

/**
 * The selector of the info series that a call of `info` reads. Without a matcher of the name, they are `target_info`, and
 * with only negative ones, they are among `.+_info`. It has the `offset` and `@` of the operand's first selector.
 */
export function infoSelectorOf({ args, start }: Call): InstantSelector {
  const matchers = [...((args[1] as InstantSelector | undefined)?.matchers ?? [])];
  const ofName = matchers.filter(({ name }) => name === '__name__');
  if (ofName.length === 0) matchers.push(createMatcher('__name__', '=', 'target_info'));
  else if (ofName.every(({ operator }) => operator.startsWith('!')))
    matchers.push(createMatcher('__name__', '=~', '.+_info'));
  const first = findNode(args[0]!, ({ kind }) => kind === 'selector' || kind === 'range');
  return { ...(first as InstantSelector | undefined), kind: 'selector', type: 'vector', start, matchers };
}
