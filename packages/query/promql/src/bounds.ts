// The labels `le` and `quantile` have two spellings. Prometheus 3 stores OpenMetrics' `5.0` and `1e+06`. The Collector and
// OTLP's histograms give the plain `5` and `1000000`. Both mean the same bound: packages/query/metric-engine/docs/metric-engine.md.
import { createMatcher } from '@signaldb/query-kit/patterns';
import { formatDecimal, formatGeneral } from './format-number.ts';

/** Whether a label has the bound of a bucket or a quantile. */
export const isBoundName = (name: string): boolean => name === 'le' || name === 'quantile';

/** The plain spelling and that of OpenMetrics, if the string is one of them. Otherwise only the string. */
function spellingsOf(text: string): string[] {
  const bound = Number(text);
  if (!Number.isFinite(bound)) return [text];
  const both = [formatDecimal(bound), formatGeneral(bound).replace(/^-?\d+$/, '$&.0')];
  return both.includes(text) ? both : [text];
}

/** Converts a bound from OpenMetrics' spelling to the plain one. Any other string is returned as it is. */
export const plainBound = (text: string): string =>
  text.endsWith('.0') || text.includes('e') ? spellingsOf(text)[0]! : text;

/** Escapes the dot of `.0` in a regular expression, so that `1.0` doesn't select the bound 100. */
const withDecimalPoints = (pattern: string): string =>
  pattern.replace(/\\Q.*?(?:\\E|$)|\\.|\.(?=0)/gs, (found) => (found === '.' ? '\\.' : found));

/** Like `createMatcher`, but a bound is equal or matches if one of its spellings does. */
export const createSeriesMatcher: typeof createMatcher = (name, operator, value, spend) => {
  const literal = createMatcher(name, operator, value, spend);
  if (!isBoundName(name)) return literal;
  const positive = operator.endsWith('~')
    ? createMatcher(name, '=~', withDecimalPoints(value), spend)
    : createMatcher(name, '=', value);
  const isNegated = operator.startsWith('!');
  const matches = (text: string): boolean =>
    Number.isFinite(Number(text))
      ? spellingsOf(text).some((one) => positive.matches(one)) !== isNegated
      : literal.matches(text);
  return { name, operator, value, matches };
};
