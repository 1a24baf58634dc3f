import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import { expect, it } from '@jest/globals';
import { tableFromArrays } from 'apache-arrow';
import { createEncoder } from './encoder.ts';

it('ends an idle thread, and encodes the same file with a new one', async () => {
  const { batches } = tableFromArrays({ n: Int32Array.of(3, 1, 2) });
  const encoder = createEncoder({ idleMsMax: 1 });
  const exits: Promise<unknown>[] = [];
  const watch = (worker: Worker) => exits.push(once(worker, 'exit'));
  process.on('worker', watch);
  try {
    const [first] = await encoder.encode(batches);
    await exits[0];
    const [second] = await encoder.encode(batches);
    expect(exits).toHaveLength(2);
    expect(first!.rows).toBe(3);
    expect(second!.bytes).toEqual(first!.bytes);
  } finally {
    process.off('worker', watch);
    await encoder.close();
  }
});
