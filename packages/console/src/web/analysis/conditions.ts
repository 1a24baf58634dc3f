// Conditions of TraceQL on one field, from the labels of a response or from what a user types.
import { attributeName, quote } from '../model/queries.ts';
import { type AnyValue, valueText } from '../model/traces/span-tree.ts';

/** The field that a label of a response stands for. Labels have the names of attributes without quotes. */
export function fieldOf(label: string): string {
  const [, scope, name] = /^(span|resource|event|link|instrumentation)\.(.*)$/s.exec(label) ?? [];
  return scope ? attributeName(scope, name!) : label;
}

const keywords = /^(span:)?(status|kind)$/;

function literalOf(label: string, value: AnyValue): string {
  const text = valueText(value);
  if (value.stringValue !== undefined) return keywords.test(label) && /^[a-z]+$/.test(text) ? text : quote(text);
  // TraceQL has no exponents. A value that it has no literal for, such as NaN, matches nothing.
  if (/^-?[\d.]+e[+-]\d+$/.test(text))
    return Number(text)
      .toLocaleString('en', { useGrouping: false, maximumSignificantDigits: 21 })
      .replace(/^-?\d+$/, '$&.0');
  return /^(-?[\d.]+|true|false)$/.test(text) ? text : quote(text);
}

/** The condition that a field has this value, or with `isNegated` that it has another one or none. */
export function conditionOf(label: string, value: AnyValue, isNegated = false): string {
  const field = fieldOf(label);
  const elements = value.arrayValue?.values ?? [value];
  const tests = elements.map((one) => `${field} ${isNegated ? '!=' : '='} ${literalOf(label, one)}`);
  if (tests.length === 0) return `${field} ${isNegated ? '=' : '!='} nil`;
  if (!isNegated) return tests.join(' && ');
  return `${tests.join(' || ')}${label.includes('.') ? ` || ${field} = nil` : ''}`;
}

const intrinsics =
  /^(name|status|statusMessage|kind|duration|rootName|rootServiceName|traceDuration|(span|trace|event|link):\w+)$/;

/** Reads `http.route=/cart`, `http.status_code >= 500`, `name =~ GET.*`, or an attribute alone. Undefined for anything else. */
export function typedCondition(text: string): string | undefined {
  const [, name, sign, rest = ''] =
    /^\s*((?:(?:span|trace|event|link):)?[^\s=!<>~:"{}]+)\s*(?:(=~|!~|!=|>=|<=|==?|[<>:])\s*(\S.*?))?\s*$/s.exec(
      text,
    ) ?? [];
  if (!name) return undefined;
  const scoped = fieldOf(name);
  const isScoped = /^(span|resource|event|link|instrumentation)\./.test(name);
  const field = isScoped || intrinsics.test(name) ? scoped : attributeName('', name.replace(/^\./, ''));
  if (!sign) return `${field} != nil`;
  const operator = sign === ':' || sign === '==' ? '=' : sign;
  const quoted = /^(["'])(.*)\1$/s.exec(rest)?.[2];
  if (quoted !== undefined || operator.endsWith('~')) return `${field} ${operator} ${quote(quoted ?? rest)}`;
  const isLiteral = /^(-?\d+(\.\d+)?|true|false)$/.test(rest);
  const isBare = keywords.test(name)
    ? /^[a-z]+$/.test(rest)
    : /duration$/i.test(name) && /^[\d.]+(ns|us|ms|s|m|h)$/.test(rest);
  if (isBare || (isLiteral && /[<>]/.test(operator))) return `${field} ${operator} ${rest}`;
  if (!isLiteral || intrinsics.test(name)) return `${field} ${operator} ${quote(rest)}`;
  // Instrumentations disagree on whether a status code or an id is a number or a string.
  return `${field} ${operator} ${rest} || ${field} ${operator} ${quote(rest)}`;
}
