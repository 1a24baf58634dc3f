// What a rule says about its alerts unless its author types something else: the summary, and the label of the service.
import { withoutStrings } from '../queries.ts';
import { alertLabelOf } from './alert-query.ts';
import type { RuleQuery } from './rule-expression.ts';
import { fixedService } from './subjects.ts';
import { formatIn, valueTemplate } from './units.ts';

/** What the values of a query are. */
export interface Measure {
  /** Such as `error rate`. */
  readonly title?: string | undefined;
  /** See `units.ts`. */
  readonly unit?: string | undefined;
}

type Summarized = Pick<RuleQuery, 'language' | 'query' | 'condition'> & Measure;

/** A template that writes exactly this text. */
const literal = (text: string): string => text.replaceAll('{{', '{{ "{{" }}');
const labelTemplate = (name: string): string => `{{ $labels.${name} }}`;

/** The labels of the query's first grouping. */
function groupLabels({ language, query }: Pick<RuleQuery, 'language' | 'query'>): string[] {
  const [, fields = ''] = (language !== 'sql' && /\bby\s*\(([^()]*)\)/.exec(withoutStrings(query))) || [];
  return fields
    .split(',')
    .map((field) => field.trim())
    .filter((field) => /^[a-z_.][\w.:]*$/i.test(field) && !field.endsWith('.') && field !== 'le')
    .map((field) => alertLabelOf(field.replace(/^span:/, '')));
}

/** The value of the label `service_name`, by which receivers can route. Undefined if the query names no service. */
export function serviceLabel(rule: Pick<RuleQuery, 'language' | 'query'>): string | undefined {
  const own = groupLabels(rule).find((name) => /^(resource_)?service_name$/.test(name));
  if (own) return labelTemplate(own);
  const service = fixedService(rule.query);
  return service && literal(service);
}

/** A rule's labels, whose `service_name` follows the query unless the author has chosen another value. */
export function withServiceLabel(
  labels: readonly [name: string, value: string][],
  { service, lastService, mayAdd }: { service: string | undefined; lastService: string | undefined; mayAdd: boolean },
): [name: string, value: string][] {
  const followed: [string, string][] = service ? [['service_name', service]] : [];
  if (mayAdd && !labels.some(([name]) => name === 'service_name')) return [...labels, ...followed];
  return labels.flatMap((label) =>
    label[0] === 'service_name' && lastService && label[1] === lastService ? followed : [label],
  );
}

/** A template for a text such as `orders, POST /checkout: error rate 17%, above 10%`. */
export function defaultSummary(rule: Summarized): string {
  const { condition, title, unit = '' } = rule;
  const subject = [...new Set([serviceLabel(rule), ...groupLabels(rule).map(labelTemplate)])]
    .filter(Boolean)
    .join(', ');
  const name = title ? literal(title) : `${subject ? 'the' : 'The'} value is`;
  const value = `${subject && `${subject}: `}${name} ${valueTemplate(unit)}`;
  if (!condition || !Number.isFinite(condition.threshold)) return value;
  const threshold = unit ? formatIn(unit)(condition.threshold, 6) : condition.threshold;
  return `${value}, ${condition.operator === '<' ? 'below' : 'above'} ${title ? '' : 'the threshold of '}${threshold}`;
}

/** The title for which `summary` is the default. Undefined if it is the author's own. */
export function titleOfDefault(summary: string, rule: Summarized): string | undefined {
  // Versions up to 0.6 wrote this one.
  const earlier = /^The value is \{\{ \$value \| humanize \}\}(, (above|below) the threshold of [\d.e+-]+)?$/;
  if (earlier.test(summary)) return '';
  const written = summary
    .split(` ${valueTemplate(rule.unit ?? '')}`)[0]!
    .split(': ')
    .at(-1)!;
  return ['', written].find((title) => defaultSummary({ ...rule, title }) === summary);
}

/** The default summary as the form shows it, with dots in place of the value and the labels. */
export const summaryOutline = (rule: Summarized): string =>
  defaultSummary(rule).replace(/\{\{ if .*?\{\{ end \}\}|\{\{.*?\}\}/g, '…');
