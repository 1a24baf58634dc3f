import { setTimeout as sleep } from 'node:timers/promises';

export { until } from '../../packages/platform/runtime/src/testing/until.ts';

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

/** On an overloaded machine, a writer may stall for longer than queries wait by default. */
export const patientQueries = '--querier-log-move-wait-ms-max=30000';

/** A test's occasional writes may look like a steady sender, whose silence would hold the rules for minutes. */
export const occasionalSenders = '--rules-sender-backoff-ms-max=5000';
