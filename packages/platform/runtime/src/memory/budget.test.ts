import { describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { MemoryBudget } from './budget.ts';
import { divideBudget } from './parts.ts';

const MiB = 2 ** 20;
const all = ['acceptor', 'writer', 'querier', 'router', 'flowctl'];

describe('the parts of a budget', () => {
  it.each([all, ...all.map((service) => [service])].map((services) => [services]))('of %j fit into it', (services) => {
    for (const bytesMax of [192 * MiB, 1024 * MiB, 3072 * MiB, 65_536 * MiB]) {
      const parts = divideBudget(bytesMax, services);
      expect([...parts.values()].reduce((sum, bytes) => sum + bytes, 0)).toBeLessThan(0.88 * bytesMax - 100 * MiB);
      expect([...parts.keys()].filter((name) => !services.includes(name.split('.')[0]!))).toEqual([]);
    }
  });

  it('stop growing where more would not help, and leave the rest to caches and SQL', () => {
    const parts = divideBudget(65_536 * MiB, all);
    expect(parts.get('writer.rows')).toBe(256 * MiB);
    expect(parts.get('querier.columns')! + parts.get('querier.sql')!).toBeGreaterThan(50_000 * MiB);
  });

  it('hold a million series with churn in 2 GiB, and more in a separate writer', () => {
    const seriesOf = (services: string[]) =>
      new MemoryBudget({ services, bytesMax: 2048 * MiB }).part('writer.series') / 300;
    expect(seriesOf(all)).toBeGreaterThan(1_200_000);
    expect(seriesOf(['writer'])).toBeGreaterThan(2_500_000);
  });
});

/** A querier with a budget of 1000 MiB, whose memory and clock the test sets. Sizes are in MiB. */
function querier(
  held: Partial<Record<'live' | 'garbage' | 'freed' | 'cache' | 'sql' | 'heap', number>>,
  budget = 1000,
) {
  const state = { live: 0, garbage: 0, freed: 0, cache: 0, sql: 0, heap: 0, nowMs: 0, ...held };
  const collectGarbage = () => void Object.assign(state, { freed: state.freed + state.garbage, garbage: 0 });
  const memory = new MemoryBudget({
    services: ['querier'],
    bytesMax: budget * MiB,
    now: () => state.nowMs,
    process: {
      bytes: () => (state.live + state.garbage + state.freed + state.cache) * MiB,
      heapShare: () => state.heap,
      collectGarbage,
      collectInSteps: () => Promise.resolve().then(collectGarbage),
      releaseFreed: () => void Object.assign(state, { freed: 0 }),
    },
  });
  memory.track('querier.columns', {
    bytes: () => state.cache * MiB,
    shrink(bytes) {
      const removed = Math.min(state.cache, Math.round(bytes / MiB));
      Object.assign(state, { cache: state.cache - removed, garbage: state.garbage + removed });
      return removed * MiB;
    },
  });
  memory.track('querier.sql', {
    bytes: () => state.sql * MiB,
    limitChildren: (bytes) => Object.assign(state, { sqlGrowth: Math.round(bytes / MiB) }),
  });
  const { guard } = memory;
  const checkAfter = (ms: number) => {
    state.nowMs += ms;
    guard.check();
  };
  checkAfter(0);
  return { state, memory, guard, checkAfter };
}

const { signal } = new AbortController();
const isPending = async (promise: Promise<unknown>) =>
  (await Promise.race([promise, new Promise((resolve) => setImmediate(resolve, 'pending'))])) === 'pending';

it('shows who uses what, and a setting in place of its part', () => {
  const { memory } = querier({ live: 200, cache: 50, sql: 100 });
  expect(memory.part('querier.columns', 70 * MiB)).toBe(70 * MiB);
  expect(memory.figuresOf('querier')).toMatchObject({
    memory_budget: 1000 * MiB,
    'memory_used.querier.columns': 50 * MiB,
    'memory_limit.querier.columns': 70 * MiB,
    'memory_used.querier.sql': 100 * MiB,
    'memory_used.other': 200 * MiB,
  });
});

describe('the guard', () => {
  it.each([
    ['leaves a process with room alone', { live: 300, garbage: 200, freed: 200 }, { garbage: 200, freed: 200 }],
    ['first returns what was freed', { live: 300, garbage: 200, freed: 400 }, { garbage: 200, freed: 0 }],
    ['then collects garbage', { live: 300, garbage: 400, cache: 200 }, { garbage: 0, freed: 0, cache: 200 }],
    ['then shrinks caches', { live: 300, sql: 400, cache: 200 }, { garbage: 0, freed: 0, cache: 50 }],
  ])('%s', (_what, before, after) => {
    const { state, guard } = querier(before);
    expect(state).toMatchObject(after);
    expect(guard.hasRoomFor(MiB)).toBe(true);
  });

  it('collects in steps while ingest can go on, and shrinks caches only afterwards', async () => {
    const { state } = querier({ live: 610, garbage: 30, cache: 200 });
    expect(state).toMatchObject({ garbage: 30, cache: 200 });
    await new Promise(setImmediate);
    expect(state).toMatchObject({ freed: 0, cache: 140 });
  });

  it('collects again after its rest if memory has grown meanwhile', async () => {
    const { state, checkAfter } = querier({ live: 700, garbage: 60 });
    state.nowMs += 500;
    await new Promise(setImmediate);
    state.garbage = 100;
    for (const ms of [20, 1000]) checkAfter(ms);
    await new Promise(setImmediate);
    expect(state.garbage).toBe(0);
  });

  it('lets a large budget fill further', () => {
    const isShortAt = (share: number, budget: number) => querier({ live: share * budget }, budget).guard.isShort;
    expect([isShortAt(0.87, 1024), isShortAt(0.87, 2048), isShortAt(0.89, 2048)]).toEqual([true, false, true]);
  });

  it('tells child processes how much is left', () => {
    expect(querier({ live: 500, sql: 100 }).state).toMatchObject({ sqlGrowth: 340 });
  });

  it.each([
    [700, 240],
    [5000, 90],
  ])('counts others in a container that uses %i MiB', (usedMiB, sqlGrowth) => {
    const { state, memory, checkAfter } = querier({ live: 500, sql: 100 });
    memory.noteContainer(usedMiB * MiB);
    checkAfter(20);
    expect(state).toMatchObject({ sqlGrowth });
  });

  it('makes room for a large request that it has rejected', () => {
    const { guard, checkAfter } = querier({ live: 300, garbage: 400 });
    expect(guard.hasRoomFor(5000 * MiB)).toBe(false);
    checkAfter(20);
    expect(guard.hasRoomFor(5000 * MiB)).toBe(true);
  });

  it('lets ingest and queries wait while memory is short', async () => {
    const { state, guard, checkAfter } = querier({ live: 500, sql: 380 });
    const waiting = [guard.room(signal), guard.admitQuery(signal)];
    expect(guard.hasRoomFor(0)).toBe(false);
    expect(await isPending(Promise.race(waiting))).toBe(true);
    state.sql = 0;
    checkAfter(20);
    expect(await isPending(Promise.all(waiting))).toBe(false);
  });

  it('rejects a query that has waited too long, and forgets one that was cancelled', async () => {
    const { guard, checkAfter } = querier({ live: 880 });
    const cancel = new AbortController();
    const [late, cancelled] = [guard.admitQuery(signal), guard.admitQuery(cancel.signal)];
    cancel.abort(new Error('cancelled'));
    await expect(cancelled).rejects.toThrow('cancelled');
    checkAfter(15_000);
    const details = expect.stringContaining('1000 MiB is nearly used up (setting memory.bytesMax)');
    await expect(late).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED, details });
  });

  it('ends a query if collecting garbage helps only for moments', () => {
    const { state, guard, checkAfter } = querier({ live: 840 });
    guard.mayEnd({ bytes: () => 1, end: () => Object.assign(state, { live: 500 }) });
    for (let ms = 0; ms < 20_000; ms += 20) {
      state.garbage = 15;
      checkAfter(20);
    }
    expect(state.live).toBe(500);
  });

  it('starts a burst of queries in steps', async () => {
    const { guard } = querier({ live: 830 });
    const [first] = [await guard.admitQuery(signal), await guard.admitQuery(signal)];
    const third = guard.admitQuery(signal);
    expect(await isPending(third)).toBe(true);
    first();
    expect(await isPending(third)).toBe(false);
  });

  it.each([
    ['at once if memory is used up', { live: 930 }, 20, 'memory.bytesMax'],
    ['if a shortage lasts', { live: 880 }, 5020, 'memory.bytesMax'],
    ['if the heap is full', { heap: 0.95 }, 20, '--max-old-space-size'],
  ])('ends the largest query %s', (_what, grown, expectedMs, setting) => {
    const { state, guard, checkAfter } = querier({ live: 500 });
    const ended: unknown[] = [];
    for (const bytes of [1, 3, 2]) guard.mayEnd({ bytes: () => bytes, end: (reason) => ended.push(bytes, reason) });
    guard.mayEnd({ bytes: () => 4, end: () => ended.push('one that is over') })();
    Object.assign(state, grown);
    while (ended.length === 0 && state.nowMs < 10_000) checkAfter(20);
    expect(ended).toEqual([3, expect.stringContaining(setting)]);
    expect(state.nowMs).toBe(expectedMs);
  });
});

describe('the reserve of rules and metrics', () => {
  it.each([
    [800, [true, true]],
    [900, [false, true]],
    [930, [false, false]],
  ])('with %d MiB in use, admits other and reserved work: %j', async (live, expected) => {
    const { guard } = querier({ live });
    const admitted = [false, false];
    for (const i of [0, 1])
      void guard.admitQuery(new AbortController().signal, i === 1).then(() => (admitted[i] = true));
    await new Promise((resolve) => setImmediate(resolve));
    expect([admitted, [guard.hasRoomFor(1), guard.hasRoomFor(1, true)]]).toEqual([expected, expected]);
  });

  it.each([
    [900, ['panel']],
    [930, ['panel', 'rule']],
  ])('with %d MiB in use, ends %j', (live, expected) => {
    const { guard, checkAfter } = querier({ live });
    const ended: string[] = [];
    guard.mayEnd({ bytes: () => 2, isReserved: true, end: () => ended.push('rule') });
    guard.mayEnd({ bytes: () => 1, end: () => ended.push('panel') });
    for (let i = 0; i < 20; i++) checkAfter(1000);
    expect(ended).toEqual(expected);
  });

  it.each([
    [840, []],
    [860, ['c', 'd']],
    [930, ['c', 'd', 'rule', 'e']],
  ])('with %d MiB in use, ends the newer paused queries, and then the largest: %j', (live, expected) => {
    const { guard, checkAfter } = querier({ live });
    const ended: string[] = [];
    for (const name of [...'abcde', 'rule']) {
      const [isPaused, bytes] = [() => name !== 'e', () => (name === 'e' ? 2 : 1)];
      guard.mayEnd({ bytes, isPaused, isReserved: name === 'rule', end: () => ended.push(name) });
    }
    checkAfter(1000);
    expect(ended).toEqual(expected);
  });
});
