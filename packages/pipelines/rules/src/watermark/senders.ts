// What is usual for a sender, and the vote that says up to when most senders have delivered. Times are Unix milliseconds.

/** The rows of one sender that have arrived within a second. */
export interface Arrival {
  readonly sender: number;
  readonly atMs: number;
  readonly rows: number;
  /** The time of the newest row. */
  readonly newestMs: number;
}

export interface Sender {
  readonly id: number;
  /** The times of the newest rows of its first delivery, and of all deliveries. */
  readonly firstMs: number;
  newestMs: number;
  /** How old its newest row usually gets before more arrive: its interval, its batching and its clock's offset. */
  lagMs: number;
  /** It has sent `rows` for `spanMs`. Both decay, so their ratio is its recent rate. */
  rows: number;
  spanMs: number;
  isSteady?: boolean;
  /** Whether it was late and then silent in a stall, and hasn't been on time since. */
  isAwaitedAgain?: boolean | undefined;
}

/** A sender with longer pauses isn't steady. SDKs export their metrics every minute. */
export const lagMsMax = 90_000;
const decayMs = 120_000;
const historyMsMin = 5000;
/** One late delivery raises a steady sender's lag by at most this factor. */
const lagGrowthMax = 1.1;

export const newSender = ({ sender, newestMs }: Arrival): Sender => ({
  id: sender,
  firstMs: newestMs,
  newestMs,
  lagMs: 0,
  rows: 0,
  spanMs: 0,
});

/** Evaluations up to this time find the sender's data as fresh as usual. */
export const deadlineOf = ({ newestMs, lagMs }: Sender): number => newestMs + lagMs;

/** A delivery may be this late without counting as overdue. */
export const jitterMs = 2000;

export const isOverdue = (sender: Sender, nowMs: number): boolean => deadlineOf(sender) + jitterMs < nowMs;

/** Rows for each millisecond. */
export const rateOf = ({ rows, spanMs }: Sender): number => (spanMs > 0 ? rows / spanMs : 0);

/** Whether a sender was silent for long, and now delivers old rows or as many as it had to hold back. */
export function hasBacklog(sender: Sender, { atMs, rows, newestMs }: Arrival): boolean {
  const silentMs = atMs - sender.newestMs;
  return (
    silentMs > sender.lagMs + 10_000 && (atMs - newestMs > silentMs / 2 || rows > 0.75 * rateOf(sender) * silentMs)
  );
}

/** Updates a sender's usual lag and rate. It becomes steady after sending for `lagsMin` times its lag. */
export function learn(sender: Sender, { atMs, rows, newestMs }: Arrival, lagsMin: number): void {
  const advanceMs = Math.max(0, newestMs - sender.newestMs);
  const decay = Math.exp(-advanceMs / decayMs);
  const lagMs = Math.min(atMs - sender.newestMs, sender.isSteady ? lagGrowthMax * sender.lagMs + 100 : Infinity);
  sender.lagMs = Math.round(Math.max(lagMs, sender.lagMs * decay));
  sender.newestMs += advanceMs;
  sender.isAwaitedAgain = undefined;
  sender.spanMs = Math.round(sender.spanMs * decay + advanceMs);
  if (sender.spanMs > 0) sender.rows = sender.rows * decay + rows;
  sender.isSteady ||= sender.newestMs - sender.firstMs >= Math.max(historyMsMin, lagsMin * sender.lagMs);
}

/**
 * The first time at which most steady senders are overdue, or Infinity. They have to be the majority both by number and
 * by rows, so that neither one large sender nor a few small ones hold the rules. New senders count against them,
 * because a pod that is replaced gets another address. Until `cutOffMs`, they are known to be alive, so only rows count.
 */
export function majorityDeadline(senders: readonly Sender[], cutOffMs = 0): number {
  const steady = senders.filter(({ isSteady }) => isSteady).sort((a, b) => deadlineOf(a) - deadlineOf(b));
  const steadyRate = steady.reduce((sum, sender) => sum + rateOf(sender), 0);
  let overdueRate = 0;
  for (const [i, sender] of steady.entries()) {
    overdueRate += rateOf(sender);
    if (overdueRate <= steadyRate / 2) continue;
    if (deadlineOf(sender) <= cutOffMs) return deadlineOf(sender);
    const overdue = i + 1;
    const live = senders.filter(({ newestMs }) => newestMs > deadlineOf(sender));
    const liveRate = live.reduce((sum, one) => sum + (rateOf(one) || steadyRate / steady.length), 0);
    // In a tie, the rows have to be clear: one of a pair of Prometheus servers is no majority.
    const isMajority =
      overdue > live.length ? overdueRate > liveRate : overdue === live.length && overdueRate > 3 * liveRate;
    if (isMajority) return deadlineOf(sender);
  }
  return Infinity;
}
