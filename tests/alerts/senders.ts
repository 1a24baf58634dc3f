// When the simulated senders deliver, as the acceptor's real list of arrivals reports it.
import { Arrivals } from '../../services/acceptor/src/arrivals.ts';
import {
  cutsOffSenders,
  endMs,
  isDuring,
  minute,
  type Scenario,
  type Span,
  second,
  startMs,
  stopsIngestion,
} from './scenario.ts';

export const batchMs = 30 * second;

/** The times in which a sender with a doubling backoff delivers nothing. */
export function silencesOf({ faults }: Scenario): Span[] {
  const outages = faults.filter(cutsOffSenders);
  // Rules wait for five minutes, and can't know when an ingress is back.
  const backoffMsMax = outages.every(stopsIngestion) ? 4 * minute : 30 * second;
  const silences: Span[] = [];
  for (const { fromMs } of outages) {
    if (silences.some((silence) => isDuring(silence, fromMs))) continue;
    let toMs = Math.ceil(fromMs / second) * second;
    for (let backoffMs = second; outages.some((outage) => isDuring(outage, toMs)); backoffMs *= 2)
      toMs += Math.min(backoffMs, backoffMsMax);
    silences.push({ fromMs, toMs });
  }
  return silences;
}

interface Sender {
  readonly signal: string;
  readonly everyMs: number;
  readonly rows: number;
  sentMs: number;
  /** It tries every second, so it is back before the others. */
  readonly isEager?: boolean;
  readonly drops?: boolean;
  readonly diesAtMs?: number | undefined;
}

/** The workers that come and end. None does so near an outage, after which rules would rightly wait for it. */
function workersOf({ change: { kind, fromMs } }: Scenario, silences: readonly Span[], firstMs: number): Sender[] {
  const everyMs = 5 * second;
  const calm = (timeMs: number): number => {
    const near = silences.find((one) => one.fromMs - minute < timeMs && timeMs < one.toMs + minute);
    return near ? calm(near.toMs + minute) : timeMs - (timeMs % everyMs);
  };
  const workers = (length: number, sinceMs: number, untilMs: number): Sender[] =>
    Array.from({ length }, () => ({
      signal: 'metrics',
      everyMs,
      rows: 500,
      sentMs: calm(sinceMs),
      diesAtMs: calm(untilMs),
    }));
  if (kind === 'end') return workers(5, firstMs, fromMs);
  if (kind === 'scale-down') return [...workers(6, firstMs, fromMs), ...workers(1, firstMs, endMs)];
  if (kind !== 'come-and-go') return [];
  return [0, 5, 10].flatMap((at) => workers(5, fromMs + (at - 2) * minute, fromMs + at * minute));
}

export class SimulatedAcceptor {
  readonly #scenario: Scenario;
  readonly #silences: readonly Span[];
  readonly #senders: readonly Sender[];
  #nowMs = startMs - 3 * minute;
  #nextMs = this.#nowMs + second;
  #arrivals: Arrivals | undefined = new Arrivals(() => this.#nowMs);

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#silences = silencesOf(scenario);
    const metrics = { signal: 'metrics', everyMs: second, rows: 10, sentMs: this.#nowMs };
    this.#senders = [
      { ...metrics, rows: 50 },
      { ...metrics, drops: scenario.dropsHeartbeats },
      { ...metrics, diesAtMs: scenario.bystanderDiesAtMs },
      ...(scenario.hasEagerSender ? [{ ...metrics, isEager: true }] : []),
      { ...metrics, signal: 'logs', everyMs: batchMs },
      ...workersOf(scenario, this.#silences, this.#nowMs),
    ];
  }

  /** Call it only while acceptors run. */
  read(cursor: string | undefined, nowMs: number) {
    for (; this.#nextMs <= nowMs; this.#nextMs += second) this.#deliver(this.#nextMs);
    this.#nowMs = nowMs;
    return this.#running().read('default', cursor);
  }

  #running(): Arrivals {
    this.#arrivals ??= new Arrivals(() => this.#nowMs);
    return this.#arrivals;
  }

  #deliver(nowMs: number): void {
    this.#nowMs = nowMs;
    const faults = this.#scenario.faults.filter((fault) => isDuring(fault, nowMs));
    this.#arrivals = faults.some(stopsIngestion) ? undefined : this.#running();
    if (faults.some(cutsOffSenders)) return;
    const isBackingOff = this.#silences.some((silence) => isDuring(silence, nowMs));
    const { kind, fromMs } = this.#scenario.change;
    const hasGateway =
      kind === 'gateway' && nowMs >= Math.max(fromMs, ...this.#silences.map(({ toMs }) => toMs + minute));
    for (const [i, sender] of this.#senders.entries()) {
      const { signal, everyMs, sentMs, diesAtMs = Infinity } = sender;
      const newestMs = nowMs - (nowMs % everyMs);
      if (newestMs <= sentMs || nowMs >= diesAtMs || (isBackingOff && !sender.isEager)) continue;
      const rows = sender.rows * (sender.drops ? 1 : (newestMs - sentMs) / everyMs);
      this.#running().add({
        tenant: 'default',
        signal,
        origin: hasGateway ? 'gateway' : `10.0.0.${i}`,
        rows,
        newestMs,
      });
      sender.sentMs = newestMs;
    }
  }
}
