import { describe, expect, it } from '@jest/globals';
import { calculate, compareText, compareValues, type Keyword, keyOf, type Value } from './values.ts';

const error: Keyword = { type: 'status', code: 2 };
const client: Keyword = { type: 'kind', code: 3 };

describe('comparisons', () => {
  it.each<[Value, string, Value]>([
    [1n, '= <= >=', 1],
    [1n, '!= < <=', 1.5],
    [2n ** 53n + 1n, '!= > >=', 2 ** 53],
    [Number.NaN, '!=', 1n],
    [Number.NaN, '!=', Number.NaN],
    [Number.POSITIVE_INFINITY, '!= > >=', 2n ** 63n],
    ['a', '!= < <=', 'b'],
    ['a', '!= < <=', 'aa'],
    ['\uffee', '!= < <=', '🐘'],
    ['1', '', 1n],
    [true, '=', true],
    [true, '!=', false],
    [true, '', 1n],
    [error, '=', { type: 'status', code: 2 }],
    [error, '!=', { type: 'status', code: 1 }],
    [error, '', { type: 'kind', code: 2 }],
    [client, '', 3n],
    [undefined, '', undefined],
    [undefined, '', 1n],
    [[1n, 2n], '= <= >= >', 1n],
    [[1n, 2n], '!= < <=', 3n],
    [['a', 1n], '!= < <=', 2n],
    [['a'], '', 1n],
    [[], '', 1n],
    [[1n, 2n], '= < <= > >=', [2n, 1n]],
  ])('%p %s %p', (left, operators, right) => {
    const all = ['=', '!=', '<', '<=', '>', '>='] as const;
    const holding = all.filter((operator) => compareValues(operator, left, right));
    expect(holding.toSorted()).toEqual(operators.split(' ').filter(Boolean).toSorted());
  });

  it('orders texts as their UTF-8 bytes', () => {
    const texts = ['', 'a', 'ab', 'b', 'é', '\ud7ff', '\ue000', '\uffff', '🐘', '🐙'];
    for (const a of texts)
      for (const b of texts) expect(Math.sign(compareText(a, b))).toBe(Buffer.compare(Buffer.from(a), Buffer.from(b)));
  });
});

describe('arithmetic', () => {
  it.each<[Value, '+' | '-' | '*' | '/' | '%' | '^', Value, Value]>([
    [7n, '/', 2n, 3n],
    [-7n, '/', 2n, -3n],
    [7n, '/', 2, 3.5],
    [7n, '%', 4n, 3n],
    [7n, '/', 0n, undefined],
    [7n, '%', 0n, undefined],
    [7, '/', 0n, Number.POSITIVE_INFINITY],
    [2n, '^', 10n, 1024n],
    [2n, '^', -1n, 0.5],
    [2n, '^', 100n, 2 ** 100],
    [10n, '^', 1_000_000_000n, Number.POSITIVE_INFINITY],
    [2n ** 63n - 1n, '+', 1n, 2 ** 63],
    [2n ** 62n, '*', 2n ** 62n, 2 ** 124],
    [1n, '-', 0.5, 0.5],
    ['1', '+', 1n, undefined],
    [undefined, '+', 1n, undefined],
    [[1n], '+', 1n, 2n],
    [[1n, 2.5, 'x'], '+', 1n, [2n, 3.5]],
    [7n, '/', [0n, 2n, 7n], [3n, 1n]],
    [['x', true], '+', 1n, undefined],
    [[], '+', 1n, undefined],
    [[1n, 2n], '+', [1n, 2n], undefined],
    [true, '+', 1n, undefined],
  ])('%p %s %p is %p', (left, operator, right, result) => {
    expect(calculate(operator, left, right)).toEqual(result);
  });
});

it('tells values apart by type and worth', () => {
  const values: Value[] = [undefined, 1n, 1, '1', true, 'true', error, client, 'nil', [1n], [1n, 2n], ['1,2'], []];
  expect(new Set(values.map(keyOf)).size).toBe(values.length);
});
