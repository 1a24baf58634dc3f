import { expect, it } from '@jest/globals';
import { compareText, keyOf, type Value } from '@signaldb/traceql';
import { ValueDictionary } from './value-dictionary.ts';

const characters = ['a', 'b', ' ', '"', '\\', '\n', '\u0001', 'é', '\uffff', '😀'];
const texts = ['', ...characters, ...characters.flatMap((a) => characters.flatMap((b) => [a + b, `x${a}${b}y`]))];
const values: readonly Value[] = [undefined, ...texts, 1n, 1, true, ['a', 1n], [], { type: 'status', code: 1 }];

it('gives equal values one number, however they are added', () => {
  const numbered = new ValueDictionary();
  const numbers = values.map((value) => numbered.numberOf(value));
  expect(numbers).toEqual(values.map((_, i) => i));
  expect(values.map((value) => numbered.numberOf(value))).toEqual(numbers);
  const bytes = Buffer.from(texts.join(''));
  let end = 0;
  for (const [number, text] of texts.entries()) {
    const start = end;
    end += Buffer.byteLength(text);
    expect(numbered.numberOfUtf8(bytes, start, end)).toBe(number + 1);
  }
  const other = new ValueDictionary();
  const copied = numbers.toReversed().map((number) => other.numberFrom(numbered, number));
  expect(copied.map((number) => other.valueAt(number))).toEqual(values.toReversed());
});

it('orders values by their keys', () => {
  const numbered = new ValueDictionary();
  const numbers = values.map((value) => numbered.numberOf(value));
  const byKey = numbers.toSorted((a, b) => compareText(keyOf(values[a]), keyOf(values[b])));
  expect(numbers.toSorted((a, b) => numbered.compareKeys(a, b))).toEqual(byKey);
});
