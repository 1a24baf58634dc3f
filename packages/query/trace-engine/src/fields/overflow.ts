import { pathOf } from '@signaldb/columns';
import type { Mask } from '@signaldb/query-kit';
import { textOf } from '@signaldb/query-kit';
import type { Value } from '@signaldb/traceql';
import { valueOfJson } from '../spans/json-values.ts';
import type { Spans } from '../spans/spans.ts';
import { joinValues } from './read-field.ts';

/** Takes the values of one attribute. `code` is the same for equal values of the attribute, and absent where that isn't known. */
export type TakeValue = (row: number, value: () => Value, code: number | undefined) => void;

interface Attribute {
  readonly take: TakeValue | undefined;
  lastRow: number;
}

/**
 * Visits the attributes that selected rows have in an overflow column, all in one pass: there may be as many names as rows.
 * @param takerOf is called once for each name; undefined leaves the attribute out
 */
export function visitOverflow(
  spans: Spans,
  column: string,
  mask: Mask,
  takerOf: (name: string) => TakeValue | undefined,
): void {
  const [keys] = spans.columns(pathOf(column, 'key'));
  const [values] = spans.columns(pathOf(column, 'value'));
  if (keys?.values.kind !== 'text' || values?.values.kind !== 'text') return;
  const [names, texts] = [keys.values, values.values];
  const byCode: Attribute[] = [];
  // A name may have several codes.
  const byName = new Map<string, Attribute>();
  const attributeOf = (element: number): Attribute => {
    const code = keys.codes[element]!;
    const known = byCode[code];
    if (known !== undefined) return known;
    const name = textOf(names, code);
    const attribute = byName.get(name) ?? { take: takerOf(name), lastRow: -1 };
    byName.set(name, attribute);
    byCode[code] = attribute;
    return attribute;
  };
  const [offsets] = keys.lists as [Uint32Array];
  for (let row = mask.indexOf(1); row >= 0; row = mask.indexOf(1, row + 1)) {
    const [start, end] = [offsets[row]!, offsets[row + 1]!];
    let hasNameTwice = false;
    for (let i = start; i < end; i++) {
      const attribute = attributeOf(i);
      if (attribute.lastRow === row) hasNameTwice = true;
      attribute.lastRow = row;
    }
    if (hasNameTwice) {
      const elements = Array.from({ length: end - start }, (_, i) => start + i);
      for (const [{ take }, own] of Map.groupBy(elements, attributeOf))
        take?.(row, () => joinValues(own.map((i) => valueOfJson(texts, values.codes[i]!))), undefined);
    } else
      for (let i = start; i < end; i++) {
        const code = values.codes[i]!;
        attributeOf(i).take?.(row, () => valueOfJson(texts, code), code);
      }
  }
}
