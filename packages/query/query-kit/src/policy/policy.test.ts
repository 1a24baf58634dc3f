// The querier's selectors.test.ts runs the same cases through each language.
import { expect, it } from '@jest/globals';
import { selectorCases, selectorRows } from '../testing/selector-cases.ts';
import { permitsLabels, policyOf } from './policy.ts';

it.each(selectorCases)('%j permits the right alerts', (selectors, _, series) => {
  const policy = policyOf(selectors)!;
  const permitted = selectorRows.filter(({ labels }) => permitsLabels(policy, new Map(Object.entries(labels))));
  expect(permitted.map(({ id }) => id).join('')).toBe(series);
});

it('gives each policy its own key for caches', () => {
  const lists = [[], ['{a="1"}'], ['{a="2"}'], ['{a="1"}', '{a="2"}']];
  expect(new Set(lists.map((selectors) => policyOf(selectors)!.key)).size).toBe(lists.length);
});

it.each([
  ['{}', 'no matcher'],
  ['a="1"', 'must begin with {'],
  ['{a="1" b="2"}', 'with commas'],
  ['{a="1"} or {b="2"}', 'expected matchers'],
  ['{a=""}', 'permits nothing'],
])('rejects %s', (selector, reason) => {
  expect(() => policyOf([selector])).toThrow(reason);
});

it.each([
  ['{signaldb_team="blue"}', true],
  ['{signaldb_team="red"}', false],
  ['{signaldb_team="red", job="blue"}', false],
  ['{job="blue"}', false],
])('%s permits a series of the team blue: %s', (selector, expected) => {
  expect(permitsLabels(policyOf([selector])!, new Map(Object.entries({ signaldb_team: 'blue', job: 'blue' })))).toBe(
    expected,
  );
});
