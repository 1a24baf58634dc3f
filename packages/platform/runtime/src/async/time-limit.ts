import { onSettled } from './on-settled.ts';

/** Resolves with the result, or with `fallback` if the result takes longer than `ms` milliseconds. */
export async function orAfter<T, const F = undefined>(
  result: T | Promise<T>,
  ms: number,
  fallback?: F,
): Promise<T | F> {
  const work = Promise.resolve(result);
  const { promise: isInTime, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), Math.max(0, ms));
  const stopListening = onSettled(work, () => resolve(true));
  try {
    return (await isInTime) ? await work : (fallback as F);
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}

const late = Symbol('late');

/** Rejects with a TimeoutError that names `what` if the action takes longer than `ms` milliseconds. */
export async function within<T>(ms: number, what: string, action: () => Promise<T>): Promise<T> {
  const result = await orAfter(action(), ms, late);
  if (result === late) throw new DOMException(`${what} did not end within ${ms} ms`, 'TimeoutError');
  return result;
}
