import { expect, it } from '@jest/globals';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';
import { samplesIn } from './query-results.ts';
import { writeRequests } from './remote-write.ts';

function samplesOf(columns: Record<string, unknown[]>) {
  const vectors = Object.entries(columns).map(([name, values]) => [
    name,
    typeof values[0] === 'string' ? vectorFromArray(values, new Utf8()) : vectorFromArray(values as number[]),
  ]);
  return samplesIn(new Table(Object.fromEntries(vectors)).batches, 'sql');
}

it.each([
  [
    { 'a.b': ['x "y"', null], n: [2.5, 3] },
    [
      { labels: ['a_b', 'x "y"'], value: 2.5 },
      { labels: [], value: 3 },
    ],
  ],
  [{ id: [2n ** 60n], Value: [Infinity] }, [{ labels: ['id', '1152921504606846976'], value: Infinity }]],
  [{ ok: [false] }, [{ labels: ['ok', 'false'], value: 1 }]],
  [{ a: ['null', 'y'], value: [0, null] }, [{ labels: ['a', 'null'], value: 0 }]],
])('reads the rows of SQL as samples (%#)', (columns, samples) => {
  expect(samplesOf(columns)).toEqual(samples);
});

it.each([
  [{ a: [1], b: [2] }, /name one of them "value"/],
  [{ value: ['1'] }, /cast it to a number/],
])('rejects the rows %j', (columns, message) => {
  expect(() => samplesOf(columns)).toThrow(message);
});

it('rejects a row of SQL that is too long for labels', () => {
  expect(() => samplesOf({ a: ['x'.repeat(300_000)] })).toThrow(/a row has more than 262144 characters/);
});

it('divides many samples among requests that an acceptor takes', () => {
  const sample = { labels: ['a', 'x'.repeat(10_000)], value: 1 };
  const [one] = writeRequests([sample], 1);
  const sizes = Array.from(writeRequests(Array(200).fill(sample), 1), ({ length }) => length);
  expect(Math.max(...sizes)).toBeLessThan(2 ** 20);
  expect(sizes.reduce((sum, size) => sum + size)).toBe(200 * one!.length);
});
