import { expect, it } from '@jest/globals';
import { type ChangeKind, changeKinds } from './change-kinds.ts';
import { findChange } from './change-point.ts';
import { rankChanges } from './change-ranking.ts';
import { periodWithData, sampledPeriods } from './changes.ts';
import { confinementsOf } from './confinement.ts';
import type { Change } from './measures.ts';

/** Each value is the mean of a step of one second. `-` is a step without requests. */
const stepsOf = (values: string, weight: number) =>
  values.split(' ').map((value, start) => ({
    ...{ start, end: start + 1 },
    ...(value === '-' ? { sum: 0, weight: 0 } : { sum: Number(value) * weight, weight }),
  }));

it.each<[string, ChangeKind, number, string, number[] | undefined]>([
  ['a lasting slowdown', 'ownTime', 50, '1 1.1 .9 1 1 4 4 4', [5000, Infinity, 1, 4]],
  ['one that has ended', 'ownTime', 50, '1 1 1 1 4 4 4 1 1 1', [4000, 7000, 1, 4]],
  ['one that began before the range', 'ownTime', 50, '1 1 1 4 4 4 4 4', [3000, Infinity, 1, 4]],
  ['one between idle steps', 'ownTime', 50, '1 - 1 - 1 - 4 - 4 -', [6000, Infinity, 1, 4]],
  ['one slow step', 'ownTime', 50, '1 1 1 1 1 1 90 1 1 1', undefined],
  [
    'two outliers in a row, among others',
    'slowCalls',
    5,
    `${`${'1 '.repeat(30)}90 `.repeat(2)}1 1 1 90 90 1 1 1`,
    undefined,
  ],
  ['a slowdown after outliers', 'slowCalls', 5, `1 1 1 91 ${'1 '.repeat(26)}90 90 90 90`, [30_000, Infinity, 4, 90]],
  ['a slight slowdown', 'ownTime', 5000, '1 1 1 1 1 1.3 1.3 1.3', undefined],
  ['microseconds', 'ownTime', 5000, '.0001 .0001 .0001 .0001 .0004 .0004 .0004', undefined],
  ['a speed-up', 'ownTime', 50, '4 4 4 4 4 1 1 1', undefined],
  ['fluctuation', 'ownTime', 50, '1 5 1 1 6 2 1 5 4 6', undefined],
  ['calls in parallel, which exceed the duration', 'ownTime', 50, '-1 -1 -1 -1 -9 -9 -9', undefined],
  ['too few earlier steps', 'ownTime', 50, '- - - - 1 4', undefined],
  ['more errors', 'errors', 1000, '.01 .01 .01 .01 .2 .2 .2', [4000, Infinity, 0.01, 0.2]],
  ['a few new errors', 'errors', 4, '0 0 0 0 0 .5 .5', [5000, Infinity, 0, 0.5]],
  ['rare errors that a short beginning lacks', 'errors', 4, '0 0 0 .25 0 .25 0 0 .25 0 .25 0', undefined],
  ['a few rejected requests', 'rejected', 4, '0 0 0 0 0 .5 .5', undefined],
  ['thirty queries for one', 'repeated', 20, '1 1 1 1 1 30 30', [5000, Infinity, 1, 30]],
  ['one more step', 'repeated', 500, '0 0 0 0 0 1 1', undefined],
  ['a few more errors', 'errors', 4, '0 .25 0 0 0 .5 .5', undefined],
  ['no errors', 'errors', 100, '0 0 0 0 0 0 0', undefined],
  ['traffic that stops', 'fewerRequests', 60, '5 5 5 5 5 0 0', [5000, Infinity, 5, 0]],
  ['a pause in rare requests', 'fewerRequests', 1, '1 2 1 1 1 0 0', undefined],
  ['no steps', 'errors', 1, '-', undefined],
])('judges %s', (_, kind, weight, values, expected) => {
  const change = findChange(stepsOf(values, weight), changeKinds[kind].rule, 4000);
  const found = change && [change.fromMs, change.toMs ?? Infinity, change.before, change.after];
  expect(found).toEqual(expected?.map((value) => (Number.isFinite(value) ? expect.closeTo(value) : value)));
});

it.each([0.002, 0.005, 0.02])('seldom finds a change in a steady share of %d failed requests', (share) => {
  let seed = 1;
  const fails = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647 < share;
  };
  const shareOfStep = () => Array.from({ length: 10 }, fails).filter(Boolean).length / 10;
  const series = Array.from({ length: 200 }, () => stepsOf(Array.from({ length: 60 }, shareOfStep).join(' '), 10));
  const changes = series.filter((steps) => findChange(steps, changeKinds.errors.rule, 30_000));
  expect(changes.length / series.length).toBeLessThan(0.03);
});

it('leaves out a change that ended before the range', () =>
  expect(findChange(stepsOf('1 1 1 4 4 1 1 1 1', 50), changeKinds.ownTime.rule, 6000)).toBeUndefined());

const changed = (service: string, kind: ChangeKind, more: Partial<Change> = {}): Change => ({
  ...{ service, kind, fromMs: 10, toMs: undefined, before: 1, after: 16, size: 4, certainty: 1, points: new Map() },
  ...more,
});
const calls = ['ab', 'bc', 'bd'].map(([from, to]) => ({
  from: from!,
  to: to!,
  parentKind: from === 'a' ? 'server' : 'client',
}));

it.each<[string, Change[], string]>([
  ['the last failing service', ['a', 'b', 'c'].map((name) => changed(name, 'errors')), 'c a<b b<c'],
  ['own time above inherited time', [changed('b', 'duration'), changed('c', 'ownTime')], 'c b<c'],
  ['own time beside a slow dependency', [changed('b', 'ownTime', { size: 5 }), changed('c', 'ownTime')], 'b c'],
  [
    'no own time for a call without a client span',
    [changed('a', 'ownTime', { size: 5 }), changed('a', 'duration'), changed('b', 'ownTime')],
    'b a<b',
  ],
  ['errors above a slight change below them', [changed('b', 'errors'), changed('c', 'errors', { size: 1 })], 'b c'],
  ['errors at other times apart', [changed('c', 'errors', { fromMs: 0, toMs: 10 }), changed('b', 'errors')], 'b c'],
  ['the caller that sends less', [changed('c', 'fewerRequests'), changed('b', 'skipped')], 'b c<b'],
  [
    'that caller, also if the remaining requests need less work',
    [changed('c', 'fewerRequests'), changed('c', 'skipped', { size: 5 }), changed('b', 'skipped')],
    'b c<b',
  ],
  [
    'no error handling that has ended',
    [changed('c', 'recovery'), changed('c', 'skipped'), changed('d', 'errors')],
    'd',
  ],
  ['the called end of one slow connection', [changed('c', 'transit', { parent: 'b' })], 'c'],
  ['the common end of several', ['c', 'd'].map((name) => changed(name, 'transit', { parent: 'b' })), 'b'],
  [
    'a stopped service above its caller',
    [changed('b', 'errors'), changed('c', 'fewerRequests'), changed('c', 'failedCalls', { parent: 'b' })],
    'c b<c',
  ],
  [
    'the last service that rejects requests',
    [changed('b', 'rejected'), changed('b', 'failedCallsOut'), changed('c', 'rejected'), changed('d', 'fewerRequests')],
    'c b<c d<b',
  ],
  ['a caller that reaches nothing', ['c', 'd'].map((name) => changed(name, 'failedCalls', { parent: 'b' })), 'b'],
  [
    'a slow database above the calls that time out',
    [changed('b', 'failedCalls', { parent: 'a' }), changed('b', 'duration'), changed('c', 'slowCalls')],
    'c b<c',
  ],
  [
    'a failing external API beside a failing service',
    [changed('b', 'failedCallsOut', { name: 'tax' }), changed('c', 'errors')],
    'b c',
  ],
  ['retries below their cause', [changed('b', 'repeated', { size: 5 }), changed('c', 'errors', { size: 3 })], 'c b<c'],
  ['a clear change above a doubtful one', [changed('c', 'errors', { certainty: 0.2 }), changed('d', 'ownTime')], 'd c'],
])('ranks %s', (_, changes, expected) => {
  const ranked = rankChanges(changes, calls).map(({ service, changes }) => [service, changes[0]!.explainedBy]);
  expect(ranked.map((names) => names.filter(Boolean).join('<')).join(' ')).toBe(expected);
});

it.each([
  [100, [[0, 360_000, 3600]]],
  [
    50_000,
    [
      [175_440, 176_400, 120],
      [183_600, 184_560, 120],
    ],
  ],
  [
    1e9,
    [
      [176_392, 176_400, 1],
      [183_600, 183_608, 1],
    ],
  ],
])('samples 100 hours of %d requests each', (requests, expected) => {
  const allRequests = new Map(Array.from({ length: 100 }, (_, i) => [(i + 1) * 3600, requests]));
  const period = { start: 0, end: 360_000, step: 3600 };
  const periods = sampledPeriods({ period, allRequests }, { fromMs: 180e6, toMs: 360e6 });
  expect(periods.map(({ start, end, step }) => [start, end, step])).toEqual(expected);
});

it.each([
  ['0 0 50 50 50 50', 2, 6, undefined],
  ['50 50 50 50 50 0', 0, 5, undefined],
  ['50 50 50 50 0 0', 0, 4, 4000],
  ['1 0 2 0 0 0', 0, 3, undefined],
  ['0 0 0 0 0 0', 5, 6, undefined],
])('finds the steps with data among %s', (counts, start, end, silentSinceMs) => {
  const points = new Map(stepsOf(counts, 1).map((step) => [step.end, step.sum]));
  const found = periodWithData({ start: 0, end: 6, step: 1 }, [points], 6000);
  expect(found).toEqual({ period: { start, end, step: 1 }, silentSinceMs });
});

it.each<[string, [errors: number, requests: number][], string[]]>([
  [
    'many errors in one pod',
    [
      [30, 100],
      [1, 100],
    ],
    ['p0'],
  ],
  [
    'three errors, which may be in one pod by chance',
    [
      [3, 100],
      [0, 100],
    ],
    [],
  ],
  [
    'the pod with nearly all requests',
    [
      [900, 9000],
      [10, 100],
    ],
    [],
  ],
  ['the only pod', [[50, 100]], []],
])('confines %s', (_, pods, expected) => {
  const cohorts = pods.map(([sum, weight], i) => ({
    values: ['1.0', `p${i}`],
    before: { sum: 0, weight },
    during: { sum, weight },
  }));
  expect(confinementsOf(cohorts, 'count').map(({ value }) => value)).toEqual(expected);
});
