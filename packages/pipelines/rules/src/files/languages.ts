// Finds out in which languages a rule's query is valid.
import { isLogQuery, parseQuery as parseLogQL } from '@signaldb/logql';
import { type Matcher, parseQuery as parsePromQL, parseSelector, selectorsIn } from '@signaldb/promql';
import { parseMetricsQuery } from '@signaldb/traceql';
import type { Language } from './rule-group.ts';

export const languageNames: Readonly<Record<Language, string>> = {
  promql: 'PromQL',
  logql: 'LogQL',
  traceql: 'TraceQL',
  sql: 'SQL',
};

const sqlComments = /--.*|\/\*[\s\S]*?(?:\*\/|$)/g;
const sqlLiterals = new RegExp(String.raw`'[^']*'|"[^"]*"|\$\$[\s\S]*?\$\$|${sqlComments.source}`, 'g');

/** Only a querier has a parser of SQL, and it runs nothing but queries for a rule. This finds the plain mistakes. */
function sqlProblem(expr: string): string | undefined {
  const code = expr.replace(sqlLiterals, ' x ');
  if (!/^[\s(]*(?:select|with|from)[\s(*]/i.test(expr.replace(sqlComments, ' ')))
    return 'a rule needs a query that begins with SELECT, WITH or FROM';
  const isChange = /\)\s*(?:(?:insert|merge)\s+into|delete\s+from|update\s+\S+\s+set)\b/i.test(code);
  return isChange ? 'a rule cannot change tables' : undefined;
}

function traceqlProblem(expr: string): string | undefined {
  try {
    return void parseMetricsQuery(expr);
  } catch (error) {
    if (!isTraceSearch(expr)) throw error;
    return `a rule needs a metrics function; add one, as in { status = error } | count_over_time() > 0`;
  }
}

function isTraceSearch(expr: string): boolean {
  try {
    return Boolean(parseMetricsQuery(`${expr}\n| rate()`));
  } catch {
    return false;
  }
}

const checks: Readonly<Record<Language, (expr: string) => string | undefined>> = {
  promql(expr) {
    const { type } = parsePromQL(expr);
    if (type === 'vector' || type === 'scalar') return undefined;
    return `a rule needs an instant vector or a scalar, not a ${type === 'matrix' ? 'range vector' : type}`;
  },
  logql: (expr) =>
    isLogQuery(parseLogQL(expr))
      ? 'a rule needs a metric query, such as count_over_time({app="shop"} |= "error" [5m]) > 0'
      : undefined,
  traceql: traceqlProblem,
  sql: sqlProblem,
};

/** Why a query is invalid in a language. Undefined if it is valid. */
export function queryProblem(expr: string, language: Language): string | undefined {
  try {
    return checks[language](expr);
  } catch (error) {
    return (error as Error).message;
  }
}

/** For each selector of a valid PromQL query, its conditions on the metric name. */
export const nameMatchersOf = (expr: string): Matcher[][] =>
  selectorsIn(expr).map((selector) => parseSelector(selector).filter(({ name }) => name === '__name__'));

/**
 * The languages in which a query is valid: none, one, or PromQL and LogQL. `rate({app="shop"}[5m])` is valid in both.
 * A query without selectors has the same result in both, and counts as PromQL.
 */
export function languagesOf(expr: string): Language[] {
  const isValid = (language: Language) => queryProblem(expr, language) === undefined;
  if (!isValid('promql')) return (['logql', 'traceql', 'sql'] as const).filter(isValid).slice(0, 1);
  const selectors = nameMatchersOf(expr);
  const namesNoMetric = selectors.length > 0 && selectors.every((matchers) => matchers.length === 0);
  return namesNoMetric && isValid('logql') ? ['promql', 'logql'] : ['promql'];
}

const signalTables = { metrics: /\bmetrics/i, logs: /\blogs/i, traces: /\b(?:trace|span)s?\b/i };

/** The signals that a query may read. SQL reads those whose tables it names. */
export function signalsOf({ language, expr }: { readonly language: Language; readonly expr: string }): string[] {
  if (language !== 'sql') return [{ promql: 'metrics', logql: 'logs', traceql: 'traces' }[language]];
  return Object.entries(signalTables).flatMap(([signal, name]) => (name.test(expr) ? [signal] : []));
}

/** The language that an invalid query was most likely meant to be in, so that its author gets a useful message. */
export function likelyLanguage(expr: string): Language {
  if (/^\s*with\s+\S+\s+as\b/i.test(expr)) return 'sql';
  // A selector such as `{ name = "pay" }` is valid in LogQL too, and is more likely meant as that.
  if (isTraceSearch(expr) && queryProblem(`rate(${expr}\n[1m])`, 'logql')) return 'traceql';
  const code = expr.replace(/"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`/g, '""');
  if (/^[\s(]*\{/.test(code) && /\|\s*(?:rate|\w+_over_time)\s*\(|&&|\{\s*(?:\.|span[.:]|resource\.)/.test(code))
    return 'traceql';
  return /\||\}\s*!~/.test(code) ? 'logql' : 'promql';
}
