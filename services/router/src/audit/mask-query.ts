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
const wildcard = /^["'`][.*+%]*["'`]$/;
const attribute = /^"(resource|scope|span|log|metric)\.[\w.]+"$/;

/**
 * Replaces strings, numbers and comments by `?`. Names, durations and patterns such as `.+` stay.
 * @param isInvalid then a value may lack its quotes, so the text ends where the first value could begin
 */
export function maskQuery(text: string, { isSql = false, isInvalid = false } = {}): string {
  const valueAt = isInvalid ? text.search(/[=<>~'"`‘“„]|\b(i?like|in|values|password)\b/i) : -1;
  const kept = text.slice(0, valueAt < 0 ? lengthMax : Math.min(valueAt, lengthMax));
  // Somebody has pasted a value in place of a query.
  if (isInvalid && !/[({[]|^\s*(select|with|from|insert|update|delete|merge|create|alter|drop)\b/i.test(kept))
    return '?';
  const masked = kept.replace(isSql ? sqlTokens : otherTokens, (token) =>
    name.test(token) || wildcard.test(token) || (isSql ? attribute : duration).test(token) ? token : '?',
  );
  return kept.length < text.length ? `${masked}…` : masked;
}
