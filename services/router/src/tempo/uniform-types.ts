// Grafana's data source makes a column of one type for each key in the result of a search. Some versions panic if a
// value has another type. That is common, because JavaScript's SDK sends 10 as an integer and 19.5 as a double.
import type { KeyValueJson, SpanSetJson } from '@signaldb/protocol';

type AnyValue = KeyValueJson['value'];

/**
 * Returns a function that gives the values of each key one type, in any of these spansets. Integers among doubles become
 * doubles, if that is exact. Other mixtures become text. Undefined if no key has several types.
 */
export function typeUnifier(spanSets: readonly SpanSetJson[]): ((spanSet: SpanSetJson) => SpanSetJson) | undefined {
  const all = spanSets.flatMap(({ spans, attributes = [] }) => [attributes, ...spans.map((span) => span.attributes)]);
  const conversions = new Map<string, (value: AnyValue) => AnyValue>();
  for (const [key, same] of Map.groupBy(all.flat(), ({ key }) => key)) {
    const type = typeOf(same[0]!.value);
    if (same.every(({ value }) => typeOf(value) === type)) continue;
    conversions.set(key, same.every(({ value }) => fitsDouble(value)) ? toDouble : toText);
  }
  if (conversions.size === 0) return undefined;
  const convert = (attributes: readonly KeyValueJson[]) =>
    attributes.map(({ key, value }) => ({ key, value: conversions.get(key)?.(value) ?? value }));
  return (spanSet) => ({
    ...spanSet,
    spans: spanSet.spans.map((span) => ({ ...span, attributes: convert(span.attributes) })),
    ...(spanSet.attributes && { attributes: convert(spanSet.attributes) }),
  });
}

const typeOf = (value: AnyValue): string | undefined => Object.keys(value)[0];
const fitsDouble = (value: AnyValue): boolean => 'doubleValue' in value || Number.isSafeInteger(Number(value.intValue));
const toDouble = (value: AnyValue): AnyValue => ({ doubleValue: value.doubleValue ?? Number(value.intValue) });
const toText = (value: AnyValue): AnyValue => ({ stringValue: String(Object.values(value)[0]) });
