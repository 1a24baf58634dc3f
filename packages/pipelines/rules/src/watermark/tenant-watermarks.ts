// The watermarks of a tenant's signals, from the reports of all acceptors. It has no clock and no I/O.
import type { Arrival } from './senders.ts';
import { observeEveryMs, type SignalState, SignalWatermark, type Watermark } from './signal-watermark.ts';
import { phaseOf } from './stall.ts';

/** What one acceptor has received since its last report. Times are Unix milliseconds. */
export interface ArrivalReport {
  readonly startedMs: number;
  /** It has discarded the arrivals before this time. */
  readonly keptSinceMs: number;
  readonly arrivals: readonly (Arrival & { readonly signal: string })[];
  /** When it last rejected a request of each signal to shed load. */
  readonly shed?: readonly { readonly signal: string; readonly atMs: number }[];
}

/** The part of a checkpoint from which the next runner continues. */
export interface StoredWatermarks {
  readonly atMs: number;
  readonly signals: Readonly<Record<string, SignalState>>;
}

/** Gives rules the watermark of each signal. */
export interface Watermarks {
  of(signal: string): Watermark;
  /** Whether no acceptor has responded to the last request. */
  readonly isUnreachable: boolean;
}

export const signalNames = ['metrics', 'logs', 'traces'] as const;
/** A report also serves the evaluations of the next second. */
const validMs = 1000;
/** Without a report or an arrival for this long, the acceptors were down or stood still. */
const outageMsMin = 12_000;
/** After a longer outage, the former senders are not awaited. */
const resumeMsMax = 3_600_000;

export class TenantWatermarks implements Watermarks {
  isUnreachable = false;
  readonly #waitMsMax: number;
  readonly #signals = new Map<string, SignalWatermark>();
  readonly #current = new Map<string, Watermark>();
  #atMs: number;
  /** The first reports repeat the arrivals up to this time. Undefined afterwards. */
  #storedMs: number | undefined;

  /** Without stored `signals`, `atMs` is the last time at which SignalDB is known to have run. */
  constructor(waitMsMax: number, { atMs, signals }: StoredWatermarks) {
    this.#waitMsMax = waitMsMax;
    this.#atMs = atMs;
    this.#storedMs = Object.keys(signals).length > 0 ? atMs : 0;
    this.#reset(structuredClone(signals));
  }

  of(signal: string): Watermark {
    if (!this.#current.has(signal)) this.#current.set(signal, this.#signals.get(signal)!.at(this.#atMs + validMs));
    return this.#current.get(signal)!;
  }

  /** Undefined if there is nothing that the next runner has to know. */
  get stored(): StoredWatermarks | undefined {
    const states = Array.from(this.#signals, ([name, { state }]) => [name, state] as const);
    const matters = ({ senders, stall, holes }: SignalState): boolean =>
      stall !== undefined ||
      senders.some(({ isSteady }) => isSteady) ||
      holes.some(({ untilMs }) => untilMs > this.#atMs - 60_000);
    return states.some(([, state]) => matters(state))
      ? { atMs: this.#atMs, signals: Object.fromEntries(states) }
      : undefined;
  }

  /** Takes the reports of the acceptors that have responded to a request at `nowMs`. */
  observe(reports: readonly ArrivalReport[], nowMs: number, { hasRouter = true } = {}): void {
    this.isUnreachable = reports.length === 0;
    if (this.isUnreachable) return;
    const sinceMs = this.#atMs;
    const hasMissedArrivals = reports.some(({ startedMs, keptSinceMs }) => keptSinceMs > Math.max(sinceMs, startedMs));
    const arrivals = reports
      .flatMap((report) => report.arrivals)
      .filter(({ atMs }) => atMs > (this.#storedMs ?? 0))
      .sort((a, b) => a.atMs - b.atMs);
    const resumedMs = Math.min(nowMs, arrivals.find(({ atMs }) => atMs > sinceMs + observeEveryMs)?.atMs ?? nowMs);
    const hasRestarted = reports.every(({ startedMs }) => startedMs > sinceMs);
    const hasStoodStill =
      this.#storedMs === undefined && resumedMs - sinceMs > outageMsMin && nowMs - resumedMs < observeEveryMs;
    const wasClockSetBack = nowMs < sinceMs - observeEveryMs;
    if (hasMissedArrivals && !hasStoodStill) for (const { state } of this.#signals.values()) state.senders = [];
    if (wasClockSetBack || nowMs - sinceMs > resumeMsMax) this.#reset({});
    for (const { signal, atMs } of reports.flatMap(({ shed = [] }) => shed)) {
      const state = this.#signals.get(signal)?.state;
      if (state) state.shedMs = Math.max(state.shedMs ?? 0, atMs);
    }
    const before = hasStoodStill && !hasRestarted ? arrivals.filter(({ atMs }) => atMs < resumedMs) : [];
    this.#add(before);
    if (hasRestarted || hasStoodStill)
      for (const signal of this.#signals.values()) signal.noteOutage({ sinceMs, untilMs: resumedMs });
    this.#add(arrivals.slice(before.length));
    for (const [name, signal] of this.#signals) {
      if (!hasRouter) signal.state.cutOffMs = nowMs;
      if (name !== 'metrics') this.#compareWithMetrics(signal, nowMs);
      signal.advance(nowMs);
    }
    this.#atMs = nowMs;
    this.#storedMs = undefined;
    this.#current.clear();
  }

  /** Metrics don't pause, so they show whether a silent signal is cut off. */
  #compareWithMetrics(signal: SignalWatermark, nowMs: number): void {
    const { stall, senders } = this.#signals.get('metrics')!.state;
    signal.isReachable = !stall && senders.some(({ isSteady }) => isSteady);
    const areSilent = [stall, signal.state.stall].every((one) => one && phaseOf(one) === 'silent');
    if (areSilent && nowMs - stall!.sinceMs > observeEveryMs) signal.state.cutOffMs = nowMs;
  }

  /** Replays arrivals second by second, so that the result doesn't depend on how often acceptors are asked. */
  #add(arrivals: ArrivalReport['arrivals']): void {
    for (const some of Map.groupBy(arrivals, ({ atMs }) => Math.floor(atMs / 1000)).values()) {
      for (const signal of this.#signals.values()) signal.advance(some[0]!.atMs);
      for (const arrival of some) this.#signals.get(arrival.signal)?.add(arrival);
    }
  }

  #reset(states: StoredWatermarks['signals']): void {
    for (const name of signalNames) this.#signals.set(name, new SignalWatermark(name, this.#waitMsMax, states[name]));
  }
}
