import { reasonOf } from './probe.ts';

/** Returns why the service isn't ready, or undefined if it is. An exception also means that it isn't ready. */
export type ReadinessCheck = () => string | undefined | Promise<string | undefined>;

export interface ReadinessReport {
  readonly ready: boolean;
  /** For each check, `ok` or the reason why it failed. */
  readonly checks: Record<string, string>;
}

/** A list of named checks. The service is ready if all of them pass. */
export interface Readiness {
  /** Adds a check. Returns a function that removes it. */
  add(name: string, check: ReadinessCheck): () => void;
  /** @param excluded checks that aren't run: their names, or the names of their services, such as `querier` for `querier.store` */
  report(excluded?: readonly string[]): Promise<ReadinessReport>;
}

/** @param timeoutMs a check that takes longer counts as failed */
export function createReadiness({ timeoutMs = 2000 } = {}): Readiness {
  const checks = new Map<string, ReadinessCheck>();
  return {
    add(name, check) {
      checks.set(name, check);
      return () => {
        if (checks.get(name) === check) checks.delete(name);
      };
    },
    async report(excluded = []) {
      const included = [...checks].filter(
        ([name]) => !excluded.includes(name) && !excluded.includes(name.split('.', 1)[0]!),
      );
      const entries = await Promise.all(
        included.map(async ([name, check]) => [name, await outcome(check, timeoutMs)] as const),
      );
      return { ready: entries.every(([, text]) => text === 'ok'), checks: Object.fromEntries(entries) };
    },
  };
}

const outcome = async (check: ReadinessCheck, timeoutMs: number): Promise<string> =>
  (await reasonOf(check, timeoutMs, `no response within ${timeoutMs} ms`)) ?? 'ok';
