import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { tableFromArrays } from 'apache-arrow';
import { spooled } from './spool.ts';

it('lets a query end while its reader waits, and loses no batch', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'spool-'));
  const ended = Promise.withResolvers<void>();
  async function* query() {
    for (const n of [1, 2, 3]) yield* tableFromArrays({ n: Int32Array.of(n, -n) }).batches;
    ended.resolve();
  }
  const read: number[] = [];
  for await (const batch of spooled(query(), dir, { onceMs: 0, totalMs: 0 })) {
    await ended.promise;
    read.push(...batch.getChild('n')!);
  }
  expect([read, readdirSync(dir)]).toEqual([[1, -1, 2, -2, 3, -3], []]);
  rmSync(dir, { recursive: true });
});
