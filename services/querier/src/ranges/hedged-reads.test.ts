import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { GetOptions } from '@signaldb/object-store';
import { HedgedReads, unknownObject } from './hedged-reads.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function setUp() {
  const calls: (GetOptions & { respond(bytes: Uint8Array): void })[] = [];
  const get = (_: string, options?: GetOptions) =>
    new Promise<Uint8Array>((respond) => calls.push({ ...options, respond }));
  return { calls, reads: new HedgedReads({ get }) };
}

it('repeats a read when its bytes stop arriving, and cancels the slower request', async () => {
  const { calls, reads } = setUp();
  const read = reads.get('a', undefined);
  for (let i = 0; i < 10; i++) {
    await jest.advanceTimersByTimeAsync(100);
    calls[0]!.onProgress!({ ...unknownObject });
  }
  expect(calls).toHaveLength(1);
  await jest.advanceTimersByTimeAsync(200);
  calls[1]!.respond(Uint8Array.of(7));
  expect((await read).bytes).toEqual(Uint8Array.of(7));
  expect(calls.map(({ signal }) => signal!.aborted)).toEqual([true, false]);
});

it('adds few requests if the whole store is slow', async () => {
  const { calls, reads } = setUp();
  const all = Promise.all(Array.from({ length: 200 }, () => reads.get('a', undefined)));
  await jest.advanceTimersByTimeAsync(300);
  expect(calls).toHaveLength(128 + 16);
  for (const _ of [1, 2]) {
    for (const { respond } of calls) respond(Uint8Array.of(7));
    await jest.advanceTimersByTimeAsync(1);
  }
  expect(await all).toHaveLength(200);
});
