import { expect, it } from '@jest/globals';
import { BusyClock } from './busy-clock.ts';

const [work, ingest, wait] = [100, 40, 0];

it.each([
  ['a scan', [work, work, work], 300],
  ['a scan that sometimes waits', [90, 90, 90], 240],
  ['waiting during ingest', [ingest, ingest, ingest], 0],
  ['waiting between bursts of ingest', [work, wait, work, wait], 0],
  ['a scan after a long wait', [wait, wait, wait, work], 100],
])('measures %s', (_, cpuMsOfEach100Ms, expected) => {
  let times = { cpuMs: 5000, idleMs: 70 };
  const clock = new BusyClock(() => times);
  for (const cpuMs of cpuMsOfEach100Ms) {
    times = { cpuMs: times.cpuMs + cpuMs, idleMs: times.idleMs + 100 - cpuMs };
    clock.readMs();
  }
  expect(clock.readMs()).toBe(expected);
});

it('divides the time among the queries that run at once', () => {
  const times = { cpuMs: 0, idleMs: 0 };
  const clock = new BusyClock(
    () => ({ ...times }),
    () => 3,
  );
  times.cpuMs = 900;
  expect(clock.readMs()).toBe(300);
});
