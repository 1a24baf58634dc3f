// The texts that Loki shows for OTLP's values.

import type { Column, Values } from '@signaldb/columns';
import { labelName } from '@signaldb/loki-streams';
import { type LabelColumn, newCodes } from './label-column.ts';

/** A value in OTLP's JSON. */
interface AnyValue {
  readonly stringValue?: string;
  readonly boolValue?: boolean;
  readonly intValue?: string | number;
  readonly doubleValue?: string | number;
  readonly bytesValue?: string;
  readonly arrayValue?: { readonly values?: readonly AnyValue[] };
  readonly kvlistValue?: { readonly values?: readonly { readonly key?: string; readonly value?: AnyValue }[] };
}

/** Other engines can write anything into a column of OTLP's JSON. Such a text stands for itself. */
function parseValue(json: string): AnyValue {
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value === 'object' && value !== null) return value;
  } catch {}
  return { stringValue: json };
}

/** Arrays and maps become JSON, with the keys in order. Bytes stay in base64. */
function textOfAny(value: AnyValue): string {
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

/** The text of a value in OTLP's JSON. */
export const textOfJson = (json: string): string => textOfAny(parseValue(json));

/** The labels of an attribute whose value is in OTLP's JSON, as pairs of name and value. Maps are flattened with `_`. */
export function labelsOfAttribute(key: string, json: string): (readonly [string, string])[] {
  const flatten = (path: string, value: AnyValue): (readonly [string, string])[] =>
    value.kvlistValue
      ? (value.kvlistValue.values ?? []).flatMap(({ key = '', value = {} }) => flatten(`${path}_${key}`, value))
      : [[labelName(path), textOfAny(value)]];
  return flatten(key, parseValue(json));
}

/** The text of a stored value, which is empty for the code 0. */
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

/**
 * A stored column as a label.
 * @param omitsZero whether the integer 0 means that the label is absent
 */
export function labelOfColumn(column: Column, omitsZero = false): LabelColumn {
  const { values, lists } = column;
  if (lists.length > 0) return labelOfLists(column);
  let { codes } = column;
  const isEmpty = emptyValues(values, omitsZero);
  if (isEmpty) {
    codes = codes.slice();
    for (let row = 0; row < codes.length; row++) if (isEmpty[codes[row]!] === 1) codes[row] = 0;
  }
  const text = (code: number) => textOfValue(values, code);
  return { codes, count: values.count, text, values: values.kind === 'text' ? values : undefined };
}

/** Marks the codes whose values count as absent. Undefined if there are none. */
function emptyValues(values: Values, omitsZero: boolean): Uint8Array | undefined {
  let marks: Uint8Array | undefined;
  const mark = (code: number) => {
    marks ??= new Uint8Array(values.count + 1);
    marks[code] = 1;
  };
  if (values.kind === 'text') {
    const { starts, ends, count } = values;
    for (let code = 1; code <= count; code++) if (starts[code] === ends[code]) mark(code);
  } else if (values.kind === 'long' && omitsZero) {
    const { words, count } = values;
    for (let code = 1; code <= count; code++) if ((words[2 * code]! | words[2 * code + 1]!) === 0) mark(code);
  }
  return marks;
}

function labelOfLists({ values, lists, codes: elements }: Column): LabelColumn {
  const offsets = lists[0]!;
  const rows = offsets.length - 1;
  const codes = newCodes(rows, rows);
  for (let row = 0; row < rows; row++) if (offsets[row + 1]! > offsets[row]!) codes[row] = row + 1;
  const jsonOf = (code: number) => {
    if (code === 0) return 'null';
    return values.kind === 'text' ? JSON.stringify(textOfValue(values, code)) : textOfValue(values, code);
  };
  const text = (code: number) =>
    code === 0 ? '' : `[${Array.from(elements.subarray(offsets[code - 1], offsets[code]), jsonOf).join(',')}]`;
  return { codes, count: rows, text };
}
