import { setTimeout as sleep } from 'node:timers/promises';
import { pollPauseMs } from '../../packages/platform/runtime/src/testing/until.ts';

export { until } from '../../packages/platform/runtime/src/testing/until.ts';
export { patientQueries } from '../../services/signaldb/src/testing/patient-flags.ts';

/** Repeats a request until it succeeds. After a while, it fails with the last error. */
export async function firstAnswer<T>(ask: () => Promise<T>, timeoutMs = 60_000): Promise<T> {
  const firstMs = performance.now();
  for (;;) {
    const lastMs = performance.now();
    try {
      return await ask();
    } catch (error) {
      if (lastMs > firstMs + timeoutMs) throw error;
    }
    await sleep(pollPauseMs(firstMs, lastMs));
  }
}

/** A test's occasional writes may look like a steady sender, whose silence would hold the rules for minutes. */
export const occasionalSenders = '--rules-sender-backoff-ms-max=5000';
