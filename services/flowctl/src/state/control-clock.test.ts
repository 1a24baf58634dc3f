import { expect, it } from '@jest/globals';
import { ControlClock } from './control-clock.ts';

const [hour, day] = [3600, 86_400];

type Event = [kind: 'run' | 'sleep' | 'set' | 'record', seconds: number];

/** Returns how many seconds the clock is ahead of the true time after these events. */
function errorAfter(events: readonly Event[]): number {
  let [trueMs, wrongMs, elapsedMs] = [1e12, 0, 0];
  const clock = new ControlClock({
    wallMs: () => trueMs + wrongMs,
    elapsedMs: () => elapsedMs,
    uptimeMs: () => trueMs - 9e11,
  });
  let lastMs = clock.now();
  for (const [kind, seconds] of events) {
    if (kind === 'set') wrongMs += 1000 * seconds;
    else if (kind === 'record') clock.pass(trueMs + 1000 * seconds);
    else trueMs += 1000 * seconds;
    if (kind === 'run') elapsedMs += 1000 * seconds;
    expect(clock.now()).toBeGreaterThanOrEqual(lastMs);
    lastMs = clock.now();
  }
  return Math.round((lastMs - trueMs) / 1000);
}

// biome-ignore format: a table
it.each<[string, Event[], number]>([
  ['follows each suspend at once', [['sleep', 8 * hour], ['run', 5], ['sleep', 40 * day]], 0],
  ['follows a step forward that lasts', [['set', 60 * hour], ['run', 20]], 60 * hour],
  ['ignores a step forward that is taken back', [['set', hour], ['run', 19], ['set', -hour], ['run', 60], ['set', hour], ['run', 19]], 0],
  ['waits again for a second step', [['set', hour], ['run', 20], ['set', hour], ['run', 19]], hour],
  ['ignores a step back', [['set', -hour], ['run', 60]], 0],
  ['ignores a step of over a week', [['set', 8 * day], ['run', day]], 0],
  ['ignores a wrong year, but not a suspend in it', [['set', 365 * day], ['run', 60], ['sleep', 8 * hour], ['run', 60]], 0],
  ['passes a record from the future', [['record', hour], ['run', 60]], hour],
  ['lets a suspend use up its lead', [['record', hour], ['sleep', 8 * hour]], 0],
  ['ignores a record from the past', [['record', -hour]], 0],
])('the control plane’s clock %s', (_, events, seconds) => {
  expect(errorAfter(events)).toBe(seconds);
});

it('keeps no trace of a wrong wall clock while it only passes the leader’s records', () => {
  let [wrongMs, elapsedMs] = [0, 0];
  const clock = new ControlClock({
    wallMs: () => elapsedMs + wrongMs,
    elapsedMs: () => elapsedMs,
    uptimeMs: () => elapsedMs,
  });
  for (wrongMs = 1000 * day; elapsedMs < 60_000; elapsedMs += 1000) clock.pass(elapsedMs);
  wrongMs = 0;
  expect(clock.now()).toBe(60_000);
});

it('reports a step of the wall clock once, when it follows it', () => {
  let [elapsedMs, wrongMs] = [0, 0];
  const clock = new ControlClock({
    wallMs: () => elapsedMs + wrongMs,
    elapsedMs: () => elapsedMs,
    uptimeMs: () => elapsedMs,
  });
  const steps: number[][] = [];
  clock.onStep = (ms) => steps.push([elapsedMs, ms]);
  for (wrongMs = 5000; elapsedMs < 60_000; elapsedMs += 10_000) clock.now();
  expect(steps).toEqual([[20_000, 5000]]);
});
