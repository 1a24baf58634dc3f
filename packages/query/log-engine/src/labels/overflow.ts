// The labels of attributes that have no column of their own.

import { type Column, pathOf, type RowGroup } from '@signaldb/columns';
import { streamAttributes } from '@signaldb/loki-streams';
import { cached } from './cached.ts';
import { bytesOfTexts, columnOfTexts, distinct, type LabelColumn, newCodes, TextNumbers } from './label-column.ts';
import { labelOfColumn, labelsOfAttribute } from './value-text.ts';

export type Scope = 'log' | 'scope' | 'resource';

/** A label with its value. Rows that have the same attribute share this object. */
export interface OverflowLabel {
  readonly name: string;
  readonly value: string;
  /** Whether it is a stream label also in rows that came by OTLP. */
  readonly isStreamAttribute: boolean;
}

/** The labels of an overflow column. Row i has `labels[numbers[k]]` for k from `offsets[i]` to `offsets[i + 1]`. */
export interface Overflow {
  readonly offsets: Uint32Array;
  readonly numbers: Uint32Array;
  readonly labels: readonly OverflowLabel[];
  readonly names: ReadonlySet<string>;
}

export const overflowPaths = (scope: Scope): [string, string] => [
  pathOf(`${scope}_overflow`, 'key'),
  pathOf(`${scope}_overflow`, 'value'),
];

/** Each label of each group is looked for in these, so the strings are made once. */
const pathsByScope = { log: overflowPaths('log'), scope: overflowPaths('scope'), resource: overflowPaths('resource') };

/** Undefined if no row has an attribute in the scope's overflow column. */
export async function readOverflow(rows: RowGroup, scope: Scope, signal?: AbortSignal): Promise<Overflow | undefined> {
  const paths = pathsByScope[scope];
  if (!paths.every((path) => rows.leaves.get(path) === 'text')) return undefined;
  return cached(rows, `labels in ${scope}_overflow`, async () => {
    const columns = await rows.read(paths, signal);
    const value = decodeOverflow(scope, columns.get(paths[0])!, columns.get(paths[1])!);
    const labelBytes = bytesOfTexts(value.labels.map(({ value }) => value)) + 96 * value.labels.length;
    return { value, bytes: value.offsets.byteLength + value.numbers.byteLength + labelBytes };
  });
}

/** Converts each distinct pair of key and value once. */
function decodeOverflow(scope: Scope, keyColumn: Column, valueColumn: Column): Overflow {
  const elementsOf = ({ values, codes, length, isIdentity }: Column) =>
    distinct(labelOfColumn({ values, codes, length, isIdentity, lists: [] })).value;
  const [keys, values] = [elementsOf(keyColumn), elementsOf(valueColumn)];
  const elements = keyColumn.lists[0]!;
  const labels: OverflowLabel[] = [];
  const known = new Map<number, number[]>();
  const numbers: number[] = [];
  const offsets = new Uint32Array(elements.length);
  for (let row = 0; row + 1 < elements.length; row++) {
    for (let i = elements[row]!; i < elements[row + 1]!; i++) {
      const pair = keys.codes[i]! * (values.count + 1) + values.codes[i]!;
      let own = known.get(pair);
      if (own === undefined) {
        const key = keys.text(keys.codes[i]!);
        const isStreamAttribute = scope === 'resource' && streamAttributes.has(key);
        own = labelsOfAttribute(key, values.text(values.codes[i]!))
          .filter(([name, value]) => name !== '' && value !== '')
          .map(([name, value]) => labels.push({ name, value, isStreamAttribute }) - 1);
        known.set(pair, own);
      }
      for (const number of own) numbers.push(number);
    }
    offsets[row + 1] = numbers.length;
  }
  return { offsets, numbers: Uint32Array.from(numbers), labels, names: new Set(labels.map(({ name }) => name)) };
}

/** For each row, the value of its first label with this name that `counts`. */
export function labelOfOverflow(
  { offsets, numbers, labels }: Overflow,
  name: string,
  counts: (label: OverflowLabel, row: number) => boolean,
): LabelColumn {
  const texts = new TextNumbers();
  const codeOf = Uint32Array.from(labels, (label) => (label.name === name ? texts.numberOf(label.value) : 0));
  const codes = newCodes(offsets.length - 1, texts.texts.length);
  for (let row = 0; row < codes.length; row++) {
    for (let i = offsets[row]!; i < offsets[row + 1]! && codes[row] === 0; i++) {
      const number = numbers[i]!;
      if (codeOf[number] !== 0 && counts(labels[number]!, row)) codes[row] = codeOf[number]!;
    }
  }
  return columnOfTexts(codes, texts.texts);
}
