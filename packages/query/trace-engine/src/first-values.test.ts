import { expect, it } from '@jest/globals';
import { rowGroupOfBatch } from '@signaldb/columns';
import { compareText } from '@signaldb/traceql';
import { Float64, Int64, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { FirstValues, followsTest } from './first-values.ts';

it.each([1, 7, 2000])('keeps the first %i of very many values', (limit) => {
  const count = 50_021;
  const numbered = (i: number) => ({ type: i % 2 === 0 ? 'int' : 'string', text: String(i >> 1).padStart(6, '0') });
  const first = new FirstValues(limit);
  let most = 0;
  for (let i = 0; i < 2 * count; i++) {
    first.add(numbered((i * 7919) % count));
    most = Math.max(most, first.size);
  }
  expect(first.sorted()).toEqual(Array.from({ length: limit }, (_, i) => numbered(i)));
  expect(most).toBeLessThan(2 * limit + 2000);
});

const characters = ['', 'a', 'b', ' ', '"', '\\', '\n', '#', 'é', '😀'];
const texts = characters.flatMap((a) => characters.flatMap((b) => [a + b, `user-${a}${b}`]));
const integers = [0n, -5n, 9n, 10n, 12n, 120n, 123n, 10n ** 18n - 1n, 10n ** 18n, 2n ** 60n, 2n ** 60n + 1n];
const doubles = [0, -1.5, 0.5, 0.25, 1e-7, 1, 12.5, 12.75, 123, 1e21, 2e20, Number.NaN, Number.POSITIVE_INFINITY];

it.each([
  ['strings', vectorFromArray(texts, new Utf8())],
  ['integers', vectorFromArray(integers, new Int64())],
  ['doubles', vectorFromArray(doubles, new Float64())],
])('rules out most %s after a text, and none before it', async (_, vector) => {
  const { values, codes } = (await rowGroupOfBatch(new Table({ vector }).batches[0]!).read(['vector'])).get('vector')!;
  const own = Array.from(vector as Iterable<unknown>, String);
  const wrong: string[][] = [];
  let [later, ruledOut] = [0, 0];
  for (const last of [...own, '12a', '007']) {
    const follows = followsTest(values, last);
    for (const [row, text] of own.entries()) {
      if (compareText(text, last) > 0) later++;
      if (!follows(codes[row]!)) continue;
      ruledOut++;
      if (compareText(text, last) <= 0 || compareText(JSON.stringify(text), JSON.stringify(last)) <= 0)
        wrong.push([text, last]);
    }
  }
  expect(wrong).toEqual([]);
  expect(ruledOut).toBeGreaterThan(later / 4);
});

it('orders by code points, and keeps equal texts of different types', () => {
  const first = new FirstValues(3);
  const values = [
    ['int', '1'],
    ['string', '1'],
    ['string', '\uffff'],
    ['string', '😀'],
  ].map(([type, text]) => ({ type: type!, text: text! }));
  for (const value of [...values.toReversed(), ...values]) first.add(value);
  expect(first.sorted()).toEqual(values.slice(0, 3));
});
