// The forms of Grafana's editor for Tempo store fields, and no query.
import { type Json, objectsOf, stringOf, stringsOf } from '../json.ts';

const intrinsics =
  /^(name|status|statusMessage|kind|duration|rootName|rootServiceName|traceDuration|(span|trace|event|link|instrumentation):\w+)$/;
const withoutQuotes = /^((span:)?(status|kind|duration)|traceDuration|trace:duration)$/;
const scopes = ['resource', 'span', 'event', 'link', 'instrumentation'];

function fieldOf(tag: string, scope: string): string {
  if (intrinsics.test(tag)) return tag;
  return `${scopes.includes(scope) ? scope : ''}.${/^[\w.${}]+$/.test(tag) ? tag : JSON.stringify(tag)}`;
}

/** Empty if the filter is incomplete. */
function conditionOf({ tag, scope, operator: written, value, valueType }: Json): string {
  const values = stringsOf(typeof value === 'boolean' ? String(value) : value).filter(Boolean);
  if (!stringOf(tag) || values.length === 0) return '';
  const [field, operator] = [fieldOf(stringOf(tag), scope), stringOf(written) || '='];
  if (operator.endsWith('~')) return `${field} ${operator} ${JSON.stringify(values.join('|'))}`;
  const isLiteral = (text: string) =>
    withoutQuotes.test(field) || (valueType ? valueType !== 'string' : /^(-?\d+(\.\d+)?|true|false|".*")$/.test(text));
  const tests = values.map((text) => `${field} ${operator} ${isLiteral(text) ? text : JSON.stringify(text)}`);
  return tests.length > 1 ? `(${tests.join(operator === '!=' ? ' && ' : ' || ')})` : tests[0]!;
}

function searchFilters(target: Json): Json[] {
  const filters = objectsOf(target.filters);
  const isOfTrace = filters.some(({ id, value }) => id === 'duration-type' && value === 'trace');
  return filters
    .filter(({ id }) => id !== 'duration-type')
    .map((filter) => (isOfTrace && filter.tag === 'duration' ? { ...filter, tag: 'traceDuration' } : filter));
}

function oldSearchFilters({ serviceName, spanName, minDuration, maxDuration, search }: Json): Json[] {
  const pairs = stringOf(search)
    .slice(0, 2000)
    .matchAll(/([^\s=]+)=("[^"]*"|\S+)/g);
  return [
    { tag: 'service.name', scope: 'resource', value: serviceName, valueType: 'string' },
    { tag: 'name', value: spanName, valueType: 'string' },
    { tag: 'traceDuration', operator: '>=', value: minDuration },
    { tag: 'traceDuration', operator: '<=', value: maxDuration },
    ...[...pairs].map(([, tag, value]) => ({ tag, value })),
  ];
}

/** The TraceQL of a target that was made with a form. Undefined for other targets. */
export function traceSearchText(target: Json): string | undefined {
  if (target.queryType !== 'traceqlSearch' && target.queryType !== 'nativeSearch') return undefined;
  const filters = target.queryType === 'nativeSearch' ? oldSearchFilters(target) : searchFilters(target);
  return `{${filters.map(conditionOf).filter(Boolean).join(' && ')}}`;
}
