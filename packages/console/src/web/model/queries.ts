// Builds queries from what users click and type. Every value is quoted, because stored data is hostile.
import { durationCondition } from './pasted.ts';

/** A string of TraceQL, LogQL or PromQL. */
export const quote = (text: string): string => JSON.stringify(text);

export const sqlName = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** A name of PromQL or LogQL, in quotes if it needs them. */
export const labelName = (name: string): string => (/^[a-zA-Z_]\w*$/.test(name) ? name : quote(name));

/** An attribute of TraceQL, such as `span.http.route`. */
export const attributeName = (scope: string, name: string): string =>
  `${scope}.${/^[a-zA-Z_][\w.]*$/.test(name) ? name : quote(name)}`;

/** A condition on a label, as URLs have it: `name="value"`. */
export const matcher = (name: string, value: string, operator: '=' | '!=' = '='): string =>
  `${labelName(name)}${operator}${quote(value)}`;

/** A span that serves a request: a server's, a consumer's, or a root. */
export const isRequest = '(kind = server || kind = consumer || span:parentID = nil)';

/** The spans that the form of the trace search describes. A duration that can't be read is left out. */
export function traceQuery(
  form: { service: string; name: string; status: string; min: string },
  filters: readonly string[] = [],
): string {
  const conditions = [
    form.service && `resource.service.name = ${quote(form.service)}`,
    form.name && `name = ${quote(form.name)}`,
    form.status && (form.status === 'error' ? 'status = error' : 'status != error'),
    form.min && durationCondition(form.min),
    ...filters.map((filter) => (withoutStrings(filter).includes('||') ? `(${filter})` : filter)),
  ].filter(Boolean);
  return conditions.length === 0 ? '{}' : `{ ${conditions.join(' && ')} }`;
}

/** Adds conditions to a search that a user has written. */
export const withFilters = (query: string, filters: readonly string[]): string =>
  [query, ...filters.map((filter) => `| { ${filter} }`)].join('\n');

/** Keeps the spans of the traces in which no span at all has failed. */
export const inUnfailedTraces = (spans: string): string => `{} | ({ status = error } | count()) = 0 | ${spans}`;

/**
 * The query without its strings and comments, so that its structure can be tested with a pattern. An
 * unclosed string runs to the end.
 */
export const withoutStrings = (query: string): string =>
  query.replace(/"(?:\\.|[^"\\])*"?|`[^`]*`|(?:#|\/\/).*/g, '').trim();

export const hasHints = (query: string): boolean => /\bwith\s*\(/.test(withoutStrings(query));

export const isTraceMetrics = (query: string): boolean =>
  /\|\s*(rate|compare|\w+_over_time)\s*\(/.test(withoutStrings(query));

/** The unit of a metric query in TraceQL or LogQL, and whether it is a rate. It is unknown after arithmetic. */
export function unitOfCall(query: string): [unit: string, isPerSecond: boolean] {
  const bare = withoutStrings(query).replace(/\{[^}]*\}/g, '');
  if (/[*/]|\b(count|histogram_over_time|compare)\s*(\(\s*[^)\s]|by\b)/.test(bare)) return ['', false];
  const isDuration = /_over_time\(\s*(span:|trace:)?duration\b|unwrap\s+duration(_seconds)?\(/.test(bare);
  const isBytes = /\bbytes_(rate|over_time)|unwrap\s+bytes\(/.test(bare);
  return [isDuration ? 'seconds' : isBytes ? 'bytes' : '', /rate(_counter)?\s*\(/.test(bare)];
}

export const allLogs = '{service_name=~".+"}';

const wordsOf = (text: string): string[] => text.split(/\s+/).filter(Boolean);

/** Whether a string contains every word of a search, in any order and case. */
export function hasAllWords(text: string, search: string): boolean {
  const lower = text.toLowerCase();
  return wordsOf(search.toLowerCase()).every((word) => lower.includes(word));
}

/** A regular expression that matches the text itself. */
export const literalPattern = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Where in a query the server's error is. Undefined if its message doesn't say. */
export function errorOffset(query: string, message: string): number | undefined {
  const lineStart = (line: string) =>
    query
      .split('\n')
      .slice(0, Number(line) - 1)
      .reduce((sum, { length }) => sum + length + 1, 0);
  const place = /line (\d+), col(?:umn)? (\d+)/.exec(message) ?? /(\d+):(\d+): parse error/.exec(message);
  if (place) return Math.min(query.length, lineStart(place[1]!) + Math.max(0, Number(place[2]) - 1));
  // DuckDB shows a part of the line, with a caret below it.
  const [, prefix = '', line = '', excerpt = '', indent = ''] =
    /^(LINE (\d+): (?:\.\.\.)?)(.*?)(?:\.\.\.)?\n( *)\^/m.exec(message) ?? [];
  const excerptAt = excerpt ? query.indexOf(excerpt, lineStart(line)) : -1;
  if (excerptAt >= 0) return Math.min(query.length, excerptAt + Math.max(0, indent.length - prefix.length));
  const name = /"([^"\n]+)"/.exec(message)?.[1];
  return name && query.includes(name) ? query.indexOf(name) : undefined;
}

/** Returns a quoted regular expression that matches any of these strings. */
export const anyOfPattern = (texts: readonly string[]): string => quote(texts.map(literalPattern).join('|'));
