import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { startOutageMeter } from './outages.ts';

/** The deadlines of the first three queries, none of which is answered before the third is sent. */
async function deadlinesAt(cpuPressure: number) {
  const deadlines: number[] = [];
  const third = Promise.withResolvers<void>();
  const count = async (_table: unknown, timeoutMs = 0) => {
    if (deadlines.push(timeoutMs) === 3) third.resolve();
    await third.promise;
    await sleep(1);
    return 0;
  };
  const stall = async () => cpuPressure * performance.now() * 1000;
  const meter = startOutageMeter({ count }, { name: 'traces', idColumn: 'span_id' }, { intervalMs: 50, stall });
  await third.promise;
  await meter.stop();
  return deadlines.slice(0, 3).sort((a, b) => a - b);
}

it('gives each query five seconds', async () => {
  expect(await deadlinesAt(0)).toEqual([5000, 5000, 5000]);
});

it('gives one query at a time four times as long on an overloaded machine', async () => {
  expect(await deadlinesAt(1)).toEqual([5000, 5000, 20_000]);
});
