/** A signal that aborts with a message when the user presses Ctrl-C, until the result is disposed of. */
export function onInterruption(message: string): { readonly signal: AbortSignal } & Disposable {
  const stop = new AbortController();
  const interrupt = () => stop.abort(new Error(message));
  process.once('SIGINT', interrupt);
  return { signal: stop.signal, [Symbol.dispose]: () => void process.off('SIGINT', interrupt) };
}
