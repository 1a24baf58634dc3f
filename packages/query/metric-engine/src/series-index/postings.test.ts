import { expect, it } from '@jest/globals';
import { decodePostings, PostingsBuilder } from './postings.ts';

it('finds each value, also if its JSON occurs within or between others', () => {
  const values = ['x"a', 'b\\', '","', 'a', ',', '', 'é\n😀', '\\"', 'y"z'];
  const builder = new PostingsBuilder();
  for (const [group, value] of values.entries()) builder.add(value, group);
  const postings = decodePostings(builder.encode());
  expect(values.flatMap((value) => [...postings.groupsOf(postings.positionOf(value))])).toEqual([...values.keys()]);
  expect(['z', 'b', '"'].map((value) => postings.positionOf(value))).toEqual([-1, -1, -1]);
  expect(postings.values).toEqual(values);
});
