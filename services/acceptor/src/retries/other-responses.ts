// Follows the other acceptors' reports on their responses, because a retry may come to any acceptor.
import type { FlightClients, Membership } from '@signaldb/cluster';
import {
  callAction,
  claimRetry,
  type EndedPeriods,
  type ResponseReport,
  responsesKey,
  type SavedResponses,
  type ServiceEntry,
  type WriteKeys,
  watchResponses,
} from '@signaldb/protocol';
import { pause } from '@signaldb/runtime/async';
import { endedMsMax } from './responses.ts';

export interface OtherResponsesOptions {
  readonly membership: Pick<Membership, 'state' | 'serviceId'>;
  readonly clients: Pick<FlightClients, 'get'>;
  /** The cluster's time, or 0 until it is known. */
  readonly now: () => number;
  /** When this process last woke up after it had stood still, by `performance.now`. */
  readonly wokeMs: () => number;
}

interface Other {
  readonly report: ResponseReport;
  /** The writes whose retries this acceptor may still get, by name. */
  readonly lost: Map<string, WriteKeys[]>;
  /** The names of writes whose clients may give up, and come here, before a further report does. */
  readonly slow: ReadonlySet<string>;
  /** Set while the acceptor doesn't respond: when its report is forgotten, or 0 until the time is known. */
  readonly untilMs?: number;
}

/** A stopped acceptor is noticed before its clients give up, which a Collector does after five seconds. */
const timeoutMs = 3500;
const [reconnectMs, lateMs] = [250, 200];

function otherOf(report: ResponseReport, untilMs?: number): Other {
  const responses = untilMs === undefined ? report.lost : [...report.lost, ...report.retried];
  const all = responses.map(({ keys }) => keys);
  const slow = new Set(report.slow);
  return { report, lost: Map.groupBy(all, ({ name }) => name), slow, ...(untilMs !== undefined && { untilMs }) };
}

/** What this acceptor knows of the responses of the others. */
export class OtherResponses {
  /** Rises when `saved` changes. */
  revision = 0;
  readonly #options: OtherResponsesOptions;
  readonly #others: Map<string, Other>;
  readonly #watched = new Set<string>();
  readonly #stop = new AbortController();

  constructor(options: OtherResponsesOptions, saved: SavedResponses['others']) {
    this.#options = options;
    this.#others = new Map(saved.map(({ serviceId, report, untilMs }) => [serviceId, otherOf(report, untilMs)]));
  }

  /** The other acceptors that report their responses. */
  get services(): ServiceEntry[] {
    const { state, serviceId } = this.#options.membership;
    return state.services.filter((entry) => responsesKey in entry.metadata && entry.serviceId !== serviceId);
  }

  get saved(): SavedResponses['others'] {
    return Array.from(this.#others, ([serviceId, { report, untilMs = 0 }]) => ({ serviceId, report, untilMs }));
  }

  /** The periods of processes that have ended, or that don't respond. */
  get ended(): EndedPeriods[] {
    const ended: EndedPeriods[] = [];
    for (const { report, untilMs } of this.#others.values()) {
      ended.push(...report.ended);
      if (untilMs !== undefined) ended.push({ periods: report.periods, untilMs });
    }
    return ended;
  }

  /** Takes over a write of this name whose response may be lost. It calls only acceptors that have reported one. */
  async takeLost(name: string): Promise<WriteKeys | undefined> {
    for (const [serviceId, { lost, slow, untilMs }] of this.#others) {
      const reported = lost.get(name)?.shift();
      if (!reported && !slow.has(name)) continue;
      const entry = untilMs === undefined && this.#find(serviceId);
      if (!entry && reported) return reported;
      if (!entry) continue;
      const client = this.#options.clients.get(entry.location);
      const [keys] = await callAction(client, claimRetry, { name }, { timeoutMs }).catch(() => [reported]);
      if (keys) return keys;
    }
    return undefined;
  }

  /** Begins to watch new acceptors, and forgets those that have long been gone. */
  update(): void {
    for (const { serviceId } of this.services) if (!this.#watched.has(serviceId)) void this.#watch(serviceId);
    const nowMs = this.#options.now();
    for (const [serviceId, other] of this.#others) {
      if (nowMs === 0 || other.untilMs === undefined || other.untilMs > nowMs) continue;
      if (other.untilMs === 0) this.#others.set(serviceId, { ...other, untilMs: Math.round(nowMs + endedMsMax) });
      else this.#others.delete(serviceId);
      this.revision++;
    }
  }

  close(): void {
    this.#stop.abort();
  }

  #find(serviceId: string): ServiceEntry | undefined {
    return this.services.find((entry) => entry.serviceId === serviceId);
  }

  async #watch(serviceId: string): Promise<void> {
    const { membership, clients, wokeMs } = this.#options;
    const { signal } = this.#stop;
    this.#watched.add(serviceId);
    let known = '';
    let isExcused = false;
    for (let entry = this.#find(serviceId); entry && !signal.aborted; entry = this.#find(serviceId)) {
      const beganMs = performance.now();
      try {
        const request = { serviceId: membership.serviceId, known };
        const [report] = await callAction(clients.get(entry.location), watchResponses, request, { signal, timeoutMs });
        isExcused = false;
        if (!report) continue;
        known = report.version;
        this.#others.set(serviceId, otherOf(report));
        this.revision++;
      } catch {
        known = '';
        // If this process has stood still, a time-out says nothing about the other one. It asks once more.
        const hasStoodStill = wokeMs() > beganMs || performance.now() - beganMs > timeoutMs + lateMs;
        isExcused = !isExcused && hasStoodStill;
        if (isExcused) continue;
        this.#markSilent(serviceId);
        await pause(reconnectMs, signal).catch(() => {});
      }
    }
    this.#markSilent(serviceId);
    this.#watched.delete(serviceId);
  }

  #markSilent(serviceId: string): void {
    const other = this.#others.get(serviceId);
    if (other && other.untilMs === undefined) this.#others.set(serviceId, otherOf(other.report, 0));
  }
}
