import { isObject, type Json, numberOf, objectOf, objectsOf, stringOf, stringsOf } from '../json.ts';
import type { Variable } from '../model.ts';
import { sourceLanguage } from './sources.ts';

const types = ['query', 'custom', 'interval', 'textbox', 'constant', 'datasource', 'adhoc', 'switch'];

/** The names of schema 2, in the order of the numbers of schema 1. */
export const sorts = [
  ...['disabled', 'alphabeticalAsc', 'alphabeticalDesc', 'numericalAsc', 'numericalDesc'],
  ...['alphabeticalCaseInsensitiveAsc', 'alphabeticalCaseInsensitiveDesc', 'naturalAsc', 'naturalDesc'],
];

function savedOf(spec: Json, type: string): string[] {
  if (type !== 'adhoc') return stringsOf(isObject(spec.current) ? spec.current.value : spec.current);
  return objectsOf(spec.filters).map(({ key, operator, value, values }) =>
    [stringOf(key), stringOf(operator).replace('|', '~'), stringsOf(values ?? value).join('|')].join('|'),
  );
}

function lacksOf(type: string, source: string): string[] {
  const language = sourceLanguage(source);
  if (!types.includes(type)) return [`variable type "${type}"`];
  if (type === 'adhoc' && (language === 'traceql' || language === 'sql')) return [`ad hoc filter for "${source}"`];
  return type === 'query' && !language ? [`data source "${source}"`] : [];
}

/** Reads a variable of either schema. `source` is the type of its data source. */
export function readVariable(spec: Json, type: string, source: string, query: unknown): Variable {
  const language = sourceLanguage(source);
  const isHidden = type === 'constant' || spec.hide === 2 || spec.hide === 'hideVariable';
  return {
    name: stringOf(spec.name),
    type,
    label: stringOf(spec.label) || stringOf(spec.name),
    description: stringOf(spec.description),
    hide: isHidden ? 'variable' : spec.hide === 1 || spec.hide === 'hideLabel' ? 'label' : 'nothing',
    isMulti: spec.multi === true || type === 'groupby',
    hasAll: spec.includeAll === true,
    allValue: stringOf(spec.allValue),
    saved: savedOf(spec, type),
    language,
    query: isObject(query) ? objectOf(query) : stringOf(query),
    regex: stringOf(spec.regex),
    sort: numberOf(spec.sort) ?? Math.max(0, sorts.indexOf(spec.sort)),
    followsRange: spec.refresh === 2 || spec.refresh === 'onTimeRangeChanged',
    spec,
    lacks: lacksOf(type, source),
  };
}
