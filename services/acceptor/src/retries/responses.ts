// Records which of this acceptor's responses may be lost: services/acceptor/docs/retries.md.
//
// Writes are numbered within periods of about a second. A period is reported before its first write, and until after its
// last response. So if the process ends, its last report has the periods of all writes that a sender may repeat.
import { randomBytes } from 'node:crypto';
import type { EndedPeriods, LostResponse, ResponseReport, WriteKeys } from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';

/** An attempt of a write, from its arrival until its response. */
export interface Attempt {
  readonly keys: WriteKeys;
  /** Call this when the response is sent. */
  end(): void;
  /** Lets one equal request take the keys. Further calls do nothing. */
  markLost(): void;
}

interface Period {
  readonly id: string;
  /** How many writes of each name have begun. */
  readonly counts: Map<string, number>;
  /** The retries among its attempts, whose ids are those of other periods. */
  readonly retried: Set<LostResponse>;
  /** The attempts without a response. */
  readonly waiting: Set<Attempt>;
  /** Whether an attempt has begun or ended since the last `advance`. */
  isActive: boolean;
}

export interface ResponsesOptions {
  /** The last report before a restart. */
  readonly saved: ResponseReport | undefined;
  /** For how long a retry is recognized. */
  readonly repeatMsMax: number;
  /** The cluster's time, or 0 until it is known. */
  readonly now: () => number;
}

/** How long after the end of a process its writes may be retried. Senders try again at least twice a minute. */
export const endedMsMax = 120_000;
/** Beyond these numbers, the oldest lost responses are forgotten, or not reported. Their retries are stored again. */
const [lostMax, reportedMax] = [20_000, 1000];

const randomId = (): string => randomBytes(6).toString('base64url');
const newPeriod = (): Period => ({
  id: randomId(),
  counts: new Map(),
  retried: new Set(),
  waiting: new Set(),
  isActive: false,
});

/** The id of the n-th equal write of a period. */
export const idInPeriod = (period: string, n: number): string => `${period}.${n}`;

/** The responses of one acceptor. */
export class Responses {
  readonly changes = new WakeUp();
  readonly #options: ResponsesOptions;
  /** The oldest is first. */
  readonly #lost = new Set<LostResponse>();
  readonly #lostByName = new Map<string, LostResponse[]>();
  #ended: readonly EndedPeriods[];
  #past: Period[] = [];
  #current = newPeriod();
  #next = newPeriod();
  #isFinished = false;
  #report: ResponseReport | undefined;

  constructor(options: ResponsesOptions) {
    this.#options = options;
    const { periods = [], ended = [], lost = [], retried = [] } = options.saved ?? {};
    this.#ended = periods.length > 0 ? [...ended, { periods, untilMs: 0 }] : ended;
    for (const response of [...lost, ...retried]) this.#addLost(response);
  }

  /** The periods of this acceptor's earlier processes. */
  get ended(): readonly EndedPeriods[] {
    return this.#ended;
  }

  /** The period that `advance` begins. */
  get nextPeriod(): string {
    return this.#next.id;
  }

  /** The same object until something changes. */
  get report(): ResponseReport {
    if (this.#report) return this.#report;
    const all = [...this.#past, this.#current, this.#next];
    const periods = this.#isFinished ? all.filter(({ waiting }) => waiting.size > 0) : all;
    this.#report = {
      version: randomId(),
      periods: periods.map(({ id }) => id),
      retried: periods.flatMap(({ retried }) => [...retried]).slice(-reportedMax),
      lost: [...this.#lost].slice(-reportedMax),
      slow: this.#past.flatMap(({ waiting }) => Array.from(waiting, ({ keys }) => keys.name)).slice(-reportedMax),
      ended: this.#ended,
    };
    return this.#report;
  }

  /** Removes the oldest write of this name whose response may be lost, and returns its keys. */
  takeLost(name: string): WriteKeys | undefined {
    const response = this.#lostByName.get(name)?.[0];
    if (response) this.#removeLost(response);
    return response?.keys;
  }

  /** Begins the first attempt of a write. */
  begin(name: string, aliases: readonly string[]): Attempt {
    const { id, counts } = this.#current;
    const n = (counts.get(name) ?? 0) + 1;
    counts.set(name, n);
    return this.#attemptOf({ name, id: idInPeriod(id, n), aliases });
  }

  /** Begins a further attempt of a write. */
  resume(keys: WriteKeys): Attempt {
    const retry = this.#asLost(keys);
    this.#current.retried.add(retry);
    this.#changed();
    return this.#attemptOf(keys, retry);
  }

  /** Begins the next period. Call this about once a second, if everyone who needs the report knows that period. */
  advance(): void {
    const past = this.#past.filter(({ waiting, isActive }) => waiting.size > 0 || isActive);
    const isUsed = this.#current.isActive;
    if (isUsed || past.length < this.#past.length) this.#changed();
    this.#past = past;
    if (isUsed) {
      this.#current.counts.clear();
      past.push(this.#current);
      [this.#current, this.#next] = [this.#next, newPeriod()];
    }
    for (const period of past) period.isActive = false;
  }

  /** Forgets the writes whose retries would be too late. */
  expire(): void {
    const { now, repeatMsMax } = this.#options;
    const nowMs = now();
    if (nowMs === 0) return;
    for (const response of this.#lost) {
      if (response.untilMs > nowMs) continue;
      this.#removeLost(response);
      if (response.untilMs === 0) this.#addLost(this.#asLost(response.keys));
    }
    if (this.#ended.every(({ untilMs }) => untilMs > nowMs)) return;
    const untilMs = Math.round(nowMs + Math.min(repeatMsMax, endedMsMax));
    this.#ended = this.#ended
      .map((ended) => (ended.untilMs === 0 ? { ...ended, untilMs } : ended))
      .filter((ended) => ended.untilMs > nowMs);
    this.#changed();
  }

  /** Call this when no more writes arrive. The responses that were sent by then count as received. */
  finish(): void {
    this.#isFinished = true;
    this.#changed();
  }

  #attemptOf(keys: WriteKeys, retry?: LostResponse): Attempt {
    const period = this.#current;
    period.isActive = true;
    let isLost = false;
    const attempt: Attempt = {
      keys,
      end: () => {
        period.waiting.delete(attempt);
        period.isActive = true;
        if (this.#isFinished || period !== this.#current) this.#changed();
      },
      markLost: () => {
        if (isLost) return;
        isLost = true;
        if (retry) period.retried.delete(retry);
        this.#addLost(this.#asLost(keys));
      },
    };
    period.waiting.add(attempt);
    return attempt;
  }

  #asLost(keys: WriteKeys): LostResponse {
    const nowMs = this.#options.now();
    return { keys, untilMs: nowMs === 0 ? 0 : Math.round(nowMs + this.#options.repeatMsMax) };
  }

  #addLost(response: LostResponse): void {
    const { name } = response.keys;
    if (!this.#lostByName.get(name)?.push(response)) this.#lostByName.set(name, [response]);
    this.#lost.add(response);
    if (this.#lost.size > lostMax) this.#removeLost(this.#lost.values().next().value!);
    this.#changed();
  }

  #removeLost(response: LostResponse): void {
    const equal = this.#lostByName.get(response.keys.name)!;
    equal.splice(equal.indexOf(response), 1);
    if (equal.length === 0) this.#lostByName.delete(response.keys.name);
    this.#lost.delete(response);
    this.#changed();
  }

  #changed(): void {
    this.#report = undefined;
    this.changes.wake();
  }
}
