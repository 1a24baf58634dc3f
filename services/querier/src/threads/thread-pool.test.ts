import { existsSync } from 'node:fs';
import { expect, it, jest } from '@jest/globals';
import { findProgram } from './thread-pool.ts';

it('reports a bundle that fails, and lets threads run the sources', async () => {
  const onFallback = jest.fn();
  const path = await findProgram(onFallback, () => Promise.reject(new Error('read-only file system')));
  expect([path.endsWith('query-worker.ts'), existsSync(path)]).toEqual([true, true]);
  expect(onFallback.mock.calls).toEqual([['bundle_failed', 'Error: read-only file system']]);
});
