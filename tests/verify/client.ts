import { setTimeout as sleep } from 'node:timers/promises';
import type { OtlpReceiver } from '../model/send.ts';

/** The addresses of a SignalDB and the credentials for it. */
export interface Target extends OtlpReceiver {
  readonly host: string;
  /** The port of the Tempo API. */
  readonly tempo: number;
}

/** A wrong answer. */
export class Difference extends Error {
  readonly question: string;

  constructor(question: string, difference: string) {
    super(difference);
    this.question = question;
  }
}

/** How long the database may be unavailable or busy. */
const patienceMs = 60_000;
const pauseMs = 200;
const timeoutMs = 30_000;

/** Repeats a request while the database is unavailable. */
export async function persist<T>(attempt: () => Promise<T>, onFailure: (reason: string) => void): Promise<T> {
  const deadline = performance.now() + patienceMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (error instanceof Difference) throw error;
      const { message, cause } = error as Error;
      const reason = cause instanceof Error ? `${message}: ${cause.message}` : message;
      if (performance.now() > deadline) throw new Error(`no response for ${patienceMs / 1000} s: ${reason}`);
      onFailure(reason);
      await sleep(pauseMs);
    }
  }
}

/**
 * Sends a request to the Tempo API. Rejects if the database is unavailable or busy.
 * @throws Difference if it refuses the request
 */
export async function askTempo(
  { host, tempo, headers }: Target,
  path: string,
  accept = 'application/json',
): Promise<Uint8Array> {
  const response = await fetch(`http://${host}:${tempo}${path}`, {
    headers: { ...headers, accept },
    signal: AbortSignal.timeout(timeoutMs),
  });
  const bytes = new Uint8Array(await response.arrayBuffer());
  if (response.status === 200) return bytes;
  const problem = `status ${response.status}: ${Buffer.from(bytes).toString().slice(0, 500)}`;
  if (response.status < 500 && response.status !== 429) throw new Difference(path, problem);
  throw new Error(problem);
}
