import { expect, it } from '@jest/globals';
import { Utf8, Vector, vectorFromArray } from 'apache-arrow';
import { textData } from './text-data.ts';

it.each([
  [[]],
  [['a', undefined, '', 'äöü', '\ufeffx', '🙂']],
  [['no null']],
  [Array.from({ length: 20 }, () => undefined)],
])('makes the same column as apache-arrow of %j', (texts: (string | undefined)[]) => {
  const expected = vectorFromArray(
    texts.map((text) => text ?? null),
    new Utf8(),
  );
  const data = textData(texts);
  expect([new Vector([data]).toJSON(), data.nullCount]).toEqual([expected.toJSON(), expected.nullCount]);
});
