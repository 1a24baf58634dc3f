// Writes a query in a normal form, which parses to the same tree.
import { nsPerUnit } from '@signaldb/codecs/duration';

import type { Grouping } from '@signaldb/promql/vector';
import type { Matcher } from '@signaldb/query-kit/patterns';
import type { Binary, Expression, Extraction, LabelFilter, LineTest, RangeAggregation, Stage } from '../ast.ts';
import { quote } from '../values/quote.ts';

const formatMatcher = ({ name, operator, value }: Matcher): string => `${name}${operator}${quote(value)}`;
const words = (...parts: readonly (string | false | undefined)[]): string => parts.filter(Boolean).join(' ');

function formatFilter(filter: LabelFilter, parent?: 'and' | 'or'): string {
  if (filter.type === 'matcher') return formatMatcher(filter.matcher);
  if (filter.type === 'comparison') return `${filter.name}${filter.operator}${filter.text}`;
  if (filter.type === 'ip') return `${filter.name}${filter.operator}ip(${quote(filter.text)})`;
  const text = `${formatFilter(filter.left, filter.type)} ${filter.type} ${formatFilter(filter.right, filter.type)}`;
  return parent === undefined || parent === filter.type ? text : `(${text})`;
}

const formatExtractions = (extractions: readonly Extraction[]): string =>
  extractions.map(({ name, text }) => (name === text ? name : `${name}=${quote(text)}`)).join(',');

function formatTest({ kind, text, label }: LineTest): string {
  if (label) return `label(${label.name === undefined ? '' : `${quote(label.name)}, `}${quote(text)})`;
  return kind === 'ip' ? `ip(${quote(text)})` : quote(text);
}

function formatStage(stage: Stage): string {
  switch (stage.type) {
    case 'line-filter':
      return `${stage.operator} ${stage.tests.map(formatTest).join(' or ')}`;
    case 'label-filter':
      return `| ${formatFilter(stage.filter)}`;
    case 'search':
      return `| search ${quote(stage.text)}`;
    case 'field':
      return `| field ${quote(stage.name)}`;
    case 'json':
      return words('| json', formatExtractions(stage.extractions));
    case 'logfmt':
      return words(
        '| logfmt',
        stage.strict && '--strict',
        stage.keepEmpty && '--keep-empty',
        formatExtractions(stage.extractions),
      );
    case 'regexp':
      return `| regexp ${quote(stage.regexp.source)}`;
    case 'pattern':
      return `| pattern ${quote(stage.text)}`;
    case 'line_format':
      return `| line_format ${quote(stage.template.source)}`;
    case 'label_format':
      return `| label_format ${stage.formats.map((format) => `${format.name}=${'from' in format ? format.from : quote(format.template.source)}`).join(',')}`;
    case 'drop':
    case 'keep':
      return `| ${stage.type} ${stage.labels.map(({ name, matcher }) => (matcher ? formatMatcher(matcher) : name)).join(',')}`;
    default:
      return `| ${stage.type}`;
  }
}

const nsOfUnits = (['d', 'h', 'm', 's', 'ms'] as const).map((unit) => [unit, nsPerUnit[unit]] as const);

function formatDuration(ns: bigint): string {
  if (ns < 0n) return `-${formatDuration(-ns)}`;
  if (ns % 1_000_000n !== 0n) return `${ns}ns`;
  const parts = nsOfUnits.map(
    ([unit, size], i) => `${(i === 0 ? ns : ns % BigInt(nsOfUnits[i - 1]![1])) / BigInt(size)}${unit}`,
  );
  return parts.filter((part) => part[0] !== '0').join('') || '0s';
}

const formatGrouping = (grouping: Grouping | undefined): string =>
  grouping ? ` ${grouping.without ? 'without' : 'by'} (${grouping.names.join(',')})` : '';
const formatParameter = (parameter: number | undefined): string => (parameter === undefined ? '' : `${parameter},`);

function formatRange({ operator, parameter, logs, unwrap, rangeNs, offsetNs, grouping }: RangeAggregation): string {
  const sample = unwrap && `| unwrap ${unwrap.conversion ? `${unwrap.conversion}(${unwrap.name})` : unwrap.name}`;
  const lines = words(
    formatQuery(logs),
    sample,
    ...(unwrap?.filters ?? []).map((filter) => `| ${formatFilter(filter)}`),
  );
  const window = words(`[${formatDuration(rangeNs)}]`, offsetNs !== 0n && `offset ${formatDuration(offsetNs)}`);
  return `${operator}(${formatParameter(parameter)}${lines}${window})${formatGrouping(grouping)}`;
}

function formatBinary({ operator, bool, matching, left, right }: Binary): string {
  const on = matching && `${matching.without ? 'ignoring' : 'on'} (${matching.names.join(',')})`;
  const group = matching?.many && `group_${matching.many} (${matching.include.join(',')})`;
  return `(${words(formatQuery(left), operator, bool && 'bool', on, group, formatQuery(right))})`;
}

/** A number that has no literal is written as an operation. */
const formatNumber = (value: number): string =>
  Number.isFinite(value) ? String(value) : Number.isNaN(value) ? '(0 / 0)' : `(${Math.sign(value) * 10} ^ 999)`;

/** Writes a query on one line. */
export function formatQuery(query: Expression): string {
  switch (query.type) {
    case 'logs':
      return words(`{${query.matchers.map(formatMatcher).join(', ')}}`, ...query.stages.map(formatStage));
    case 'range':
      return formatRange(query);
    case 'aggregation':
      return `${query.operator}${formatGrouping(query.grouping)}(${formatParameter(query.parameter)}${formatQuery(query.operand)})`;
    case 'binary':
      return formatBinary(query);
    case 'label_replace':
      return `label_replace(${formatQuery(query.operand)},${[query.name, query.replacement, query.from, query.text].map(quote).join(',')})`;
    case 'number':
      return formatNumber(query.value);
    case 'vector':
      return `vector(${query.value})`;
  }
}
