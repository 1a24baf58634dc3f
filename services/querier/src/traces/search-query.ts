import type { TicketOf } from '@signaldb/protocol';
import { type FieldExpression, parseSearch, type SearchQuery, valueOfLiteral } from '@signaldb/traceql';
import { readQuery } from './read-query.ts';

/** Parses the TraceQL of a search, or creates it from tags. @throws GrpcError INVALID_ARGUMENT with the position */
export function searchOf(ticket: TicketOf<'search'>): SearchQuery {
  const text = ticket.q ?? tagsToTraceQL(ticket);
  return readQuery(
    () => parseSearch(text),
    ({ pipeline }) => [pipeline],
  );
}

/** The only traces whose spans can meet a condition. Undefined if it doesn't name them. */
export function traceIdsOf(condition: FieldExpression | undefined): readonly string[] | undefined {
  if (condition?.node === 'logical') {
    const named = condition.operands.map(traceIdsOf).filter((ids) => ids !== undefined);
    if (condition.operator === '&&') return named[0];
    return named.length === condition.operands.length ? named.flat() : undefined;
  }
  if (condition?.node !== 'comparison' || condition.operator !== '=') return undefined;
  const { left, right } = condition;
  if (left.node !== 'intrinsic' || left.intrinsic !== 'trace:id' || right.node !== 'literal') return undefined;
  const id = valueOfLiteral(right.literal);
  return typeof id === 'string' && /^[0-9a-f]{32}$/.test(id) ? [id] : undefined;
}

const quote = (text: string): string => JSON.stringify(text);

/** A regular expression for values that contain a text, in upper or lower case. */
const containing = (text: string): string => quote(`(?i).*${text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&')}.*`);

/** Names that don't mean an attribute in a search by tags. */
const specialTags: Readonly<Record<string, (value: string) => string>> = {
  name: (value) => `name =~ ${containing(value)}`,
  'root.name': (value) => `rootName =~ ${containing(value)}`,
  'root.service.name': (value) => `rootServiceName =~ ${containing(value)}`,
  error: (value) => `${anyScope('error', value)} || status ${value === 'true' ? '=' : '!='} error`,
  'status.code': (value) =>
    ['ok', 'error', 'unset'].includes(value) ? `status = ${value}` : anyScope('status.code', value),
};

/**
 * A search by tags sends only texts. It finds texts that contain them, as Tempo's documentation says. If one looks like
 * a number or a boolean, it also finds the attributes that are equal to it.
 */
function tagsToTraceQL({ tags = {}, minDurationNs: min, maxDurationNs: max }: TicketOf<'search'>): string {
  const conditions = Object.entries(tags).map(([name, value]) =>
    Object.hasOwn(specialTags, name) ? specialTags[name]!(value) : anyScope(name, value),
  );
  const durations = [...(min ? [`traceDuration >= ${min}ns`] : []), ...(max ? [`traceDuration <= ${max}ns`] : [])];
  const filters = [...conditions, ...durations].map((condition) => `{ ${condition} }`);
  // As in Tempo, each tag may be in another span of the trace.
  return filters.join(' && ') || '{}';
}

function anyScope(name: string, value: string): string {
  const field = `.${quote(name)}`;
  const conditions = [`${field} =~ ${containing(value)}`];
  if (/^-?\d{1,15}(\.\d{1,15})?$/.test(value) || value === 'true' || value === 'false')
    conditions.push(`${field} = ${value}`);
  return conditions.join(' || ');
}
