// The values of attributes as the strings that LogQL and PromQL show in labels.
import type { Column, Values } from '@signaldb/columns';

/** A value in OTLP's JSON. */
export interface AnyValue {
  readonly stringValue?: string;
  readonly boolValue?: boolean;
  readonly intValue?: string | number;
  readonly doubleValue?: string | number;
  readonly bytesValue?: string;
  readonly arrayValue?: { readonly values?: readonly AnyValue[] };
  readonly kvlistValue?: { readonly values?: readonly { readonly key?: string; readonly value?: AnyValue }[] };
}

/** Other engines can write anything into a column of OTLP's JSON. Such a string stands for itself. */
export function parseValue(json: string): AnyValue {
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value === 'object' && value !== null) return value;
  } catch {}
  return { stringValue: json };
}

/** Arrays and maps become JSON, with the keys in order. Bytes stay in base64. */
export function textOfAny(value: AnyValue): string {
  if (value.arrayValue || value.kvlistValue) return jsonOfAny(value);
  return String(value.stringValue ?? value.bytesValue ?? value.intValue ?? value.doubleValue ?? value.boolValue ?? '');
}

function jsonOfAny(value: AnyValue): string {
  if (value.arrayValue) return `[${(value.arrayValue.values ?? []).map(jsonOfAny).join(',')}]`;
  if (value.kvlistValue) {
    const members = new Map((value.kvlistValue.values ?? []).map(({ key = '', value = {} }) => [key, value]));
    const sorted = [...members.keys()].sort().map((key) => `${JSON.stringify(key)}:${jsonOfAny(members.get(key)!)}`);
    return `{${sorted.join(',')}}`;
  }
  if (value.intValue !== undefined) return String(value.intValue);
  return JSON.stringify(value.stringValue ?? value.bytesValue ?? value.doubleValue ?? value.boolValue ?? null);
}

/** The string for a value in OTLP's JSON. */
export const textOfJson = (json: string): string => textOfAny(parseValue(json));

/** The string for a stored value, which is empty for the code 0. */
export function textOfValue(values: Values, code: number): string {
  if (code === 0) return '';
  switch (values.kind) {
    case 'text':
      return values.bytes.toString('utf8', values.starts[code], values.ends[code]);
    case 'long':
      return String(values.longs[code]);
    case 'double':
      return String(values.doubles[code]);
    default:
      return String(code === 2);
  }
}

/** An array attribute as JSON. An empty list is null, which is "". */
export function textOfList({ values, codes, lists }: Column, row: number): string {
  const elements = Array.from(codes.subarray(lists[0]![row], lists[0]![row + 1]), (code) => {
    if (code === 0) return 'null';
    return values.kind === 'text' ? JSON.stringify(textOfValue(values, code)) : textOfValue(values, code);
  });
  return elements.length > 0 ? `[${elements.join(',')}]` : '';
}
