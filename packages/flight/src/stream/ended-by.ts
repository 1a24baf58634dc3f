import { watched } from './watched-stream.ts';

/** The result of `work`, or the signal's reason if it aborts before. */
export function failedBy<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason);
    if (signal.aborted) stop();
    else signal.addEventListener('abort', stop, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}

/**
 * Passes on a stream that fails with the signal's reason as soon as it aborts, even if the source ignores the signal.
 * The source is then left. `onOver` is called once, when the stream has ended, failed or been left.
 */
export function endedBy<T>(signal: AbortSignal, source: AsyncIterable<T>, onOver: () => void): AsyncIterable<T> {
  return watched({ [Symbol.asyncIterator]: () => abortable(signal, source[Symbol.asyncIterator]()) }, { over: onOver });
}

function abortable<T>(signal: AbortSignal, inner: AsyncIterator<T>): AsyncIterator<T> {
  const done = { done: true, value: undefined } as const;
  let isOver = false;
  return {
    async next() {
      if (isOver) return done;
      try {
        signal.throwIfAborted();
        const step = await failedBy(signal, inner.next());
        if (step.done) isOver = true;
        return step;
      } catch (error) {
        isOver = true;
        if (signal.aborted) inner.return?.().catch(() => {});
        throw error;
      }
    },
    async return() {
      isOver = true;
      await inner.return?.();
      return done;
    },
  };
}
