// What is usual for a sender, and when its next delivery is due. Times are Unix milliseconds.

/** The rows of one sender that have arrived within a second. */
export interface Arrival {
  readonly sender: number;
  readonly name?: string | undefined;
  readonly atMs: number;
  readonly rows: number;
  /** The time of the newest row. */
  readonly newestMs: number;
}

export interface Sender {
  readonly id: number;
  name?: string | undefined;
  /** The times of the newest rows of its first delivery, and of all deliveries. */
  readonly firstMs: number;
  newestMs: number;
  /** How old its newest row usually gets before more arrive: its interval, its batching and its clock's offset. */
  lagMs: number;
  /** It has sent `rows` for `spanMs`. Both decay, so their ratio is its recent rate. */
  rows: number;
  spanMs: number;
  /** Its deliveries of the last minute, summed in a few parts. The newest part is last. */
  recent?: [spanMs: number, rows: number][];
  isSteady?: boolean;
  /** Whether it was late and then silent in a stall, and hasn't been on time since. */
  isAwaitedAgain?: boolean | undefined;
}

/** A sender with longer pauses isn't steady. SDKs export their metrics every minute. */
export const lagMsMax = 90_000;
const decayMs = 120_000;
const recentMs = 60_000;
const recentPartMs = recentMs / 4;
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
/** Evaluations have missed the rows of a delivery that is later than this. */
export const lateMsMin = 10_000;

export const isOverdue = (sender: Sender, nowMs: number): boolean => deadlineOf(sender) + jitterMs < nowMs;

/** Rows for each millisecond. */
export const rateOf = ({ rows, spanMs }: Sender): number => (spanMs > 0 ? rows / spanMs : 0);

const sumOf = (parts: readonly (readonly number[])[], field: 0 | 1): number =>
  parts.reduce((sum, part) => sum + part[field]!, 0);

/** The last minute's rate as a share of the usual one, at most 1. It falls when some of the pods behind one name end. */
export function recentShareOf(sender: Sender): number {
  const { recent = [] } = sender;
  const [spanMs, rows] = [sumOf(recent, 0), sumOf(recent, 1)];
  const usualRows = rateOf(sender) * spanMs;
  return spanMs >= recentMs && rows < usualRows ? rows / usualRows : 1;
}

function addToRecent(sender: Sender, advanceMs: number, rows: number): void {
  sender.recent ??= [[0, 0]];
  const { recent } = sender;
  if (advanceMs > 0 && recent.at(-1)![0] >= recentPartMs) recent.push([0, 0]);
  recent.at(-1)![0] += advanceMs;
  recent.at(-1)![1] += rows;
  while (sumOf(recent, 0) - recent[0]![0] >= recentMs) recent.shift();
}

/** Whether a sender was silent for long, and now delivers old rows or as many as it had to hold back. */
export function hasBacklog(sender: Sender, { atMs, rows, newestMs }: Arrival): boolean {
  const silentMs = atMs - sender.newestMs;
  return (
    silentMs > sender.lagMs + lateMsMin && (atMs - newestMs > silentMs / 2 || rows > 0.75 * rateOf(sender) * silentMs)
  );
}

/** Updates a sender's usual lag and rate. It becomes steady after sending for `lagsMin` times its lag. */
export function learn(sender: Sender, { name, atMs, rows, newestMs }: Arrival, lagsMin: number): void {
  const advanceMs = Math.max(0, newestMs - sender.newestMs);
  const decay = Math.exp(-advanceMs / decayMs);
  const lagMs = Math.min(atMs - sender.newestMs, sender.isSteady ? lagGrowthMax * sender.lagMs + 100 : Infinity);
  sender.lagMs = Math.round(Math.max(lagMs, sender.lagMs * decay));
  sender.newestMs += advanceMs;
  sender.name = name;
  sender.isAwaitedAgain = undefined;
  sender.spanMs = Math.round(sender.spanMs * decay + advanceMs);
  if (sender.spanMs > 0) sender.rows = sender.rows * decay + rows;
  addToRecent(sender, advanceMs, rows);
  sender.isSteady ||= sender.newestMs - sender.firstMs >= Math.max(historyMsMin, lagsMin * sender.lagMs);
}

/** The time after which all senders are overdue. Infinity if none is steady. */
export function lastDeadline(senders: readonly Sender[]): number {
  const lagsMs = senders.filter(({ isSteady }) => isSteady).map(({ lagMs }) => lagMs);
  if (lagsMs.length === 0) return Infinity;
  // A new sender may replace a steady one, and its own lag isn't known yet.
  return Math.max(...senders.map((one) => one.newestMs + (one.isSteady ? one.lagMs : Math.max(one.lagMs, ...lagsMs))));
}

/** The time after which most of the steady senders' rows are overdue. Infinity if none is steady. */
export function medianDeadline(senders: readonly Sender[]): number {
  const steady = senders.filter(({ isSteady }) => isSteady).sort((a, b) => deadlineOf(a) - deadlineOf(b));
  let rate = steady.reduce((sum, sender) => sum + rateOf(sender), 0) / 2;
  for (const sender of steady) {
    rate -= rateOf(sender);
    if (rate < 0) return deadlineOf(sender);
  }
  return Infinity;
}
