import { setImmediate } from 'node:timers/promises';
import type { BoundedQueue } from './bounded-queue.ts';

/** How the items of a stream are passed on. */
export interface ItemKind<T> {
  /** Converts an item to the items to pass on: usually one, sometimes several or none. */
  readonly expand: (item: T) => readonly T[];
  readonly bytesOf: (item: T) => number;
}

/**
 * If the source and the reader are always ready, timers and sockets would never run. So the loop yields after this
 * time.
 */
const sliceMs = 5;
const itemsBetweenLooks = 64;

/**
 * Moves the items of an iterable into a queue, after conversion with `expand`. Resolves when the source has ended or
 * the reader has left. Rejects with the source's error. If the reader leaves, the source's `return` is called.
 */
export async function pump<T>(
  source: AsyncIterable<T>,
  { expand, bytesOf }: ItemKind<T>,
  queue: BoundedQueue<T>,
  signal: AbortSignal,
): Promise<void> {
  const iterator = source[Symbol.asyncIterator]();
  const stop = (): void => {
    iterator.return?.().catch(() => {});
  };
  signal.addEventListener('abort', stop, { once: true });
  let sliceEndMs = performance.now() + sliceMs;
  try {
    for (let items = 1; ; items++) {
      if (items % itemsBetweenLooks === 0 && performance.now() > sliceEndMs) {
        await setImmediate();
        sliceEndMs = performance.now() + sliceMs;
      }
      const { done, value } = await iterator.next();
      if (done) return;
      for (const item of expand(value)) {
        const room = queue.push(item, bytesOf(item));
        if (room === true) continue;
        if (room === false || !(await room)) {
          stop();
          return;
        }
      }
    }
  } finally {
    signal.removeEventListener('abort', stop);
  }
}
