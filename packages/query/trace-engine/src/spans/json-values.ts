import { type TextValues, textOf } from '@signaldb/query-kit';
import type { AnyValue } from '@signaldb/query-kit/label-values';
import type { Scalar, Value } from '@signaldb/traceql';

/**
 * Converts OTLP's JSON to a value of TraceQL. Values that can't be compared, such as maps, become an empty array: they
 * exist and equal nothing. An array keeps only its own scalars, not those of arrays in it.
 */
export function valueOfJson(texts: TextValues, value: number): Value {
  return value === 0 ? [] : valueOfAny(JSON.parse(textOf(texts, value)) as AnyValue);
}

function valueOfAny(value: AnyValue): Value {
  return scalarOfAny(value) ?? value.arrayValue?.values?.flatMap((element) => scalarOfAny(element) ?? []) ?? [];
}

function scalarOfAny({ stringValue, boolValue, intValue, doubleValue }: AnyValue): Scalar | undefined {
  if (stringValue !== undefined) return stringValue;
  if (boolValue !== undefined) return boolValue;
  if (intValue !== undefined) return BigInt(intValue);
  return doubleValue === undefined ? undefined : Number(doubleValue);
}
