// What encoding and decoding a batch took, for callers that report metrics. The transports encode and decode, so these
// callers have only the batch.
import type { RecordBatch } from 'apache-arrow';

/** What encoding a batch took, and the size of the result. */
export interface EncodingCost {
  readonly durationMs: number;
  readonly bytes: number;
}

export const decodingTimes = new WeakMap<RecordBatch, number>();
export const encodingListeners = new WeakMap<RecordBatch, (cost: EncodingCost) => void>();

/** How long decoding the batch took, in milliseconds. Undefined if it didn't arrive encoded. */
export function decodingMsOf(batch: RecordBatch): number | undefined {
  return decodingTimes.get(batch);
}

/** Calls the listener whenever the batch is encoded for a stream. It replaces an earlier listener. */
export function whenEncoded(batch: RecordBatch, listener: (cost: EncodingCost) => void): void {
  encodingListeners.set(batch, listener);
}
