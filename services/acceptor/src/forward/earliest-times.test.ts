import { expect, it } from '@jest/globals';
import { EarliestTimes } from './earliest-times.ts';

it('follows the earliest uncommitted row of a tenant, once the records of an earlier start are committed', () => {
  const times = new EarliestTimes();
  expect(times.of('a', 10, 99)).toBeUndefined();
  for (const [i, ms] of [50, Number.NEGATIVE_INFINITY, 60, 20, 70].entries()) times.add('a', 11 + i, ms);
  const after = (lsn: number, tenant = 'a') => {
    times.committed(lsn);
    return times.of(tenant, 15, 99);
  };
  expect([after(9, 'b'), after(10, 'b')]).toEqual([undefined, 99]);
  expect([after(11), after(12), after(13), after(14), after(15)]).toEqual([undefined, 20, 20, 70, 99]);
});

it('is never too late during a long backfill', () => {
  const times = new EarliestTimes();
  for (let lsn = 1; lsn <= 1000; lsn++) times.add('a', lsn, lsn);
  times.committed(999);
  expect(times.of('a', 1000, 5000)).toBeLessThanOrEqual(1000);
});
