import { describe, expect, it } from '@jest/globals';
import { SimulatedHost } from '../testing/simulated-host.ts';
import { Ledger } from './ledger.ts';
import { Scheduler } from './scheduler.ts';
import { Task, type TaskOptions, type TaskPath, taskOf } from './task.ts';

function simulate(seed = 1) {
  const host = new SimulatedHost();
  const scheduler = new Scheduler(host);
  function random() {
    seed = (seed * 48271) % 2147483647;
    return seed / 2147483647;
  }
  const taskFor = (path: TaskPath, options?: TaskOptions) => new Task(path, { scheduler, ...options });
  /** Each client repeats a request of about `costMs`. */
  function source(path: TaskPath, { clients = 1, costMs = 20, pauseMs = 0 } = {}) {
    const seen = { usedMs: 0, done: 0, worstMs: 0 };
    function* steps() {
      for (let leftMs = costMs * (0.5 + random()); leftMs > 0;) {
        // A write is decoded in one step.
        const ms = ['lines', 'samples', 'bulk'].includes(path[0]) ? leftMs : Math.min(leftMs, 1 + 8 * random());
        host.work(ms);
        seen.usedMs += ms;
        leftMs -= ms;
        if (leftMs > 0) yield;
      }
    }
    async function client() {
      for (;;) {
        await host.sleep(2 * pauseMs * random());
        const [task, beganMs] = [taskFor(path), host.now()];
        await task.nextSlice();
        await task.run(steps(), () => seen.done++);
        seen.worstMs = Math.max(seen.worstMs, host.now() - beganMs);
      }
    }
    for (let i = 0; i < clients; i++) void client();
    return seen;
  }
  return { host, scheduler, source, taskFor };
}

describe.each([11, 12345, 987654])('with the seed %d', (seed) => {
  it('divides the thread by weight, however many clients a class has', async () => {
    const { host, source } = simulate(seed);
    const weights = { rules: 8, commits: 12, samples: 8, lines: 12, bulk: 2, queries: 6, heavyQueries: 2 };
    const all = Object.keys(weights).map((name, i) => source([name as 'rules', 'a'], { clients: 2 + 8 * i }));
    await host.run(8000);
    for (const [i, weight] of Object.values(weights).entries()) {
      expect(Math.abs(all[i]!.usedMs / 8000 - weight / 50)).toBeLessThan(0.03);
    }
  });

  it('gives an idle class’s share to tenants, and then to their senders, by cost', async () => {
    const { host, source } = simulate(seed);
    const all = [
      source(['lines', 'a', 'many'], { clients: 80 }),
      source(['lines', 'a', 'large'], { clients: 2, costMs: 60 }),
      source(['lines', 'b', 'small'], { clients: 3, costMs: 8 }),
    ];
    await host.run(5000);
    expect(all.map(({ usedMs }) => Math.round(usedMs / 250))).toEqual([5, 5, 10]);
  });

  it('bounds the waits of bystanders in all storms at once', async () => {
    const { host, source } = simulate(seed);
    const storms = [
      source(['bulk', 'a', 'flood'], { clients: 80, costMs: 40 }),
      source(['samples', 'a', 'flood'], { clients: 20, costMs: 40 }),
      source(['heavyQueries', 'a'], { clients: 3, costMs: 200 }),
      source(['rules', 'a', 'dear'], { costMs: 1000 }),
      source(['commits', 'rows'], { costMs: 500 }),
    ];
    const names = ['lines', 'samples', 'queries', 'rules'] as const;
    const calm = names.map((name) => source([name, 'a', 'calm'], { costMs: 2, pauseMs: 100 }));
    await host.run(15_000);
    expect(Math.min(...storms.map(({ done }) => done))).toBeGreaterThan(1);
    expect(Math.min(...calm.map(({ done }) => done))).toBeGreaterThan(20);
    expect(Math.max(...calm.map(({ worstMs }) => worstMs))).toBeLessThan(700);
  });
});

it.each([1, 10, 100])('shares the thread equally with turns of the event loop that take %d ms', async (turnMs) => {
  const { host, source } = simulate();
  // Rules have the event loop's weight.
  const rule = source(['rules', 'a'], { costMs: 10_000 });
  await host.run(2000, turnMs);
  expect(rule.usedMs / 2000).toBeCloseTo(0.5, 1);
});

describe('a separate service', () => {
  /** Returns the shares of a core that a storm has used and that the thread has left idle. */
  async function storm(path: TaskPath, waitPerWork: number, clients = 20, files: Record<string, string> = {}) {
    const { host, scheduler, source } = simulate();
    scheduler.reserveCores({ readText: (path) => files[path.replace('/sys/fs/cgroup/', '')] });
    host.waitPerWork = waitPerWork;
    const seen = source(path, { clients, costMs: 50 });
    const calm = (['rules', 'lines', 'queries'] as const).map((name) =>
      source([name, 'calm'], { costMs: 1, pauseMs: 500 }),
    );
    await host.run(20_000);
    return {
      used: seen.usedMs / 20_000,
      idle: host.idleMs() / 20_000,
      calmMs: Math.max(...calm.map((c) => c.worstMs)),
    };
  }

  describe.each(['bulk', 'heavyQueries', 'queries'] as const)('in a storm of %s', (name) => {
    it('leaves time to others while it waits for a core, and delays no bystander', async () => {
      const { used, idle, calmMs } = await storm([name, 'a'], 3);
      expect(idle).toBeGreaterThan(0.4);
      expect(used).toBeGreaterThan(0.06);
      expect(calmMs).toBeLessThan(400);
    });

    it('takes all that it gets of half a core', async () => {
      expect((await storm([name, 'a'], 0.9)).idle).toBeLessThan(0.01);
    });
  });

  it.each([
    ['a single heavy query', 'heavyQueries', 1],
    ['rules', 'rules', 20],
    ['usual writes', 'lines', 20],
  ] as const)('never lets %s back off', async (_, name, clients) => {
    expect((await storm([name, 'a'], 3, clients)).idle).toBeLessThan(0.01);
  });

  it('lets no small query of another panel wait for the storm’s back-off', async () => {
    const { host, scheduler, source, taskFor } = simulate();
    scheduler.reserveCores({ readText: () => undefined });
    host.waitPerWork = 3;
    source(['heavyQueries', 'a'], { clients: 20, costMs: 500 });
    await host.run(1000);
    const [task, beganMs] = [taskFor(['queries', 'b']), host.now()];
    const tookMs = (async () => {
      for (await task.begin(); task.usedMs < 50; await task.pause()) host.work(1);
      return host.now() - beganMs;
    })();
    await host.run(5000);
    expect(await tookMs).toBeLessThan(400);
  });

  it.each([
    [{ 'cpu.max': '25000 100000\n' }, false],
    [{ 'cpu.max': '200000 100000\n' }, true],
    [{ 'cpu.max': 'max 100000\n' }, true],
    [{ 'cpu/cpu.cfs_quota_us': '25000\n', 'cpu/cpu.cfs_period_us': '100000\n' }, false],
    [{ 'cpu/cpu.cfs_quota_us': '-1\n', 'cpu/cpu.cfs_period_us': '100000\n' }, true],
  ])('with the CPU limit %j backs off: %s', async (files, backsOff) => {
    expect((await storm(['heavyQueries', 'a'], 3, 20, files)).idle > 0.01).toBe(backsOff);
  });

  it('lets no work of an unknown query back off', async () => {
    expect((await storm(['queries', ''], 3)).idle).toBeLessThan(0.01);
  });

  it('goes on with a storm however long it waits for a core', async () => {
    expect((await storm(['heavyQueries', 'a'], 20)).used).toBeGreaterThan(0.01);
  });
});

it('keeps a turn short when many queries wake at once', async () => {
  const { host, taskFor } = simulate();
  const barrier = host.sleep(10);
  let done = 0;
  for (let i = 0; i < 30; i++)
    void (async (task) => {
      await barrier;
      for (let step = 0; step < 9; step++) await task.pause().then(() => host.work(1));
      done++;
    })(taskFor(['queries', 'a']));
  let rule = Infinity;
  host.after(11, () => (rule = host.now()));
  await host.run(1000);
  expect(done).toBe(30);
  expect(rule).toBeLessThan(60);
});

it('is overloaded only for the heaviest sources of a class, and not by a stall', async () => {
  const { host, scheduler, source, taskFor } = simulate();
  const paths: TaskPath[] = [
    ['lines', 'a', 'flood'],
    ['lines', 'a', 'calm'],
    ['lines', 'b', 'flood'],
    ['samples', 'a', 'flood'],
  ];
  const overloaded = () => paths.map((path) => scheduler.isOverloaded(taskFor(path).flow, 1000));
  source(paths[0]!, { clients: 80 });
  await host.run(100);
  host.work(5000);
  await host.run(100);
  expect(overloaded()).toEqual([false, false, false, false]);
  await host.run(1000);
  expect(overloaded()).toEqual([true, false, false, false]);
});

it('passes over a task until it is ready', async () => {
  const { host, taskFor } = simulate();
  const began: Record<string, number> = {};
  for (const [name, fromMs] of [['held', 50] as const, ['free', 0] as const])
    void taskFor(['lines', name], { isReady: () => host.now() >= fromMs })
      .nextSlice()
      .then(() => (began[name] = host.now()));
  await host.run(100);
  expect(began).toEqual({ held: 50, free: 0 });
});

it('holds a query when it turns heavy, counts no idle time, and ends it with its signal', async () => {
  const { host, taskFor } = simulate();
  const stop = new AbortController();
  const task = taskFor(['queries', 'a'], { onLevel: () => host.sleep(5000) }).follow(stop.signal);
  const ended = (async () => {
    for (; ; await taskOf(stop.signal).pause()) await host.sleep(100).then(() => host.work(10));
  })().catch((reason) => reason);
  await host.run(3000);
  expect(task.usedMs).toBe(70);
  stop.abort('gone');
  await host.run(3000);
  expect([await ended, task.usedMs]).toEqual(['gone', 70]);
});

it('forgets only sources that have gone quiet', () => {
  const ledger = new Ledger();
  const [quiet, busy] = [ledger.flow(['c', 'quiet']), ledger.flow(['c', 'busy'])];
  ledger.charge(quiet, 100, 0);
  ledger.charge(busy, 1, 60_000);
  expect([...busy[0]!.children.keys()]).toEqual(['busy']);
});
