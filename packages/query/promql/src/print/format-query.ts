// Writes a query in the layout of Prometheus' `format_query`.
import { msPerUnit } from '@signaldb/codecs/duration';
import type { Matcher } from '@signaldb/query-kit/patterns';
import { selectorsOf } from '../engine/selected-times.ts';
import { quote } from '../errors.ts';
import { formatDecimal } from '../format-number.ts';
import type { Aggregate, Binary, Expression, Subquery, TimeShift } from '../parse/ast.ts';
import { parseUnevaluated, splitName } from './written.ts';

/** A longer expression gets a line for each of its operands. */
const lineBytesMax = 100;

const labelName = (name: string): string => (/^[a-zA-Z_]\w*$/.test(name) ? name : quote(name));
const labelList = (names: readonly string[]): string => `(${names.map(labelName).join(', ')})`;

function braces(matchers: readonly Matcher[]): string {
  const texts = matchers.map(({ name, operator, value }) => `${labelName(name)}${operator}${quote(value)}`);
  return texts.length === 0 ? '' : `{${texts.sort().join(',')}}`;
}

/** Years and weeks are only used if nothing remains: 90d is easier to read than 12w6d. */
function duration(ms: number): string {
  let rest = Math.abs(ms);
  let text = '';
  for (const [i, unit] of (['y', 'w', 'd', 'h', 'm', 's', 'ms'] as const).entries()) {
    const unitMs = msPerUnit(unit);
    if (rest < unitMs || (i < 2 && rest % unitMs !== 0)) continue;
    text += `${Math.floor(rest / unitMs)}${unit}`;
    rest %= unitMs;
  }
  return `${ms < 0 ? '-' : ''}${text || '0s'}`;
}

/** @param modifier stands between `@` and `offset` */
function shift({ at, offsetMs, formulas }: TimeShift, modifier = ''): string {
  const time = typeof at === 'number' ? (at / 1000).toFixed(3) : at && `${at}()`;
  const offset = formulas?.offset ?? (offsetMs && duration(offsetMs));
  return `${time ? ` @ ${time}` : ''}${modifier}${offset ? ` offset ${offset}` : ''}`;
}

function subquerySuffix(node: Subquery): string {
  const step = node.formulas?.step ?? (node.stepMs === undefined ? '' : duration(node.stepMs));
  return `[${node.formulas?.range ?? duration(node.rangeMs)}:${step}]${shift(node)}`;
}

function aggregation({ operator, grouping: { without, names } }: Aggregate): string {
  return without || names.length > 0 ? `${operator} ${without ? 'without' : 'by'} ${labelList(names)} ` : operator;
}

function operation({ operator, bool, matching: { without, names, many, include } }: Binary): string {
  const matching = !without || names.length > 0 || many ? ` ${without ? 'ignoring' : 'on'} ${labelList(names)}` : '';
  return `${operator}${bool ? ' bool' : ''}${matching}${many ? ` group_${many} ${labelList(include)}` : ''}`;
}

/** An expression on one line, and a way to write it on several, at a level of indentation. */
interface Layout {
  readonly line: string;
  readonly lines?: (level: number) => string;
  /** Prometheus doesn't indent a subquery that fits on one line. */
  readonly isUnindented?: boolean;
}

const indent = (level: number): string => '  '.repeat(level);

const isLong = (line: string): boolean =>
  line.length > lineBytesMax || new TextEncoder().encode(line).length > lineBytesMax;

const written = ({ line, lines, isUnindented }: Layout, level: number): string =>
  lines && isLong(line) ? lines(level) : indent(isUnindented ? 0 : level) + line;

/** `head(operand, operand)` */
const enclosed = (head: string, operands: readonly Layout[]): Layout => ({
  line: `${head}(${operands.map(({ line }) => line).join(', ')})`,
  lines: (level) =>
    `${indent(level)}${head}(\n${operands.map((each) => written(each, level + 1)).join(',\n')}\n${indent(level)})`,
});

function layoutOf(query: string, node: Expression, added: readonly Matcher[]): Layout {
  let layout = bareLayoutOf(query, node, added);
  for (let left = node.parentheses ?? 0; left > 0; left--) layout = enclosed('', [layout]);
  return layout;
}

function bareLayoutOf(query: string, node: Expression, added: readonly Matcher[]): Layout {
  const of = (operand: Expression): Layout => layoutOf(query, operand, added);
  switch (node.kind) {
    case 'number': {
      const isDuration = /^[-+(\s]*\d+[ywdhms]/.test(query.slice(node.start, node.start + 40));
      return { line: isDuration ? duration(Math.round(node.value * 1000)) : formatDecimal(node.value) };
    }
    case 'string':
      return { line: quote(node.value) };
    case 'selector':
    case 'range': {
      const [name, matchers] = splitName(query, node);
      const selector = name + braces([...matchers, ...added]) || '{}';
      const modifier = node.modifier ? ` ${node.modifier}` : '';
      if (node.kind === 'selector') return { line: selector + shift(node, modifier) };
      return { line: `${selector}[${node.formulas?.range ?? duration(node.rangeMs)}]${modifier}${shift(node)}` };
    }
    case 'subquery': {
      const [operand, suffix] = [of(node.operand), subquerySuffix(node)];
      return { line: operand.line + suffix, lines: (level) => written(operand, level) + suffix, isUnindented: true };
    }
    case 'call':
      return enclosed(node.name, node.args.map(of));
    case 'aggregate':
      return enclosed(aggregation(node), [...(node.parameter ? [node.parameter] : []), node.operand].map(of));
    case 'binary': {
      const [left, operator, right] = [of(node.left), operation(node), of(node.right)];
      return {
        line: `${left.line} ${operator} ${right.line}`,
        lines: (level) => `${written(left, level + 1)}\n${indent(level)}${operator}\n${written(right, level + 1)}`,
      };
    }
    case 'negation': {
      const operand = of(node.operand);
      return { line: `-${operand.line}`, lines: (level) => `${indent(level)}-${written(operand, level).trimStart()}` };
    }
  }
}

/**
 * Returns a query with the same meaning in a standard layout, without comments.
 * @throws QueryError
 */
export const formatQuery = (query: string): string => written(layoutOf(query, parseUnevaluated(query), []), 0);

/**
 * Returns a query in which each selector also has these matchers.
 * @throws QueryError
 */
export const withMatchers = (query: string, matchers: readonly Matcher[]): string =>
  layoutOf(query, parseUnevaluated(query), matchers).line;

/**
 * Returns the distinct selectors of a query, without ranges and modifiers.
 * @throws QueryError
 */
export function selectorsIn(query: string): string[] {
  const selectors = selectorsOf(parseUnevaluated(query), { startMs: 0, endMs: 0 });
  return [...new Set(selectors.map(({ matchers }) => braces(matchers)))];
}
