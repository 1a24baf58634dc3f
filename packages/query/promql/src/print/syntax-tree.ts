// A query as the JSON of Prometheus' `parse_query`, which its own web interface and Perses show as a tree.
import { formatDecimal } from '../format-number.ts';
import { isSetOperator } from '../operators.ts';
import type { Binary, Call, Expression, TimeShift } from '../parse/ast.ts';
import { functionSignatures, type Signature } from '../parse/signatures.ts';
import { parseUnevaluated, splitName } from './written.ts';

const shift = ({ at, offsetMs = 0 }: TimeShift) => ({
  offset: offsetMs,
  offsetExpr: null,
  timestamp: typeof at === 'number' ? at : null,
  startOrEnd: typeof at === 'string' ? at : null,
});

function matchingOf({ operator, left, right, matching: { without, names, many, include } }: Binary): object | null {
  if (left.type !== 'vector' || right.type !== 'vector') return null;
  const sides = many ? { left: 'many-to-one', right: 'one-to-many' }[many] : 'one-to-one';
  const card = isSetOperator(operator) ? 'many-to-many' : sides;
  return { card, labels: names, on: !without, include, fillValues: { lhs: null, rhs: null } };
}

function functionOf({ name, type }: Call): object {
  const { args, lastCountMax = 0 }: Signature = functionSignatures[name];
  return { name, argTypes: args, variadic: lastCountMax === Infinity ? -1 : lastCountMax, returnType: type };
}

function treeOf(query: string, node: Expression): object {
  let tree = bareTreeOf(query, node, (operand) => treeOf(query, operand));
  for (let left = node.parentheses ?? 0; left > 0; left--) tree = { type: 'parenExpr', expr: tree };
  return tree;
}

function bareTreeOf(query: string, node: Expression, of: (operand: Expression) => object): object {
  switch (node.kind) {
    case 'number':
      return { type: 'numberLiteral', val: formatDecimal(node.value) };
    case 'string':
      return { type: 'stringLiteral', val: node.value };
    case 'selector':
    case 'range': {
      const [name, inBraces] = splitName(query, node);
      const all = name === '' ? inBraces : [...inBraces, node.matchers[0]!];
      const matchers = all.map((matcher) => ({ name: matcher.name, value: matcher.value, type: matcher.operator }));
      const modifiers = { anchored: node.modifier === 'anchored', smoothed: node.modifier === 'smoothed' };
      const selector = { name, matchers, ...shift(node), ...modifiers };
      if (node.kind === 'selector') return { type: 'vectorSelector', ...selector };
      return { type: 'matrixSelector', ...selector, range: node.rangeMs, rangeExpr: null };
    }
    case 'subquery': {
      const times = { range: node.rangeMs, rangeExpr: null, step: node.stepMs ?? 0, stepExpr: null, ...shift(node) };
      return { type: 'subquery', expr: of(node.operand), ...times };
    }
    case 'call':
      return { type: 'call', func: functionOf(node), args: node.args.map(of) };
    case 'aggregate': {
      const { operator: op, operand, parameter, grouping } = node;
      const operands = { expr: of(operand), param: parameter ? of(parameter) : null };
      return { type: 'aggregation', op, ...operands, grouping: grouping.names, without: grouping.without };
    }
    case 'binary': {
      const { operator: op, left, right, bool } = node;
      return { type: 'binaryExpr', op, lhs: of(left), rhs: of(right), matching: matchingOf(node), bool };
    }
    case 'negation':
      return { type: 'unaryExpr', op: '-', expr: of(node.operand) };
  }
}

/**
 * Returns the syntax tree of a query. Arithmetic in durations is already computed.
 * @throws QueryError
 */
export const syntaxTreeOf = (query: string): object => treeOf(query, parseUnevaluated(query));
