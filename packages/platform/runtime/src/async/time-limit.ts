/** Resolves with the result, or with `fallback` if the result takes longer than `ms` milliseconds. */
export async function orAfter<T, const F = undefined>(
  result: T | Promise<T>,
  ms: number,
  fallback?: F,
): Promise<T | F> {
  const late = Promise.withResolvers<F>();
  const timer = setTimeout(() => late.resolve(fallback as F), Math.max(0, ms));
  try {
    return await Promise.race([result, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}

const late = Symbol('late');

/** Rejects with a TimeoutError that names `what` if the action takes longer than `ms` milliseconds. */
export async function within<T>(ms: number, what: string, action: () => Promise<T>): Promise<T> {
  const result = await orAfter(action(), ms, late);
  if (result === late) throw new DOMException(`${what} did not end within ${ms} ms`, 'TimeoutError');
  return result;
}
