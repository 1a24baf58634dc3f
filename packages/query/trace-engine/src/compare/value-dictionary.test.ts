import { expect, it } from '@jest/globals';
import { compareText, keyOf, type Value } from '@signaldb/traceql';
import { ValueDictionary } from './value-dictionary.ts';
import { ValueKey } from './value-key.ts';

const characters = ['a', 'b', ' ', '"', '\\', '\n', '\u0001', 'é', '\uffff', '😀'];
const texts = ['', ...characters, ...characters.flatMap((a) => characters.flatMap((b) => [a + b, `x${a}${b}y`]))];
const others = [1n, -1n, 1, 0, Number.NaN, true, false, ['a', 1n], ['a'], [], ['x'.repeat(999), 2.5]];
const keywords = [{ type: 'status', code: 1 } as const, { type: 'kind', code: 1 } as const];
const values: readonly NonNullable<Value>[] = [...texts, ...others, ...keywords];

function numberIn(dictionary: ValueDictionary, value: NonNullable<Value>): number {
  const key = new ValueKey().set(value);
  // Equal hashes leave it to the keys.
  const known = dictionary.find(key, key.hash & 3);
  return known >= 0 ? known : dictionary.add(key, key.hash & 3);
}

it('gives equal values one number, and returns them', () => {
  const numbered = new ValueDictionary();
  const numbers = values.map((value) => numberIn(numbered, value));
  expect(numbers).toEqual(values.map((_, i) => i));
  expect(values.map((value) => numberIn(numbered, value))).toEqual(numbers);
  expect(numberIn(numbered, -0)).toBe(values.indexOf(0));
  expect(numbers.map((number) => numbered.valueAt(number))).toEqual(values);
});

it('orders values by their keys', () => {
  const numbered = new ValueDictionary();
  const numbers = values.map((value) => numberIn(numbered, value));
  const byKey = numbers.toSorted((a, b) => compareText(keyOf(values[a]), keyOf(values[b])));
  expect(numbers.toSorted(numbered.order())).toEqual(byKey);
});
