// Takes the query of an alerting rule apart: its values and thresholds, and the lines or spans that it counts. The server
// has validated the query, so finding its operators outside of strings and brackets suffices.
import { quantityOf } from '../pasted.ts';
import { labelName, matcher, quote, withFilters } from '../queries.ts';
import type { Labels } from '../series.ts';
import type { RuleLanguage } from './rule-expression.ts';

/** Without a comparison, the condition holds whenever `values` has a value. */
export interface Condition {
  readonly values: string;
  readonly operator?: string;
  /** A number, or a query. */
  readonly threshold?: number | string;
}

const strings = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`/g;
const stringsAndComments = new RegExp(String.raw`(${strings.source})|(?:#|//).*|/\*[^]*?\*/`, 'g');
const withoutComments = (query: string) => query.replace(stringsAndComments, '$1').trim();
const masked = (query: string) => query.replace(strings, ({ length }) => '"'.repeat(length));

/** The query with dots in place of everything within brackets. Positions stay the same. */
function outline(query: string): string {
  let depth = 0;
  return masked(query).replace(/./gs, (char) => {
    if (')]}'.includes(char)) depth--;
    const shown = depth > 0 ? '.' : char;
    if ('([{'.includes(char)) depth++;
    return shown;
  });
}

const matching = String.raw`\s*(?:on|ignoring)\s*\(\.*\)(?:\s*group_(?:left|right)\b(?:\s*\(\.*\))?)?`;
const comparison = String.raw`(?:[<>=!]=|[<>](?!=))(?!\s*bool\b)`;
const grouping = String.raw`\s*(?:(?:by|without)\s*\(\.*\)\s*)?`;
/** Parentheses, or the `max` around a comparison with which generators of rules drop a label. */
const wrapper = new RegExp(String.raw`^((?:(?:max|min)${grouping})?\()(\.*)\)${grouping}$`, 'i');
const mirrored: Labels = { '>': '<', '<': '>', '>=': '<=', '<=': '>=' };

/** Whether an expression is arithmetic on numbers alone. */
export const isConstant = (expression: string): boolean => /^(?:\de|[\d\s.()*/^+-])+$/.test(expression);

/** Splits a query at the last of its outermost operators of a kind. */
function splitAt(query: string, operators: string) {
  const found = [...outline(query).matchAll(new RegExp(`(${operators})(?:${matching})?`, 'gi'))].at(-1);
  if (!found) return undefined;
  const left = query.slice(0, found.index).trim();
  return { left, operator: found[1]!, right: query.slice(found.index + found[0].length).trim() };
}

function seriesConditions(query: string): Condition[] {
  const either = splitAt(query, String.raw`(?<![\w:])or(?![\w:])`);
  if (either) return [either.left, either.right].flatMap(seriesConditions);
  // The value of an alert comes from the left side.
  const both = splitAt(query, String.raw`(?<![\w:])(?:and|unless)(?![\w:])`);
  const compared = !both && splitAt(query, comparison);
  if (compared) {
    const { left, operator, right } = compared;
    // Of `a > 0.9 < 1`, only `a` has values before the alert.
    if (splitAt(left, comparison)) return seriesConditions(left);
    const thresholdOf = (text: string) => (Number.isNaN(Number(text)) ? text : Number(text));
    return isConstant(left)
      ? [{ values: right, operator: mirrored[operator] ?? operator, threshold: thresholdOf(left) }]
      : [{ values: left, operator, threshold: thresholdOf(right) }];
  }
  const joined = splitAt(query, String.raw`\*(?=${matching})`);
  const [, opening = '', content = ''] = wrapper.exec(outline(query)) ?? [];
  const part = (both ?? joined)?.left ?? query.slice(opening.length, opening.length + content.length).trim();
  const inner = part ? seriesConditions(part) : [];
  return inner.some(({ operator }) => operator) ? inner : [{ values: query }];
}

/** `>` also relates spans, so only a comparison with a number at the end counts. */
function spanCondition(query: string): Condition {
  const [, values, operator, number = '', hints = ''] =
    /^(.*\))\s*([<>!]=|[<>=])\s*(-?[\d.][\w.µ+-]*)(\s+with\s*\([^()]*\))?$/s.exec(query) ?? [];
  const threshold = quantityOf(number).value;
  return operator && Number.isFinite(threshold) ? { values: values + hints, operator, threshold } : { values: query };
}

/** The alternatives that make a rule fire. SQL has none that could be charted. */
export function conditionsOf(language: RuleLanguage, query: string): Condition[] {
  if (language === 'sql') return [];
  return language === 'traceql' ? [spanCondition(withoutComments(query))] : seriesConditions(withoutComments(query));
}

/** Whether a value passes a comparison. */
export function passes(value: number, operator: string, threshold: number): boolean {
  if (operator === '!=') return value !== threshold;
  if (value === threshold) return operator.includes('=');
  return value > threshold ? operator.includes('>') : value < threshold && operator.includes('<');
}

/** The name that a field of TraceQL has as a label of an alert. */
export const alertLabelOf = (field: string): string => field.replace(/\W/g, '_');

/**
 * Keeps the series of a PromQL or LogQL query that have these labels or lack them. It filters the result, because
 * matchers in the selectors would change a share of a total.
 */
export function narrowedTo(query: string, labels: Labels): string {
  const filters = Object.entries(labels).map(([name, value]) => {
    const labelled = `label_replace(vector(1), ${quote(name)}, ${quote(value.split('$').join('$$'))}, ${quote(name)}, "")`;
    return ` and on (${labelName(name)}) (${labelled} or vector(1))`;
  });
  return `(${query})${filters.join('')}`;
}

/** The lines that the first range of a LogQL query counts for the series with these labels, and the range's length. */
export function countedLines(query: string, labels: Labels): { query: string; windowMs: number } | undefined {
  const code = withoutComments(query);
  const start = masked(code).indexOf('{');
  if (start < 0) return undefined;
  const rest = code.slice(start);
  let lines = rest.slice(0, outline(rest).search(/(?<![.(])\)|\|\s*unwrap\b|$/));
  // The range may stand before the stages or after them.
  const range = /\[([^\]]*)\](?:\s*offset\s+[\w-]+)?/.exec(masked(rest));
  if (range) lines = lines.slice(0, range.index) + lines.slice(range.index + range[0].length);
  const isComputed = (name: string) => code.includes('label_replace') && code.includes(`"${name}"`);
  const filters = Object.entries(labels).flatMap(([name, value]) => (isComputed(name) ? [] : matcher(name, value)));
  return { query: [lines.trim(), ...filters].join(' | '), windowMs: quantityOf(range?.[1] ?? '').value * 1000 || 0 };
}

/** The condition that a field has a label's value. A label has lost the type of its field. */
export function spanFilter(field: string, value: string): string {
  const isKeyword = /^(span:)?(status|kind)$/.test(field) && /^[a-z]+$/.test(value);
  if (isKeyword) return `${field} = ${value}`;
  const mayBeTyped = field.includes('.') && /^(-?\d{1,18}(\.\d+)?|true|false|nil)$/.test(value);
  return `${field} = ${quote(value)}${mayBeTyped ? ` || ${field} = ${value}` : ''}`;
}

/** The spans that the first function of a TraceQL query measures for the series with these labels. */
export function measuredSpans(query: string, labels: Labels): string | undefined {
  const code = withoutComments(query);
  const call = /\|\s*(?:rate|\w+_over_time)\s*\([^)]*\)(?:\s*by\s*\(([^)]*)\))?/d.exec(masked(code));
  if (!call) return undefined;
  const openings: number[] = [];
  for (const { 0: bracket, index } of masked(code).slice(0, call.index).matchAll(/[()]/g)) {
    if (bracket === '(') openings.push(index + 1);
    else openings.pop();
  }
  const fields = call[1] ? code.slice(...call.indices![1]!).split(',') : [];
  const filters = fields.flatMap((written) => {
    const field = written.trim();
    const value = labels[alertLabelOf(field.replace(/"|^span:/g, ''))];
    return value === undefined ? [] : spanFilter(field, value);
  });
  return withFilters(code.slice(openings.at(-1), call.index).trim(), filters);
}
