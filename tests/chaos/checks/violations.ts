import type { Ledger, SentRequest } from './ledger.ts';
import { noRepeats, type Repeats } from './repeats.ts';

/** A broken guarantee in words: the expected and the actual data. */
export type Violation = string;

/**
 * Compares the stored data with what was sent. Every acknowledged request has to be stored as a whole and once, however
 * often it was sent. A request that was given up may be stored, but only as a whole and once. There must be no other
 * data.
 */
export function findViolations(
  ledger: Ledger,
  stored: ReadonlyMap<string, number>,
  repeats: Repeats = noRepeats,
): Violation[] {
  const violations: Violation[] = [];
  for (const request of ledger.requests) {
    const counts = request.ids.map((id) => stored.get(id) ?? 0);
    const missing = counts.filter((count) => count === 0).length;
    const doubled = counts.filter((count) => count > 1).length;
    const what = describe(request);
    if (doubled > 0 && !repeats.mayBeStoredTwice(request))
      violations.push(`${doubled} of ${counts.length} rows are stored more than once: ${what}`);
    const mayBeMissing = request.state !== 'acknowledged' && (missing === counts.length || request.isDivided);
    if (missing === 0 || mayBeMissing) continue;
    violations.push(`${missing} of ${counts.length} rows are missing: ${what}`);
  }
  const strangers = [...stored.keys()].filter((id) => !ledger.requestOf(id));
  if (strangers.length > 0)
    violations.push(`${strangers.length} rows are stored that nobody sent, such as ${strangers[0]}`);
  return violations;
}

/** Describes a request, so that a developer can find it in the logs. */
export function describe({ number, state, sentAt, answeredAt, attempts, ids }: SentRequest): string {
  const answered = answeredAt ? `${state} at ${clock(answeredAt)}` : state;
  return `request ${number} (first id ${ids[0]}), sent at ${clock(sentAt)}, ${answered} after ${attempts} attempts`;
}

/** A time of day in UTC, as in the logs of the processes. */
export const clock = (time = Date.now()) => new Date(time).toISOString().slice(11, 23);
