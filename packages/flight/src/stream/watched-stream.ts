/** Observes a stream while it is read. */
export interface StreamWatcher<T> {
  readonly item?: ((item: T) => void) | undefined;
  /** Called once: the stream ended (`completed`), failed with the error, or its reader left it (`left`). */
  over(how: 'completed' | 'left' | { readonly error: unknown }): void;
}

/** Passes on a stream and reports to the watcher. */
export function watched<T>(source: AsyncIterable<T>, watcher: StreamWatcher<T>): AsyncIterable<T> {
  return { [Symbol.asyncIterator]: () => watchedIterator(source[Symbol.asyncIterator](), watcher) };
}

function watchedIterator<T>(inner: AsyncIterator<T>, watcher: StreamWatcher<T>): AsyncIterator<T> {
  let isOver = false;
  const end: StreamWatcher<T>['over'] = (how) => {
    if (isOver) return;
    isOver = true;
    watcher.over(how);
  };
  const onStep = (step: IteratorResult<T>): IteratorResult<T> => {
    if (step.done) end('completed');
    else watcher.item?.(step.value);
    return step;
  };
  const onError = (error: unknown): never => {
    end({ error });
    throw error;
  };
  return {
    next: () => inner.next().then(onStep, onError),
    async return() {
      end('left');
      await inner.return?.();
      return { done: true, value: undefined };
    },
  };
}
