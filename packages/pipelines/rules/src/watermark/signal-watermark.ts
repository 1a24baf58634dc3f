// The watermark of one tenant's signal. It has no clock and no I/O. See docs/design/rules.md.
//
//            most steady senders are overdue            most have returned
//   current ─────────────────────────────────▶ stalled ────────────────────▶ settling
//      ▲────────────── the wait has reached its bound ─┘                        │
//      └────────────── all backlogs have arrived, or 20 s have passed ──────────┘
import {
  type Arrival,
  deadlineOf,
  lagMsMax,
  learn,
  majorityDeadline,
  newSender,
  rateOf,
  type Sender,
} from './senders.ts';

/** A range of Unix times in milliseconds. */
export interface Interval {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** What a rule needs to know about a signal. */
export interface Watermark {
  /** Evaluations up to this time have their data. */
  readonly timeMs: number;
  /** Earlier times whose data has not all arrived. */
  readonly holes: readonly Interval[];
  /** While it stands still: the time of the silent senders' newest row, and when acceptors last came back. */
  readonly stall?: { readonly silentSinceMs: number; readonly resumedMs: number } | undefined;
  /** While only a minority of the senders delivers: the time that it has reached. */
  readonly minorityMs?: number | undefined;
}

/** What a steady sender has delivered during a stall, for the time after `fromMs`. */
interface Backlog {
  readonly fromMs: number;
  rows: number;
  /** Whether it has delivered after being overdue. */
  hasReturned?: boolean;
}

interface Stall {
  readonly sinceMs: number;
  /** By the id of the sender. */
  readonly backlogs: Record<number, Backlog>;
  /** When the first rows arrived again, and when those of the majority did. */
  firstArrivalMs?: number | undefined;
  returnedMs?: number | undefined;
}

/** It is stored as JSON: docs/formats/rules.md. */
export interface SignalState {
  senders: Sender[];
  holes: Interval[];
  /** When SignalDB last took writes again after an outage of its own. */
  resumedMs: number;
  stall?: Stall | undefined;
}

/** Metrics arrive at fixed intervals and rates. Logs and spans vary, so their silence proves less. */
const traits = {
  metrics: { steadyAfterLags: 2.2, waitPerHistory: 10, lossBelowShare: 0.75, unknownWaitMsMax: 20_000 },
  events: { steadyAfterLags: 5, waitPerHistory: 3, lossBelowShare: 0.3, unknownWaitMsMax: 100_000 },
};

/** A delivery may be this late without beginning a stall. */
const jitterMs = 2000;
/** After the majority has returned, rules wait this long for the rest. */
const settleMsMax = 20_000;
/** A backlog with this share of the usual rows is complete. */
const completeShare = 0.95;
/** Further senders share the records of these. */
const sendersMax = 64;
const forgetAfterMs = 30_000;
const holesKeptMs = 20 * 60_000;
/** The state is read and stored this often, so the last arrivals before a restart are unknown. */
export const observeEveryMs = 5000;

export class SignalWatermark {
  readonly state: SignalState;
  readonly #traits: typeof traits.metrics;
  readonly #waitMsMax: number;

  constructor(signal: string, waitMsMax: number, state: SignalState = { senders: [], holes: [], resumedMs: 0 }) {
    this.state = state;
    this.#traits = signal === 'metrics' ? traits.metrics : traits.events;
    this.#waitMsMax = waitMsMax;
  }

  /** The watermark, if the arrivals up to `knownMs` are known. */
  at(knownMs: number): Watermark {
    const { senders, holes, stall, resumedMs } = this.state;
    if (!stall) return { timeMs: Math.min(knownMs, majorityDeadline(senders)), holes };
    const { sinceMs, firstArrivalMs = Infinity, returnedMs } = stall;
    const silent = senders.filter((sender) => sender.isSteady && sender.newestMs <= sinceMs);
    const silentSinceMs = silent.length > 0 ? Math.max(...silent.map(({ newestMs }) => newestMs)) : sinceMs;
    const hasMinority = returnedMs === undefined && knownMs - firstArrivalMs > observeEveryMs;
    const minorityMs = hasMinority ? Math.max(...senders.map(deadlineOf)) : undefined;
    return { timeMs: sinceMs, holes, stall: { silentSinceMs, resumedMs }, minorityMs };
  }

  add(arrival: Arrival): void {
    const { senders, stall } = this.state;
    const shared = senders.length >= sendersMax ? senders[arrival.sender % sendersMax] : undefined;
    const sender = senders.find(({ id }) => id === arrival.sender) ?? shared;
    const backlog = sender && stall?.backlogs[sender.id];
    if (stall) stall.firstArrivalMs ??= arrival.atMs;
    if (!sender) senders.push(newSender(arrival));
    else if (!backlog) learn(sender, arrival, this.#traits.steadyAfterLags);
    else {
      backlog.hasReturned ||= arrival.atMs > deadlineOf(sender) + jitterMs;
      backlog.rows += arrival.rows;
      sender.newestMs = Math.max(sender.newestMs, arrival.newestMs);
    }
  }

  /** SignalDB has taken no writes in this time, so even senders that aren't steady may have a backlog. */
  noteOutage({ sinceMs, untilMs }: Interval): void {
    const { state } = this;
    const stall = state.stall ?? this.#beginStall(Math.min(sinceMs, majorityDeadline(state.senders)));
    state.resumedMs = untilMs;
    stall.firstArrivalMs = undefined;
    const awaited = this.#awaited(stall);
    // Rows may have arrived unseen just before the outage. In a crash loop, that may be a whole backlog.
    for (const sender of awaited) {
      const backlog = stall.backlogs[sender.id]!;
      const assumedRows = this.#traits.lossBelowShare * rateOf(sender) * (sinceMs - backlog.fromMs - sender.lagMs);
      backlog.rows = Math.max(backlog.rows, assumedRows) + rateOf(sender) * observeEveryMs;
    }
    if (awaited.length === 0) stall.returnedMs = undefined;
  }

  /** Moves on to a time up to which all arrivals were added. */
  advance(nowMs: number): void {
    const { state } = this;
    if (state.stall && !this.#endsStall(state.stall, nowMs)) return;
    state.stall = undefined;
    state.holes = state.holes.filter(({ untilMs }) => nowMs - untilMs < holesKeptMs);
    const deadlineMs = majorityDeadline(state.senders);
    const isGone = (sender: Sender): boolean =>
      sender.lagMs > lagMsMax || nowMs - deadlineOf(sender) > (sender.isSteady ? forgetAfterMs : lagMsMax);
    if (deadlineMs + jitterMs < nowMs) this.#beginStall(deadlineMs);
    else this.#forget(state.senders.filter(isGone));
  }

  #beginStall(sinceMs: number): Stall {
    const steady = this.state.senders.filter(({ isSteady }) => isSteady);
    const backlogs = Object.fromEntries(steady.map(({ id, newestMs }) => [id, { fromMs: newestMs, rows: 0 }]));
    this.state.stall = { sinceMs, backlogs };
    return this.state.stall;
  }

  #awaited({ backlogs }: Stall): Sender[] {
    return this.state.senders.filter(({ id }) => backlogs[id]);
  }

  #forget(gone: readonly Sender[]): void {
    this.state.senders = this.state.senders.filter((sender) => !gone.includes(sender));
  }

  #endsStall(stall: Stall, nowMs: number): boolean {
    const { resumedMs, holes } = this.state;
    const { sinceMs, backlogs } = stall;
    const awaited = this.#awaited(stall);
    const isOutage = resumedMs >= sinceMs;
    const overdue = awaited.filter((sender) => deadlineOf(sender) + jitterMs < nowMs);
    if (this.#hasMajorityReturned(stall, nowMs)) stall.returnedMs ??= nowMs;
    if (stall.returnedMs === undefined) {
      if (nowMs - Math.max(sinceMs, resumedMs) < this.#boundMs(stall)) return false;
      if (isOutage) holes.push({ sinceMs, untilMs: nowMs });
      this.#forget(overdue);
      return true;
    }
    // Nobody was cut off: the silent senders were replaced, or are a minority after all.
    if (!isOutage && !awaited.some(({ id }) => backlogs[id]!.hasReturned)) return true;
    return this.#hasSettled(stall, overdue, nowMs);
  }

  #hasMajorityReturned(stall: Stall, nowMs: number): boolean {
    const before = this.#awaited(stall).map((sender) => ({ ...sender, newestMs: stall.backlogs[sender.id]!.fromMs }));
    if (before.length === 0) return stall.firstArrivalMs !== undefined;
    return majorityDeadline(this.state.senders) > Math.min(nowMs, Math.max(stall.sinceMs, majorityDeadline(before)));
  }

  /** A short burst of rows is no reason for a long wait, nor is a signal without steady senders. */
  #boundMs(stall: Stall): number {
    const { waitPerHistory, unknownWaitMsMax } = this.#traits;
    const unknownMs = Math.min(backoffAfter(this.state.resumedMs - stall.sinceMs), unknownWaitMsMax);
    const byHistoryMs = this.#awaited(stall).map(({ firstMs }) => waitPerHistory * (stall.sinceMs - firstMs));
    return Math.min(this.#waitMsMax, Math.max(unknownMs, ...byHistoryMs));
  }

  /** Rows are counted, because fresh ones can overtake a backlog, and several senders can share an address. */
  #hasSettled(stall: Stall, overdue: readonly Sender[], nowMs: number): boolean {
    const { sinceMs, backlogs, returnedMs = nowMs } = stall;
    const awaited = this.#awaited(stall);
    const lacks = (sender: Sender, share: number, toleranceMs = 0): boolean => {
      const { rows, fromMs } = backlogs[sender.id]!;
      return rows < share * rateOf(sender) * (sender.newestMs - fromMs - toleranceMs);
    };
    if (awaited.length > 0 && overdue.length === 0 && !awaited.some((one) => lacks(one, completeShare))) return true;
    const settleMs = Math.min(backoffAfter(returnedMs - sinceMs), settleMsMax, this.#waitMsMax);
    if (nowMs - returnedMs < settleMs) return false;
    const isOutage = this.state.resumedMs >= sinceMs;
    const lossy = awaited.filter((one) => lacks(one, this.#traits.lossBelowShare, one.lagMs));
    const missing = overdue.filter(({ id }) => !backlogs[id]!.hasReturned);
    // If the only sender has paused while SignalDB worked, that is a real absence.
    if (lossy.length + missing.length > 0 && (isOutage || awaited.length > 1))
      this.state.holes.push({ sinceMs, untilMs: nowMs + settleMs });
    else if (awaited.length === 0) this.state.holes.push({ sinceMs, untilMs: nowMs });
    this.#forget([...lossy, ...missing]);
    // A sender that stays behind may have another lag for good, as after a step of its clock.
    if (!isOutage) for (const sender of overdue) sender.lagMs += jitterMs;
    return true;
  }
}

/** With exponential backoff and jitter, a sender tries again within this time after an outage. */
const backoffAfter = (outageMs: number): number => 1.5 * outageMs + 5000;
