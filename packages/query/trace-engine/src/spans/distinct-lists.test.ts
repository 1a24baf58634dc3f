import { expect, it } from '@jest/globals';
import { columnOf } from '@signaldb/columns';
import { distinctLists } from './distinct-lists.ts';

const values = { kind: 'bool', count: 2 } as const;

it('gives rows with the same elements in the same order one number', () => {
  const codes = Uint8Array.of(1, 2, 2, 1, 1, 2, 0, 1);
  const column = { ...columnOf(values, codes), lists: [Uint32Array.of(0, 2, 2, 4, 6, 7, 8)] };
  expect(distinctLists(column)).toEqual({
    numbers: Uint32Array.of(1, 0, 2, 1, 3, 4),
    rows: Uint32Array.of(0, 0, 2, 4, 5),
  });
});

it('joins the lists of a row', () => {
  const codes = Uint8Array.of(1, 2, 1, 2);
  const column = { ...columnOf(values, codes), lists: [Uint32Array.of(0, 2, 3), Uint32Array.of(0, 1, 2, 4)] };
  expect(distinctLists(column).numbers).toEqual(Uint32Array.of(1, 1));
});
