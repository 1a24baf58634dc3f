import type { SentRequest } from './ledger.ts';

/**
 * Knows the cases in which a retry may be stored twice, according to docs/run/durability.md. Each writer recognizes
 * repeated writes of two acceptors by notes in its data folder.
 */
export interface Repeats {
  /** The notes of a writer are being lost. */
  noteLoss(): void;
  mayBeStoredTwice(request: SentRequest): boolean;
}

/** @param writers the number of writers; if there are several, queries see a repeated write twice until both have committed it */
export function createRepeats(writers: number): Repeats {
  const losses: number[] = [];
  return {
    noteLoss() {
      losses.push(Date.now());
    },
    mayBeStoredTwice: ({ attempts, sentAt, answeredAt }) =>
      attempts > 1 && (writers > 1 || losses.some((at) => at >= sentAt && (answeredAt === 0 || at <= answeredAt))),
  };
}

/** For tests and clusters without such cases. */
export const noRepeats: Repeats = { noteLoss: () => undefined, mayBeStoredTwice: () => false };
