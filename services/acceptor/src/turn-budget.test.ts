import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { inSlices, WritePriority, writePriority } from '@signaldb/runtime/async';
import { TurnBudget } from './turn-budget.ts';

let nowMs = 0;
beforeEach(() => {
  nowMs = Math.ceil(performance.now());
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  // Other test files share `writePriority`, and have the real clock.
  const own = new WritePriority();
  for (const name of ['beginBacklog', 'endBacklog', 'afterBacklog'] as const)
    jest.spyOn(writePriority, name).mockImplementation(() => own[name]() as undefined);
});
afterEach(() => void jest.restoreAllMocks());

/** Counts turns of the event loop. */
function countTurns(): { readonly turn: () => number; stop(): void } {
  let turn = 0;
  let next: NodeJS.Immediate;
  const count = () => {
    turn++;
    next = setImmediate(count);
  };
  next = setImmediate(count);
  return { turn: () => turn, stop: () => clearImmediate(next) };
}

it('does the parts one after another, in a new turn whenever the time of one is spent', async () => {
  const budget = new TurnBudget(0);
  const { turn, stop } = countTurns();
  const done: [part: string, turn: number][] = [];
  function* work(name: string, parts: number): Generator<void, string> {
    for (let part = 1; part <= parts; part++) {
      done.push([`${name}${part}`, turn()]);
      if (part < parts) yield;
    }
    return name;
  }
  const results = await Promise.all([
    budget.run(work('a', 3), (name) => `${name} is done`),
    budget.run(work('b', 1), (name) => `${name} is done`),
  ]);
  stop();
  expect(results).toEqual(['a is done', 'b is done']);
  expect(done.map(([part]) => part)).toEqual(['a1', 'a2', 'a3', 'b1']);
  const turns = done.map(([, in_]) => in_);
  expect(turns).toEqual(turns.map((_, i) => turns[0]! + i));
});

it('does several pieces in a turn that has time for them', async () => {
  const budget = new TurnBudget(60_000);
  const { turn, stop } = countTurns();
  const parts = (function* () {})();
  const turns = await Promise.all([1, 2, 3].map(() => budget.run(parts, turn)));
  stop();
  expect(new Set(turns).size).toBe(1);
});

it.each([
  [0, 1],
  [12, 12],
  [500, 30],
])('after other tasks have taken %d ms, works for %d ms', async (othersMs, ownMs) => {
  const { turn, stop } = countTurns();
  const turns: number[] = [];
  function* work() {
    for (; turns.length < 40; nowMs++) yield void turns.push(turn());
  }
  const done = new TurnBudget(1).run(work(), stop);
  nowMs += othersMs;
  await done;
  expect(turns.lastIndexOf(turns[0]!)).toBe(ownMs);
});

it('passes on errors of the parts and of the end, and goes on with other work', async () => {
  const budget = new TurnBudget(1);
  const failing = (function* () {
    yield;
    throw new Error('a bad part');
  })();
  const fine = () => (function* () {})();
  const results = await Promise.allSettled([
    budget.run(failing, () => 1),
    budget.run(fine(), () => {
      throw new Error('a bad end');
    }),
    budget.run(fine(), () => 3),
  ]);
  expect(results).toMatchObject([
    { reason: { message: 'a bad part' } },
    { reason: { message: 'a bad end' } },
    { value: 3 },
  ]);
});

it('lets tenants take turns', async () => {
  const budget = new TurnBudget(0);
  const done: string[] = [];
  const run = (name: string) => budget.run((function* () {})(), () => done.push(name), name[0]);
  await Promise.all(['a1', 'a2', 'a3', 'b1', 'c1', 'b2'].map(run));
  expect(done).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3']);
});

it.each([
  ['waits for a burst of writes', 1, /^cw{10}c+$/],
  ['goes on beside a backlog that lasts', 5000, /^cw+c+w/],
])('a commit %s', async (_what, writeMs, expected) => {
  // The limit on one wait is a timer, which must not fire on a slow machine.
  jest.spyOn(globalThis, 'setTimeout').mockReturnValue(undefined as never);
  let events = '';
  function* work(name: string, ms: number) {
    for (let step = 0; step < 10; step++) {
      events += name;
      nowMs += ms;
      yield;
    }
  }
  await Promise.all([new TurnBudget(1).run(work('w', writeMs), () => {}), inSlices(work('c', 1))]);
  expect(events).toMatch(expected);
});
