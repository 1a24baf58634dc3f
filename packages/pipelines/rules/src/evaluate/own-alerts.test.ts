import { expect, test } from '@jest/globals';
import { groupWith, high } from '../testing/simulated-group.ts';
import type { ActiveRule } from './active-rule.ts';
import { failureMatches, failureMsMin, ownerlessText, waitingMatch, waitingText } from './own-alerts.ts';

const group = { ...groupWith([high]), owner: 'shop' };

test.each([
  [{}, []],
  [{ error: 'failed' }, ['SignalDBRuleFailing for shop']],
  [{ error: waitingText }, []],
  [{ error: ownerlessText }, ['SignalDBRuleFailing for operators']],
  [{ error: 'slow', lateSinceMs: 1 }, []],
  [{ error: 'slow', lateSinceMs: 0 }, ['SignalDBRuleFailing for shop']],
])('after a minute, a team’s rule with %j raises %j', (state, expected) => {
  const rules = [{ ...state, evaluator: { rule: group.rules[0] } } as ActiveRule];
  const matches = [...failureMatches(rules, { namespace: '', group, timeMs: 60_000 }).values()];
  expect(
    matches.map(({ labels }) => `${labels[1]} for ${labels.includes('signaldb_team') ? labels.at(-1) : 'operators'}`),
  ).toEqual(expected);
});

test.each([
  [10_000, 30_000],
  [30_000, 60_000],
])('with an interval of %i ms, a failure pages after %i ms', (intervalMs, expected) => {
  expect(failureMsMin({ ...group, intervalMs })).toBe(expected);
});

test.each([
  ['ba', 'Z: a, b. Check'],
  ['abcdefghij', 'i, j. Check'],
  ['abcdefghijk', 'i, j and others. Check'],
])('the alert about the silent senders %s says "%s"', (names, text) => {
  const { annotations } = waitingMatch('logs', { names: [...names], silentSinceMs: 0, resumedMs: 0 });
  expect(annotations.description).toContain(text);
});
