import { existsSync } from 'node:fs';
import { expect, it, jest } from '@jest/globals';
import { findProgram, ThreadPool } from './thread-pool.ts';

it('reports a bundle that fails, and lets threads run the sources', async () => {
  const onFallback = jest.fn();
  const path = await findProgram(onFallback, () => Promise.reject(new Error('read-only file system')));
  expect([path.endsWith('query-worker.ts'), existsSync(path)]).toEqual([true, true]);
  expect(onFallback.mock.calls).toEqual([['bundle_failed', 'Error: read-only file system']]);
});

it('leaves a core to heavy ingest, but keeps one thread', () => {
  const sizeOf = (size: number, isHeavy: boolean) =>
    new ThreadPool({ size, isCoreReserved: () => isHeavy } as never).size;
  expect([sizeOf(2, false), sizeOf(2, true), sizeOf(1, true), sizeOf(0, true)]).toEqual([2, 1, 1, 0]);
});
