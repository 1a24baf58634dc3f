import { expect, it } from '@jest/globals';
import { queriesOf } from './queries.ts';
import { timelineOf } from './timeline.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
const midnightMs = Date.UTC(2027, 0, 4);

it.each([
  { isRealTime: false, leadMs: 12 * minuteMs, begins: '48:00', ends: '48:00' },
  { isRealTime: true, leadMs: 12 * minuteMs, begins: '37:30', ends: '48:00' },
  { isRealTime: false, leadMs: undefined, begins: '65:00', ends: '65:00' },
  { isRealTime: true, leadMs: undefined, begins: '54:30', ends: '65:00' },
])('puts a run at the same minutes after an even hour at any time of day: %j', ({ begins, ends, ...options }) => {
  const textOf = (ms: number) => {
    const seconds = (ms % (2 * hourMs)) / 1000;
    return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  };
  for (let nowMs = midnightMs; nowMs < midnightMs + 24 * hourMs; nowMs += 433_777) {
    const { clockBackMs, endMs } = timelineOf({ ...options, rounds: 20 }, nowMs);
    expect([textOf(nowMs - clockBackMs), textOf(endMs)]).toEqual([begins, ends]);
    expect(clockBackMs).toBeGreaterThanOrEqual(0);
    expect(clockBackMs).toBeLessThan(2 * hourMs);
  }
});

it('gives no two rounds the same steps, so that no cache has the result of a later query', () => {
  const stream = { pods: 100, rounds: 20, endMs: midnightMs } as const;
  const phases = Array.from({ length: 200 }, (_, round) => {
    const { request } = queriesOf(stream, round, round % 7).find(({ kind }) => kind === 'p99 of all jobs')!;
    return Math.round(1000 * Number(new URLSearchParams(request).get('end'))) % 30_000;
  });
  expect(new Set(phases).size).toBe(phases.length);
});
