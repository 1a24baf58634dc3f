import { expect, it } from '@jest/globals';
import { keptBy, LabelGroups } from './label-groups.ts';
import { filterLabels, type Labels, labelsKey } from './labels.ts';

/** Every combination of four labels, each absent or with one of three values that are names too. */
const all: Labels[] = Array.from({ length: 256 }, (_, i) =>
  ['__name__', 'a', 'b', 'c'].flatMap((name, place) => {
    const value = ['', 'a', 'b', 'ab'][(((i * 77) % 256) >> (2 * place)) & 3]!;
    return value === '' ? [] : [name, value];
  }),
);

it.each([
  { without: false, names: [] },
  { without: false, names: ['b'] },
  { without: false, names: ['c', '__name__', 'a'] },
  { without: true, names: [] },
  { without: true, names: ['b', 'x'] },
])('numbers the groups of %j in the order of their first series', (grouping) => {
  const groups = new LabelGroups(keptBy(grouping));
  const names = grouping.without ? [...grouping.names, '__name__'] : grouping.names;
  const keys = all.map((labels) => labelsKey(filterLabels(labels, { ...grouping, names })));
  const distinct = [...new Set(keys)];
  expect(all.map((labels) => groups.numberOf(labels))).toEqual(keys.map((key) => distinct.indexOf(key)));
  expect(distinct.map((_, group) => labelsKey(groups.labelsOf(group)))).toEqual(distinct);
});

it('tells groups apart when there are so many that hashes collide', () => {
  const groups = new LabelGroups();
  for (let i = 0; i < 150_000; i++) groups.numberOf(['a', String(i % 400), 'b', String(Math.floor(i / 400))]);
  expect(groups.size).toBe(150_000);
});

it('divides two lists into the same groups', () => {
  const groups = new LabelGroups();
  const labelsOf = (value: string) => ['a', value];
  expect(groups.divide(['x', 'y', 'x'], labelsOf)).toEqual([['x', 'x'], ['y']]);
  expect(groups.divide(['z', 'y'], labelsOf)).toEqual([[], ['y'], ['z']]);
});
