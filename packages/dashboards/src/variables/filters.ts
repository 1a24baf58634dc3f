// Ad hoc filters, which apply to every selector of a query.

/** A filter of the form `key|operator|value`, as a matcher of PromQL or LogQL. Undefined if it is malformed. */
export function matcherOf(filter: string): string | undefined {
  const [, key, operator, value = ''] = /^([^|]+)\|(=~?|![=~]|!=~)\|(.*)$/s.exec(filter) ?? [];
  if (!key) return undefined;
  const name = /^[a-zA-Z_]\w*$/.test(key) ? key : JSON.stringify(key);
  return `${name}${operator!.replace('!=~', '!~')}${JSON.stringify(value.replaceAll('__gfp__', '|'))}`;
}

const string = /"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`?/.source;
const selector = `\\{(?:${string}|[^"'\`{}])*\\}?`;
const grouping = /\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^()]*\)?/.source;
/** A name is a metric unless a bracket, a selector or a grouping follows it. */
const tokens = new RegExp(
  `${string}|#.*|\\[[^\\]]*\\]?|${grouping}|(${selector})|([\\w:.$]+)(?=\\s*([({]|by\\b|without\\b)?)`,
  'gi',
);
const keywords = /^(?:[\d.$].*|and|or|unless|bool|offset|atan2|group_left|group_right|inf|nan|anchored|smoothed)$/i;

/** Adds matchers to each selector of a query. `matchersFor` gets the selector's content. */
export function withMatchers(
  query: string,
  language: 'promql' | 'logql',
  matchersFor: (content: string) => readonly string[],
): string {
  return query.replace(tokens, (whole, braces?: string, name?: string, isCall?: string) => {
    const isMetric = language === 'promql' && name && isCall === undefined && !keywords.test(name);
    if (!isMetric && !braces?.endsWith('}')) return whole;
    const content = braces?.slice(1, -1).trim().replace(/,$/, '') ?? '';
    const added = matchersFor(content);
    return added.length === 0 ? whole : `${isMetric ? name : ''}{${[content, ...added].filter(Boolean).join(', ')}}`;
  });
}

/** The selectors of a PromQL query that have a window, each once. If only subqueries have one, all selectors. */
export function windowSelectors(query: string): string[] {
  const found: { selector: string; hasWindow: boolean }[] = [];
  let metric = '';
  for (const { 0: whole, 1: braces, 2: name, 3: next, index } of query.matchAll(tokens)) {
    const isName = name && !keywords.test(name);
    if (braces || (isName && next === undefined))
      found.push({ selector: metric + whole, hasWindow: /^\s*\[/.test(query.slice(index + whole.length)) });
    metric = isName && next === '{' ? name : '';
  }
  const withWindow = found.filter(({ hasWindow }) => hasWindow);
  return [...new Set((withWindow.length > 0 ? withWindow : found).map(({ selector }) => selector))];
}
