import { setTimeout as sleep } from 'node:timers/promises';

/** Repeats a request until the answer is the expected one. After a while, it fails with the last answer. */
export async function until<T>(ask: () => Promise<T>, wanted: (answer: T) => boolean, timeoutMs = 60_000): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const answer = await ask();
    if (wanted(answer)) return answer;
    if (performance.now() > deadline)
      throw new Error(
        `Not within ${timeoutMs} ms; last: ${JSON.stringify(answer, (_key, v) => (typeof v === 'bigint' ? String(v) : v))}`,
      );
    await sleep(50);
  }
}

/** Repeats a request until it succeeds. After a while, it fails with the last error. */
export async function firstAnswer<T>(ask: () => Promise<T>, timeoutMs = 60_000): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await sleep(50);
  }
}
