import { expect, it } from '@jest/globals';
import { parseSelector, type Selection, type SeriesSource, type Walk } from '@signaldb/promql';
import { withoutTeams } from './without-teams.ts';

it.each([
  ['{job="a"}', ['']],
  ['{job="b"}', []],
  ['{job="a", signaldb_team="shop"}', ['shop']],
  ['{job="a", signaldb_team=~".*"}', ['', 'shop']],
])('%s selects and walks the series of the owners %j', (selector, expected) => {
  const ownersOf = ({ matchers }: Selection) =>
    ['', 'shop'].filter((owner) => matchers.every(({ name, matches }) => matches(name === 'job' ? 'a' : owner)));
  const source = withoutTeams({ select: ownersOf, walk: ownersOf } as unknown as SeriesSource);
  const selection = { matchers: parseSelector(selector) } as unknown as Walk;
  expect([source.select(selection), source.walk!(selection)]).toEqual([expected, expected]);
});
