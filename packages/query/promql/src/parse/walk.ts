// What can be said about a query from its syntax tree alone.

import { createMatcher } from '@signaldb/query-kit/patterns';
import type { Call, Expression, InstantSelector, TimeShift } from './ast.ts';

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

type Shift = Pick<TimeShift, 'at' | 'offsetMs'>;

/** The times of a node within subqueries that have `outer` together. `@` makes those around it irrelevant. */
function shiftWithin(outer: Shift, own: TimeShift): Shift {
  const at = own.at ?? outer.at;
  const offsetMs = (own.offsetMs ?? 0) + (own.at === undefined ? (outer.offsetMs ?? 0) : 0);
  return typeof at === 'number' ? { at: at - offsetMs, offsetMs: 0 } : { ...(at && { at }), offsetMs };
}

/** The `offset` and `@` that all series of an expression have in common. None, if they differ or come from no selector. */
function commonShift(expression: Expression): Shift {
  let common: Shift | undefined;
  const pending: [Expression, Shift][] = [[expression, {}]];
  for (const [node, outer] of pending) {
    if (node.kind === 'selector' || node.kind === 'range') {
      const own = shiftWithin(outer, node);
      common ??= own;
      if (own.at !== common.at || own.offsetMs !== common.offsetMs) return {};
      continue;
    }
    const operands = node.kind === 'call' && node.name === 'info' ? [node.args[0]!] : operandsOf(node);
    const ofSeries = operands.filter(({ type }) => type === 'vector' || type === 'matrix');
    if (ofSeries.length === 0) return {};
    const inner = node.kind === 'subquery' ? shiftWithin(outer, node) : outer;
    for (const operand of ofSeries) pending.push([operand, inner]);
  }
  return common ?? {};
}

/**
 * The selector of the info series that a call of `info` reads. Without a matcher of the name, they are `target_info`, and
 * with only negative ones, they are among `.+_info`. It has the `offset` and `@` that the operand's series share.
 */
export function infoSelectorOf({ args, start }: Call): InstantSelector {
  const matchers = [...((args[1] as InstantSelector | undefined)?.matchers ?? [])];
  const ofName = matchers.filter(({ name }) => name === '__name__');
  if (ofName.length === 0) matchers.push(createMatcher('__name__', '=', 'target_info'));
  else if (ofName.every(({ operator }) => operator.startsWith('!')))
    matchers.push(createMatcher('__name__', '=~', '.+_info'));
  return { ...commonShift(args[0]!), kind: 'selector', type: 'vector', start, matchers };
}
