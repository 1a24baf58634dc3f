import { expect, test } from '@jest/globals';
import { hasBacklog, isOverdue, lastDeadline, learn, medianDeadline, recentShareOf, type Sender } from './senders.ts';
import { isUnordered, lacksRows, staysBehind } from './stall.ts';

/** It sends a row each millisecond, and its deadline is at 1,000 ms. */
const steady: Sender = { id: 1, firstMs: 0, newestMs: 0, lagMs: 1000, rows: 1, spanMs: 1, isSteady: true };
const arrival = (atMs: number, newestMs: number, rows = 1) => ({ sender: 1, atMs, newestMs, rows });
const stall = (hasReturned = true) => ({
  sinceMs: 0,
  returnedMs: 9000,
  backlogs: { 1: { fromMs: 0, rows: 50, hasReturned } },
});

function becomesSteady(newestMs: number, lagsMin: number): boolean {
  const sender = { ...steady, isSteady: false, newestMs: newestMs - 1000 };
  learn(sender, arrival(newestMs, newestMs), lagsMin);
  return sender.isSteady;
}

test.each<[string, number, (value: number) => boolean]>([
  ['is overdue from the time', 3001, (ms) => isOverdue(steady, ms)],
  ['has a backlog after a silence of', 11_001, (ms) => hasBacklog(steady, arrival(ms, 1))],
  ['has a backlog with rows of the age', 10_001, (ms) => hasBacklog(steady, arrival(20_000, 20_000 - ms))],
  ['has a backlog with a row count of', 15_001, (rows) => hasBacklog(steady, arrival(20_000, 20_000, rows))],
  ['is steady at the earliest after', 5000, (ms) => becomesSteady(ms, 2)],
  ['is steady for seven lags after', 7000, (ms) => becomesSteady(ms, 7)],
  ['is out of order with rows that are behind by', 6001, (ms) => isUnordered(steady, arrival(0, -ms))],
  ['lacks half of its rows from the time', 111, (newestMs) => lacksRows(stall(), { ...steady, newestMs }, 0.5, 10)],
  ['stays behind from the time', 13_000, (ms) => staysBehind(stall(), { ...steady, newestMs: 5000 }, ms)],
])('a sender %s %i', (_, first, holds) => {
  expect([holds(first - 1), holds(first)]).toEqual([false, true]);
});

test.each<[Partial<Sender>[], number, number]>([
  [[{ isSteady: false }], Infinity, Infinity],
  [[{ rows: 2 }, { newestMs: 9000 }], 1000, 10_000],
  [[{}, { newestMs: 9000 }], 10_000, 10_000],
  [[{}, { newestMs: 9000, lagMs: 0 }], 9000, 9000],
  [[{}, { newestMs: 9000, lagMs: 0, isSteady: false }], 1000, 10_000],
  [[{}, { newestMs: 9000, lagMs: 2000, isSteady: false }], 1000, 11_000],
])('of the senders %j, most rows are due at %d ms, and the last at %d', (changes, medianMs, lastMs) => {
  const senders = changes.map((change) => ({ ...steady, ...change }));
  expect([medianDeadline(senders), lastDeadline(senders)]).toEqual([medianMs, lastMs]);
});

test.each([
  [0, 1],
  [30, 0.5],
  [60, 0],
])('after %i s without rows, the last minute has the share %d of the rate', (seconds, share) => {
  const sender = { ...steady };
  for (let second = 1; second <= 600 + seconds; second++)
    learn(sender, arrival(second * 1000, second * 1000, second <= 600 ? 1000 : 0), 2);
  expect(recentShareOf(sender) * (sender.rows / sender.spanMs)).toBeCloseTo(share);
  expect(sender.recent!.length).toBeLessThanOrEqual(5);
});
