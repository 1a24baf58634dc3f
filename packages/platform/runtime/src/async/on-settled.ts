const listenersOf = new WeakMap<Promise<unknown>, Set<() => void>>();

/**
 * Calls `listener` when a promise settles, unless the returned function was called. A callback of `then` or
 * `Promise.race` can't be removed, so a loop that waits for a rare event with a time limit would keep one for each turn.
 */
export function onSettled(promise: Promise<unknown>, listener: () => void): () => void {
  const listeners = listenersOf.get(promise) ?? watch(promise);
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function watch(promise: Promise<unknown>): Set<() => void> {
  const listeners = new Set<() => void>();
  listenersOf.set(promise, listeners);
  function notify(): void {
    listenersOf.delete(promise);
    for (const listener of listeners) listener();
  }
  promise.then(notify, notify);
  return listeners;
}
