import type { FlightMessage } from '../flight-message.ts';

/** What a waiting message counts for, in addition to its content. */
export const overheadBytes = 64;

export function messageBytes({ batch, appMetadata }: FlightMessage): number {
  return overheadBytes + (batch?.data.byteLength ?? 0) + (appMetadata?.length ?? 0);
}
