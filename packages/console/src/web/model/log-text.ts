// Log lines as people read them.

import { fieldsOfLine } from '@signaldb/logql/search';
import { literalPattern } from './queries.ts';

export { withoutColors } from '@signaldb/logql/search';

const indentedCharsMax = 50_000;
const indentsMax = 12;

/** Gives each member of a JSON object its own line. Only spaces change, so large numbers and repeated keys stay. */
export function indented(text: string): string {
  if (!text.startsWith('{') || text.length > indentedCharsMax) return text;
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = (change: number) => {
    depth += change;
    return `\n${'  '.repeat(Math.min(depth, indentsMax))}`;
  };
  return text.replace(/"(?:\\.|[^"\\])*"|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token.trim();
  });
}

/** Splits a text at the words of a search. The parts with an odd index are the words. */
export function splitAtWords(text: string, words: readonly string[]): string[] {
  return words.length === 0 ? [text] : text.split(new RegExp(`(${words.map(literalPattern).join('|')})`, 'i'));
}

const messageKeys = ['message', 'msg', 'log', 'body', 'event', '@m', 'Message', 'MESSAGE'];
const fieldsMax = 200;

/** The fields within a line, as the search reads them: the members of its JSON, and its `key=value` pairs. */
export const lineFields = (text: string): Record<string, string> =>
  Object.fromEntries([...fieldsOfLine(text.slice(0, indentedCharsMax))].slice(0, fieldsMax));

/** The members of a line that is a JSON object. Empty for other lines. */
export const jsonFields = (text: string): Record<string, string> => (isObject(text) ? lineFields(text) : {});

/** Whether a line has the form of a whole JSON object, so that its fields can be shown in its place. */
export const isObject = (text: string): boolean =>
  text.length <= indentedCharsMax && /^\{\s*"/.test(text) && text.trimEnd().endsWith('}');

/** The member of a JSON line that has its message. */
export const messageKey = (fields: Readonly<Record<string, string>>): string | undefined =>
  messageKeys.find((key) => fields[key]);

const idPattern = (kind: string, digits: string) =>
  new RegExp(String.raw`${kind}(?:[_. -]?id)?\\?["']?\s*[:=]\s*\\?["']?(?:0x)?(?!0+\b)(${digits})\b`, 'i');
const traceId = idPattern('trace', '[0-9a-f]{32}|[0-9a-f]{16}');
const spanId = idPattern('span', '[0-9a-f]{16}');
const traceparent = /\b00-([0-9a-f]{32})-([0-9a-f]{16})-\d\d\b/;
const namedId = /(trace|span)[_.]?id$/i;

/** The trace and the span of a line: by its own ids, by an attribute such as `traceId`, or by what its text says. */
export function idsOf(labels: Readonly<Record<string, string>>, line: string): { traceId: string; spanId: string } {
  const named = Object.entries(labels).filter(([name]) => namedId.test(name) && !name.includes('parent'));
  const text = `${named.map((pair) => pair.join('=')).join(' ')} ${line.slice(0, indentedCharsMax)}`.replace(
    /parent[_.-]?(?:span|trace)/gi,
    '',
  );
  const header = traceparent.exec(text);
  const own = (name: string) => (/^[0-9a-f]+$/.test(labels[name] ?? '') ? labels[name] : undefined);
  return {
    traceId: (own('trace_id') ?? traceId.exec(text)?.[1] ?? header?.[1] ?? '').toLowerCase(),
    spanId: (own('span_id') ?? spanId.exec(text)?.[1] ?? header?.[2] ?? '').toLowerCase(),
  };
}

/** Whether LogQL's `|>` finds a line: each part of the pattern is taken at its first position, and no `<_>` is empty. */
export function hasPattern(line: string, pattern: string): boolean {
  const literals = pattern.split('<_>');
  let at = 0;
  for (const [i, literal] of literals.entries()) {
    if (literal === '') continue;
    const found = line.indexOf(literal, at);
    if (found < 0 || (i > 0 && found === at)) return false;
    at = found + literal.length;
  }
  return pattern.endsWith('<_>') === at < line.length;
}

/** The fields with the type and the message of an exception, as OpenTelemetry and common loggers name them. */
const exceptionFields = ['exception_', 'err_', 'error_'].map(
  (prefix) => [`${prefix}type`, `${prefix}message`] as const,
);

/** The labels that `withOutcome` shows. */
export const outcomeLabels: readonly string[] = ['event_name', ...exceptionFields.flat()];

/** A message with the name of its event and its exception, unless it has them already. SDKs send these as attributes. */
export function withOutcome(message: string, labels: Readonly<Record<string, string>>): string {
  const unsaid = (name: string) => {
    const text = (labels[name] ?? '').trim();
    return message.includes(text) ? '' : text;
  };
  const exceptions = exceptionFields.map((names) => names.map(unsaid).filter(Boolean).join(': '));
  return [message, unsaid('event_name'), ...new Set(exceptions)].filter(Boolean).join(' · ');
}
