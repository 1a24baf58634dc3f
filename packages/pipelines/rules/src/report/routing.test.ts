import { expect, it } from '@jest/globals';
import { compileMatchers, type SavedSilence, silenceStateAt } from './routing.ts';

it.each([
  [10, 20, 9, 'pending'],
  [10, 20, 10, 'active'],
  [10, 20, 19, 'active'],
  [10, 20, 20, 'expired'],
  [10, 5, 7, 'expired'],
])('a silence from %i to %i ms is at %i ms %s', (startMs, endMs, nowMs, state) => {
  const times = { startsAt: new Date(startMs).toISOString(), endsAt: new Date(endMs).toISOString() };
  expect(silenceStateAt(times as SavedSilence, nowMs)).toBe(state);
});

it.each([
  ['', true],
  ['job=shop', true],
  ['job=sh.p', false],
  ['job!=shop', false],
  ['job!=bank', true],
  ['job=~sh.p|bank', true],
  ['job=~sho', false],
  ['job!~sh.p', false],
  ['job!~sho', true],
  ['absent=', true],
  ['absent!=', false],
  ['constructor=', true],
  ['service.name=cart', true],
  ['service_name=cart', true],
  ['a_b=exact', true],
  ['job=shop service_name=cart', true],
  ['job=shop service_name=pay', false],
])('the matchers %j pass: %s', (text, expected) => {
  const matchers = Array.from(text.matchAll(/([\w.]+)([=!~]+)(\S*)/g), ([, name = '', operator = '', value = '']) => ({
    name,
    value,
    isRegex: operator.endsWith('~'),
    isEqual: operator.startsWith('='),
  }));
  expect(compileMatchers(matchers)({ job: 'shop', 'service.name': 'cart', 'a.b': 'dotted', a_b: 'exact' })).toBe(
    expected,
  );
});
