import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import { expect, it, jest } from '@jest/globals';
import { writePriority } from '@signaldb/runtime/async';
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

it('does not wait for a backlog of writes, which needs the memory of its rows', async () => {
  const { batches } = tableFromArrays({ a: Int32Array.of(1), b: Int32Array.of(2) });
  const encoder = createEncoder();
  let nowMs = performance.now();
  // Each column uses up a time slice.
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => (nowMs += 20));
  const waits = jest.spyOn(writePriority, 'afterBacklog');
  try {
    const [file] = await encoder.encode(batches);
    expect(file!.rows).toBe(1);
    expect(waits).not.toHaveBeenCalled();
  } finally {
    clock.mockRestore();
    waits.mockRestore();
    await encoder.close();
  }
});
