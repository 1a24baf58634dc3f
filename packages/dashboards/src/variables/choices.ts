// What a variable offers.

import { regExpOf } from '../bounded-regexp.ts';
import { isObject, numberOf, objectsOf, stringOf } from '../json.ts';
import { hasStepMacro } from '../macros.ts';
import type { Choice, Language, Variable } from '../model.ts';
import { interpolate, type Scope } from './interpolate.ts';

/** A request for strings. `selector` may be empty. */
export interface Lookup {
  readonly language: Language;
  readonly kind: 'labels' | 'values' | 'series' | 'result';
  readonly label: string;
  readonly selector: string;
  /** Keeps the strings that match this pattern. */
  readonly pattern?: string;
}

/** What a variable of the type `query` asks for, in any of the forms that Grafana's editors have written. */
export function lookupOf({ query, language = 'promql' }: Variable, scope: Scope): Lookup | undefined {
  const expand = (text: unknown) => interpolate(stringOf(text), scope, language).trim();
  const lookup = (kind: Lookup['kind'], selector = '', label = ''): Lookup => {
    return {
      language,
      kind,
      label: label.trim().replace(/^"|"$/g, ''),
      selector: selector.trim().replace(/^\{\s*\}$/, ''),
    };
  };
  if (isObject(query) && typeof query.type === 'number')
    return query.type === 0 ? lookup('labels') : lookup('values', expand(query.stream), expand(query.label));
  const text = expand(isObject(query) ? (query.query ?? query.queryText ?? query.rawSql) : query);
  const [, call, inner = ''] = /^(label_names|label_values|metrics|query_result)\s*\((.*)\)$/s.exec(text) ?? [];
  const comma = inner.lastIndexOf(',');
  if (call === 'label_names') return lookup('labels', inner);
  if (call === 'label_values') return lookup('values', inner.slice(0, Math.max(0, comma)), inner.slice(comma + 1));
  if (call === 'metrics') return { ...lookup('values', '', '__name__'), pattern: `/${inner}/` };
  if (call) return lookup('result', inner);
  return text ? lookup(language === 'sql' ? 'result' : 'series', text) : undefined;
}

const choiceOf = (value: string): Choice => ({ text: value, value });

/** A pattern filters. Its groups `text` and `value`, or else its first group, replace the string. */
function matching(strings: readonly string[], pattern: string): Choice[] {
  const regExp = regExpOf(pattern);
  return strings.flatMap((string) => {
    const matches = regExp.global ? [...string.matchAll(regExp)] : [regExp.exec(string) ?? []].filter((m) => m.length);
    const named = (name: string) => matches.map((match) => (match as RegExpExecArray).groups?.[name]).find(Boolean);
    const [text, value] = [named('text'), named('value')];
    if (text ?? value) return { text: (text ?? value)!, value: (value ?? text)! };
    return matches.map((match) => choiceOf(match[1] ?? string));
  });
}

const firstNumber = (text: string) => Number(/\d+/.exec(text)?.[0] ?? -1);
const byCode = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0);
/** Each has two of Grafana's numbers, of which the even one is descending. */
const orders: readonly ((a: string, b: string) => number)[] = [
  byCode,
  (a, b) => firstNumber(a) - firstNumber(b),
  (a, b) => byCode(a.toLowerCase(), b.toLowerCase()),
  (a, b) => a.localeCompare(b, 'en', { numeric: true }),
];

/** The choices of a variable of the type `query`, from the strings that its lookup has found. */
export function foundChoices(variable: Variable, lookup: Lookup, strings: readonly string[], scope: Scope): Choice[] {
  const { regex, sort, spec } = variable;
  const kept = lookup.pattern ? strings.filter((string) => regExpOf(lookup.pattern!).test(string)) : strings;
  const found = regex ? matching(kept, interpolate(regex, scope, 'regex')) : kept.map(choiceOf);
  const choices = [...new Map(found.map((choice) => [choice.value, choice])).values()];
  const order = orders[Math.ceil(sort / 2) - 1];
  if (order) choices.sort((a, b) => order(a.text, b.text) * (sort % 2 ? 1 : -1));
  const fixed = objectsOf(spec.staticOptions).map(({ text, value }) => ({
    text: stringOf(text),
    value: stringOf(value),
  }));
  return spec.staticOptionsOrder === 'after' ? [...choices, ...fixed] : [...fixed, ...choices];
}

/** The value with which an interval variable follows the range. */
export const autoValue = '$__auto';

/** The choices of a variable that asks no database. */
export function writtenChoices({ type, query, spec }: Variable, scope: Scope): Choice[] {
  // One SignalDB stands for all data sources.
  if (type === 'datasource') return [{ text: 'SignalDB', value: 'signaldb' }];
  if (type === 'switch') {
    const [on, off] = objectsOf(spec.options).map(({ value }) => value);
    return [spec.disabledValue ?? off ?? 'false', spec.enabledValue ?? on ?? 'true'].map(stringOf).map(choiceOf);
  }
  // Each panel has its own steps.
  const text = interpolate(stringOf(query), (name, path) => (hasStepMacro(`$${name}`) ? undefined : scope(name, path)));
  if (type === 'textbox' || type === 'constant') return [choiceOf(text)];
  const items = (text.match(/(?:\\,|[^,])+/g) ?? []).map((item) => {
    const parts = item.replaceAll('\\,', ',').split(' : ');
    const value = parts.pop()!.trim();
    return { text: parts.join(' : ').trim() || value, value };
  });
  const written = spec.valuesFormat === 'json' ? objectsOf(JSON.parse(text)) : text ? items : objectsOf(spec.options);
  const choices = written.map(({ text, value }) => ({ text: stringOf(text ?? value), value: stringOf(value) }));
  const hasAuto = type === 'interval' && spec.auto && (numberOf(spec.auto_count) ?? 30) > 0;
  return [...(hasAuto ? [{ text: 'auto', value: autoValue }] : []), ...choices];
}
