// A query for an audit record, without its values: they may be secrets, or be erased later.

const lengthMax = 2000;
const word = String.raw`[\p{L}\p{N}_]`;
const bareWord = `${word}(?:${word}|[.@:-](?=${word}))*`;
/** Comments, strings and words. An unfinished comment or string reaches to the end. */
const sqlTokens = new RegExp(
  String.raw`--[^\n]*|/\*(?:(?:(?!/\*).)*?\*/|.*)|[eE]'(?:[^'\\]|\\.|'')*'?|'(?:[^']|'')*'?|"(?:[^"]|"")*"?|(\$(?:\p{L}${word}*|_${word}*)?\$).*?(?:\1|$)|${bareWord}`,
  'gsu',
);
const otherTokens = new RegExp(
  String.raw`(?:#|//)[^\n]*|/\*.*?(?:\*/|$)|"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|\x60[^\x60]*\x60?|${bareWord}`,
  'gsu',
);
const name = /^[\p{L}_][\p{L}\p{N}_.:]*$/u;
const duration = /^(\d{1,4}(ns|us|ms|[smhdwy]):?)+$/;
const keyword =
  /^(select|with|from|join|on|where|and|or|not|in|like|as|group|order|by|limit|insert|into|values|update|set|delete|merge|create|alter|drop|table|view|logs|traces|json|logfmt|unwrap|sum|count|avg|min|max|topk|rate|increase|histogram_quantile|(count|sum|avg|min|max|quantile|bytes)_over_time)$/i;
const wildcard = /^["'`][.*+%]*["'`]$/;
const attribute = /^"(resource|scope|span|log|metric)\.[\w.]+"$/;

/**
 * Replaces strings, numbers and comments by `?`. Names, durations and patterns such as `.+` stay.
 * @param isInvalid then any word may be a value without its quotes, so only common keywords stay
 */
export function maskQuery(text: string, { isSql = false, isInvalid = false } = {}): string {
  const kept = isInvalid ? [keyword] : [name, wildcard, isSql ? attribute : duration];
  const masked = text
    .slice(0, lengthMax)
    .replace(isSql ? sqlTokens : otherTokens, (token) => (kept.some((pattern) => pattern.test(token)) ? token : '?'));
  return text.length > lengthMax ? `${masked}…` : masked;
}
