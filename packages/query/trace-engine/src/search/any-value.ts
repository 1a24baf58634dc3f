import { kindCodes, type Scalar, statusCodes, type Value } from '@signaldb/traceql';

/** A value in OTLP's JSON. */
export type AnyValueJson =
  | { readonly stringValue: string }
  | { readonly intValue: string }
  | { readonly doubleValue: number | string }
  | { readonly boolValue: boolean }
  | { readonly arrayValue: { readonly values: readonly AnyValueJson[] } };

/**
 * The value of a field in an answer; undefined for nil. Statuses and kinds are given by name. An array with one element
 * remains an array, since `by()` distinguishes it from its element.
 */
export function anyValueOf(value: Value): AnyValueJson | undefined {
  if (value === undefined) return undefined;
  return Array.isArray(value) ? { arrayValue: { values: value.map(ofScalar) } } : ofScalar(value as Scalar);
}

/**
 * The value of a field in the result of a search. An array becomes a text, because Grafana's data source fails on other
 * values than scalars there. A single text stands for itself, as in Tempo. Maps and bytes are read as arrays without
 * elements, and aren't shown.
 */
export function scalarValueOf(value: Value): AnyValueJson | undefined {
  if (!Array.isArray(value)) return anyValueOf(value);
  if (value.length === 0) return undefined;
  if (value.length === 1 && typeof value[0] === 'string') return { stringValue: value[0] };
  const texts = value.map((element: Scalar) =>
    typeof element === 'string' ? JSON.stringify(element) : String(Object.values(ofScalar(element))[0]),
  );
  return { stringValue: `[${texts.join(', ')}]` };
}

function ofScalar(value: Scalar): AnyValueJson {
  switch (typeof value) {
    case 'string':
      return { stringValue: value };
    case 'bigint':
      return { intValue: String(value) };
    case 'boolean':
      return { boolValue: value };
    case 'number':
      // JSON has neither NaN nor infinities, so OTLP writes them as text.
      return { doubleValue: Number.isFinite(value) ? value : String(value) };
    default:
      return { stringValue: nameOf(value.type === 'status' ? statusCodes : kindCodes, value.code) };
  }
}

function nameOf(codes: Readonly<Record<string, number>>, code: number): string {
  return Object.keys(codes).find((name) => codes[name] === code) ?? String(code);
}
