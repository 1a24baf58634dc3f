import { expect, it } from '@jest/globals';
import type { TableSet } from '../../table/table-set.ts';
import { Bursts } from './bursts.ts';

it('notices the end of a burst, but not the rows that a table had before', () => {
  const summary = { 'total-records': '5000000' };
  const metadata = { 'current-snapshot-id': 1, snapshots: [{ 'snapshot-id': 1, summary }] };
  const table = { isIdle: true, state: { isOpen: true, signal: {}, metadata } };
  const bursts = new Bursts({ all: () => [table] } as unknown as TableSet);
  const checkWith = (rows: number, isIdle: boolean) => {
    summary['total-records'] = String(rows);
    table.isIdle = isIdle;
    return bursts.check();
  };
  expect(checkWith(5_000_000, true)).toBe(false);
  expect(checkWith(5_100_000, true)).toBe(false);
  expect(checkWith(5_300_000, false)).toBe(false);
  expect(checkWith(5_300_000, true)).toBe(true);
  bursts.forget();
  expect(checkWith(5_300_000, true)).toBe(false);
});
