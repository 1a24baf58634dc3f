import { expect, it } from '@jest/globals';
import { ProcessTidier, Tidier } from './garbage.ts';
import { processMemory } from './process-memory.ts';

it('collects garbage only in a quiet or large process that has grown, and not again for memory that is in use', () => {
  const mib = { used: 100, garbage: 0, freed: 0 };
  let collections = 0;
  const tidier = new Tidier({
    bytes: () => (mib.used + mib.garbage + mib.freed) * 2 ** 20,
    collectGarbage() {
      collections++;
      Object.assign(mib, { garbage: 0, freed: mib.freed + mib.garbage });
    },
    releaseFreed: () => void Object.assign(mib, { freed: 0 }),
  });
  const after = (change: Partial<typeof mib>, situation: Parameters<Tidier['collectIfGrown']>[0] = 'quietProcess') => {
    Object.assign(mib, change);
    tidier.collectIfGrown(situation);
    return [collections, mib.used + mib.garbage + mib.freed];
  };
  expect(after({})).toEqual([1, 100]);
  expect(after({ garbage: 8 })).toEqual([1, 108]);
  expect(after({ freed: 50 })).toEqual([1, 108]);
  expect(after({ garbage: 150 }, 'frugalProcess')).toEqual([1, 250]);
  expect(after({})).toEqual([2, 100]);
  expect(after({ used: 500 })).toEqual([3, 500]);
  expect(after({ garbage: 40 })).toEqual([3, 540]);

  const limited = (change: Partial<typeof mib>) => after(change, 'frugalProcess');
  expect(limited({ garbage: 45 })).toEqual([3, 545]);
  expect(limited({ garbage: 55 })).toEqual([4, 500]);
  expect(limited({ used: 2000 })).toEqual([5, 2000]);
  expect(limited({ garbage: 280 })).toEqual([5, 2280]);

  expect(after({ used: 20, garbage: 40 }, 'frugalProcess')).toEqual([5, 60]);
  expect(after({ garbage: 60 }, 'idleThread')).toEqual([6, 20]);
  expect(after({ garbage: 20 }, 'busyThread')).toEqual([6, 40]);
  expect(after({ garbage: 30 }, 'busyThread')).toEqual([7, 20]);
});

it('collects when tracked memory is released, not while it grows', () => {
  const mib = { rows: 0, garbage: 0 };
  let collections = 0;
  const tidier = new Tidier({
    bytes: () => (100 + mib.rows + mib.garbage) * 2 ** 20,
    trackedBytes: () => mib.rows * 2 ** 20,
    collectGarbage() {
      collections++;
      mib.garbage = 0;
    },
    releaseFreed() {},
  });
  const after = (change: Partial<typeof mib>) => {
    Object.assign(mib, change);
    tidier.collectIfGrown('quietProcess');
    return [collections, mib.garbage];
  };
  expect(after({})).toEqual([1, 0]);
  expect(after({ rows: 50 })).toEqual([1, 0]);
  expect(after({ rows: 0, garbage: 50 })).toEqual([2, 0]);
});

it.each([
  // The share of a core, whether it is frugal, its MiB in use, and the collections in 100 s.
  [0.02, true, 100, 20],
  [0.2, false, 100, 5],
  [0.2, true, 300, 5],
  [0.8, true, 300, 20],
  [0.8, false, 300, 0],
  [0.8, false, 700, 50],
])('rations collections: load %d, frugal %s, %d MiB', (share, isFrugal, usedMiB, expected) => {
  let [cpuMs, garbageMiB, collections] = [0, 0, 0];
  const memory = {
    bytes: () => (usedMiB + garbageMiB) * 2 ** 20,
    collectGarbage() {
      [cpuMs, garbageMiB] = [cpuMs + 100, 0];
      collections++;
    },
    releaseFreed() {},
  };
  const tidier = new ProcessTidier(memory, { isFrugal, cpuMs: () => cpuMs });
  for (let second = 1; second <= 100; second++) {
    // V8 itself keeps the garbage below 120 MiB.
    [cpuMs, garbageMiB] = [cpuMs + 1000 * share, Math.min(120, garbageMiB + 60)];
    tidier.check();
    if ((1000 * second) % ProcessTidier.tickMs === 0) tidier.tick();
  }
  expect(collections).toBe(expected);
});

it('collects the garbage of a process in steps, once at a time', async () => {
  const own = processMemory();
  const collections: Promise<void>[] = [];
  const collectInSteps = () => collections[collections.push(own.collectInSteps!()) - 1]!;
  const tidier = new Tidier({ ...own, collectInSteps });
  const garbage = new WeakRef({});
  await new Promise(setImmediate);
  tidier.collectIfGrown('quietProcess');
  tidier.collectIfGrown('quietProcess');
  expect(collections).toHaveLength(1);
  await collections[0];
  // A collection that was under way may have kept it.
  await own.collectInSteps!();
  expect(garbage.deref()).toBeUndefined();
});
