// Schedules the requests of all groups to one receiver: round robin over queues, in which every second turn is for a
// critical alert. A request that meets the receiver's rate limit pauses all queues, and uses no turn.
import type { Clock } from '../clock.ts';
import { RateLimitError } from '../receivers.ts';

/** Messages of one rule that wait for a receiver. */
export interface Queue {
  readonly isCritical: boolean;
  readonly isRetry: boolean;
  readonly messages: readonly unknown[];
  /** Takes the next message and starts its request, which must end with `Gate.finish`. */
  sendNext(): void;
  /** The gate counts the queue's running requests here, and notes its last turn. */
  requests: number;
  turn: number;
}

/** How a request has ended. `rejectedAtMs` is when the receiver first rejected this very message. */
export type Outcome = 'accepted' | 'skipped' | { readonly error: Error; readonly rejectedAtMs?: number | undefined };

/** One queue gets only half of the requests, and so do all retries together. Those that hang leave room for others. */
const requestsMax = 8;
const shareMax = requestsMax / 2;
const pauseMsMin = 1000;
const backoffMsMax = 30_000;
/** After this time, failures count as lasting. A failure or a rate limit that doesn't recur within it is forgotten. */
const settleMs = 60_000;

export class Gate {
  readonly #clock: Clock;
  readonly #queues = new Set<Queue>();
  #requests = 0;
  #retries = 0;
  #turn = 0;
  #isCriticalTurn = true;
  #failuresInRow = 0;
  #acceptedAtMs = -Infinity;
  #limitedUntilMs = -Infinity;
  #pause = { sinceMs: -Infinity, untilMs: -Infinity };
  #failure: { readonly sinceMs: number; readonly untilMs: number; readonly reason: string } | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the receiver has accepted none of its messages for a minute. */
  get isFailing(): boolean {
    const nowMs = this.#clock.now();
    const { sinceMs = nowMs, untilMs = nowMs } = this.#failure ?? {};
    return Math.min(nowMs, untilMs) - sinceMs >= settleMs && nowMs - untilMs < settleMs;
  }

  /** The failure that holds back all messages now, if any. */
  get reasonForPause(): string | undefined {
    return this.#pauseLeftMs() > 0 ? this.#failure?.reason : undefined;
  }

  /** Call it when queues have gained or lost messages. */
  update(queues: Iterable<Queue>): void {
    for (const queue of queues) this.#queues.add(queue);
    for (const queue of this.#queues) if (queue.messages.length === 0) this.#queues.delete(queue);
    this.#cancelTimer?.();
    for (let queue = this.#next(); queue; queue = this.#next()) {
      const leftMs = this.#pauseLeftMs();
      if (leftMs > 0) {
        this.#cancelTimer = this.#clock.after(leftMs, () => this.update([]));
        return;
      }
      if (this.#failuresInRow >= requestsMax) this.#pauseFor(pauseMsMin);
      this.#count(queue, 1);
      queue.sendNext();
    }
  }

  finish(queue: Queue, outcome: Outcome): void {
    this.#count(queue, -1);
    const isLimited = typeof outcome === 'object' && outcome.error instanceof RateLimitError;
    if (!isLimited) {
      queue.turn = ++this.#turn;
      this.#isCriticalTurn = !queue.isCritical;
    }
    if (outcome === 'accepted') {
      this.#acceptedAtMs = this.#clock.now();
      this.#failuresInRow = 0;
      this.#failure = undefined;
    } else if (outcome !== 'skipped') this.#noteFailure(outcome);
    this.update([queue]);
  }

  #noteFailure({ error, rejectedAtMs = Infinity }: Exclude<Outcome, string>): void {
    const nowMs = this.#clock.now();
    const sinceMs = this.#failure && nowMs - this.#failure.untilMs < settleMs ? this.#failure.sinceMs : nowMs;
    this.#failuresInRow++;
    if (error instanceof RateLimitError) {
      // A pause as long as all before it doubles the time, however many requests have failed at once.
      this.#pauseFor(Math.max(pauseMsMin, error.retryAfterMs ?? Math.min(nowMs - sinceMs, backoffMsMax)));
      this.#limitedUntilMs = this.#pause.untilMs + settleMs;
    }
    // If the receiver has accepted another message meanwhile, the fault is in this one.
    if (rejectedAtMs > this.#acceptedAtMs)
      this.#failure = { sinceMs, untilMs: nowMs + this.#pauseLeftMs(), reason: error.message };
  }

  #next(): Queue | undefined {
    // Concurrent requests would race for what a rate limit permits.
    if (this.#requests >= (this.#clock.now() < this.#limitedUntilMs ? 1 : requestsMax)) return undefined;
    const rankOf = ({ isCritical }: Queue): number => Number(isCritical !== this.#isCriticalTurn);
    const compare = (a: Queue, b: Queue): number => a.requests - b.requests || rankOf(a) - rankOf(b) || a.turn - b.turn;
    let next: Queue | undefined;
    for (const queue of this.#queues) {
      const isReady = queue.messages.length > 0 && (queue.isRetry ? this.#retries : queue.requests) < shareMax;
      if (isReady && (!next || compare(queue, next) < 0)) next = queue;
    }
    return next;
  }

  #count(queue: Queue, change: number): void {
    queue.requests += change;
    this.#requests += change;
    if (queue.isRetry) this.#retries += change;
  }

  #pauseFor(ms: number): void {
    const nowMs = this.#clock.now();
    this.#pause = { sinceMs: nowMs, untilMs: nowMs + Math.max(ms, this.#pauseLeftMs()) };
  }

  /** A clock that was set back ends the pause. */
  #pauseLeftMs(): number {
    const nowMs = this.#clock.now();
    return nowMs < this.#pause.sinceMs ? 0 : Math.max(0, this.#pause.untilMs - nowMs);
  }
}
