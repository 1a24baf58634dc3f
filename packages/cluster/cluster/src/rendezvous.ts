import { createHash } from 'node:crypto';

/**
 * Rendezvous hashing: returns the candidate that the key belongs to. Everyone who knows the same candidates gets the
 * same result, whatever their order. A new candidate takes over only the keys that it wins; a removed one gives up only
 * its own.
 */
export function rendezvous<T>(key: string, candidates: readonly T[], idOf: (candidate: T) => string): T | undefined {
  let best: T | undefined;
  let bestScore: Buffer | undefined;
  for (const candidate of candidates) {
    const score = createHash('sha256').update(idOf(candidate)).update('\0').update(key).digest();
    if (!bestScore || score.compare(bestScore) > 0) [best, bestScore] = [candidate, score];
  }
  return best;
}
