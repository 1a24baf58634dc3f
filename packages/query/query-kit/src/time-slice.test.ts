import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { WritePriority, writePriority } from '@signaldb/runtime/async';
import { TimeSlice } from './time-slice.ts';

let nowMs = 0;
let events = '';

beforeEach(() => {
  events = '';
  nowMs = Math.ceil(performance.now());
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  // Other test files share `writePriority`, and have the real clock.
  const own = new WritePriority();
  for (const name of ['beginBacklog', 'endBacklog', 'afterBacklog'] as const)
    jest.spyOn(writePriority, name).mockImplementation(() => own[name]() as undefined);
});
afterEach(() => void jest.restoreAllMocks());

async function query(name: string, slicesMs: number[], slice = new TimeSlice(undefined)) {
  for (const ms of slicesMs) {
    events += name;
    nowMs += ms;
    await slice.pause();
  }
}

/** Takes a millisecond in each turn of the event loop. */
async function write(turns: number) {
  for (let turn = 0; turn < turns; turn++) {
    await setImmediate();
    events += '.';
    nowMs++;
  }
}

it('lets a write of many turns end before queries continue', async () => {
  await Promise.all([query('a', [20, 20]), query('b', [20, 20]), write(8)]);
  expect(events).toBe('ab........ab');
});

it('leaves half of the time to writes that never end, however many queries run', async () => {
  await Promise.all([...'abc'].map((name) => query(name, [20, 20, 20])).concat(write(200)));
  expect(events).toMatch(/^abc(\.{20,22}[abc]){6}\.+$/);
});

it('lets a short query pass a long one, but not for ever', async () => {
  const long = new TimeSlice(undefined);
  await query('', Array(20).fill(50), long);
  await Promise.all([query('L', [20, 20], long), query('s', Array(12).fill(20))]);
  expect(events).toMatch(/^Ls{8,10}Ls+$/);
});

it('waits for the end of a backlog of writes', async () => {
  // The limit on one wait is a timer, which must not fire on a slow machine.
  jest.spyOn(globalThis, 'setTimeout').mockReturnValue(undefined as never);
  writePriority.beginBacklog();
  await Promise.all([query('a', [20, 20]), write(60).then(() => writePriority.endBacklog())]);
  expect(events).toMatch(/^a\.{60}a$/);
});
