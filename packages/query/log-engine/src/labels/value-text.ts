// The texts that Loki shows for OTLP's values.

import type { Column, Values } from '@signaldb/columns';
import { labelName } from '@signaldb/loki-streams';
import { type AnyValue, parseValue, textOfAny, textOfList, textOfValue } from '@signaldb/query-kit/label-values';
import { type LabelColumn, newCodes } from './label-column.ts';

/** The labels of an attribute whose value is in OTLP's JSON, as pairs of name and value. Maps are flattened with `_`. */
export function labelsOfAttribute(key: string, json: string): (readonly [string, string])[] {
  const flatten = (path: string, value: AnyValue): (readonly [string, string])[] =>
    value.kvlistValue
      ? (value.kvlistValue.values ?? []).flatMap(({ key = '', value = {} }) => flatten(`${path}_${key}`, value))
      : [[labelName(path), textOfAny(value)]];
  return flatten(key, parseValue(json));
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

function labelOfLists(column: Column): LabelColumn {
  const offsets = column.lists[0]!;
  const rows = offsets.length - 1;
  const codes = newCodes(rows, rows);
  for (let row = 0; row < rows; row++) if (offsets[row + 1]! > offsets[row]!) codes[row] = row + 1;
  const text = (code: number) => (code === 0 ? '' : textOfList(column, code - 1));
  return { codes, count: rows, text };
}
