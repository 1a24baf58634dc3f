// A time in which a watermark stands still, and the backlogs that decide when it moves on. Times are Unix milliseconds.
import { type Arrival, deadlineOf, isOverdue, rateOf, type Sender } from './senders.ts';

/** What a steady sender has delivered during a stall, for the time after `fromMs`. */
export interface Backlog {
  readonly fromMs: number;
  rows: number;
  /** Whether it has delivered after being overdue. */
  hasReturned?: boolean;
  /** When it last delivered. */
  arrivedMs?: number;
}

export interface Stall {
  readonly sinceMs: number;
  /** The backlog of each sender, keyed by the sender's id. */
  readonly backlogs: Record<number, Backlog>;
  /** When the first request arrived again, and when the senders of most rows had returned. */
  firstArrivalMs?: number | undefined;
  returnedMs?: number | undefined;
  /** When rows last arrived out of order. */
  unorderedMs?: number;
  /** Until when rules have ignored the stall. */
  ignoredMs?: number;
}

/** See the diagram in signal-watermark.ts. */
export function phaseOf({ firstArrivalMs, returnedMs }: Stall): 'silent' | 'returning' | 'settling' {
  if (returnedMs !== undefined) return 'settling';
  return firstArrivalMs === undefined ? 'silent' : 'returning';
}

/** Rules wait this long for the last senders. */
export const settleMsMax = 15_000;
/** A Collector retries each of its oldest batches separately, within 45 s. Each one prolongs the wait. */
const unorderedPauseMsMax = 15_000;
const unorderedSettleMsMax = 50_000;

/** With exponential backoff and jitter, a sender tries again within this time after an outage. */
export const backoffAfter = (outageMs: number): number => 1.5 * outageMs + 5000;

export function newStall(sinceMs: number, senders: readonly Sender[]): Stall {
  const steady = senders.filter(({ isSteady }) => isSteady);
  return {
    sinceMs,
    backlogs: Object.fromEntries(steady.map(({ id, newestMs }) => [id, { fromMs: newestMs, rows: 0 }])),
  };
}

/** Whether an arrival's rows were overtaken by much newer ones. */
export const isUnordered = (sender: Sender, { newestMs }: Arrival): boolean =>
  deadlineOf({ ...sender, newestMs }) + 5000 < sender.newestMs;

/** Counts the rows of a sender that the stall awaits. */
export function addToBacklog(stall: Stall, sender: Sender, arrival: Arrival): void {
  const backlog = stall.backlogs[sender.id]!;
  backlog.hasReturned ||= isOverdue(sender, arrival.atMs);
  backlog.rows += arrival.rows;
  backlog.arrivedMs = arrival.atMs;
  if (isUnordered(sender, arrival)) stall.unorderedMs = arrival.atMs;
  sender.newestMs = Math.max(sender.newestMs, arrival.newestMs);
}

/**
 * Whether a sender has delivered less than a share of its usual rows. Rows are counted, because fresh ones can overtake
 * a backlog, and several senders can share an address.
 */
export function lacksRows({ backlogs }: Stall, sender: Sender, share: number, toleranceMs = 0): boolean {
  const { rows, fromMs } = backlogs[sender.id]!;
  return rows < share * rateOf(sender) * (sender.newestMs - fromMs - toleranceMs);
}

/** How long rules wait for missing rows in the phase `settling`. */
export function settleMsOf({ sinceMs, unorderedMs = 0 }: Stall, returnedMs: number): number {
  const wantedMs = Math.max(
    settleMsMax,
    Math.min(unorderedMs + unorderedPauseMsMax - returnedMs, unorderedSettleMsMax),
  );
  return Math.min(backoffAfter(returnedMs - sinceMs), wantedMs);
}

/** Whether a sender has returned, but is still overdue and doesn't catch up. */
export function staysBehind({ backlogs, returnedMs = 0 }: Stall, sender: Sender, nowMs: number): boolean {
  const { fromMs, hasReturned = false } = backlogs[sender.id]!;
  return hasReturned && isOverdue(sender, nowMs) && sender.newestMs - fromMs <= nowMs - returnedMs + sender.lagMs;
}

/**
 * Keeps a sender that stays behind, because an outage often begins with late deliveries. If it still delivers, its lag
 * is raised. If it is silent, it is awaited once more. Returns false the second time, when its interval has changed.
 */
export function keepLateSender({ backlogs }: Stall, sender: Sender, nowMs: number): boolean {
  const { arrivedMs = 0 } = backlogs[sender.id]!;
  const isSilent = isOverdue({ ...sender, newestMs: arrivedMs }, nowMs);
  if (!isSilent) sender.lagMs += arrivedMs - sender.newestMs;
  else if (sender.isAwaitedAgain) return false;
  else sender.isAwaitedAgain = true;
  return true;
}
