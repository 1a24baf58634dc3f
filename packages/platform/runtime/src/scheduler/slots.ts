import { addAbortListener } from 'node:events';
import { FairQueue, type Queued } from './fair-queue.ts';
import { type Host, threadHost } from './host.ts';
import { Ledger } from './ledger.ts';

/** A heavy query's request for a slot. */
export interface SlotRequest {
  /** The sources that take turns, the tenant first. */
  readonly sources: readonly string[];
  /** Within a source, its panels take turns. */
  readonly panel?: string;
  readonly signal: AbortSignal;
  readonly waitMsMax: number;
  /** For how long the query has been waiting for something else than a thread. */
  blockedMs(): number;
}

interface Claim extends Queued, SlotRequest {
  readonly key: string;
  settle(slot: Disposable | undefined): void;
}

/** At most this many times the number of slots work at once. */
const excessFactor = 4;
/** A query that is blocked for longer, such as by a dead object store, doesn't count. */
const blockedMsMax = 2000;
/** After such a wait, a line's newest query goes first. An old one would run out of time, and waste its slot. */
const inOrderMsMax = 5000;
const lineMax = 256;
const checkMs = 250;

/** Lets a few heavy queries run at once, so that they finish. A source or a panel that has no slot gets a further one. */
export class Slots {
  readonly #count: number;
  readonly #host: Host;
  readonly #ledger = new Ledger();
  readonly #queue = new FairQueue<Claim>();
  readonly #running = new Set<Claim>();
  #check: Disposable | undefined;

  constructor(count: number, host: Host = threadHost) {
    this.#count = count;
    this.#host = host;
  }

  /** Whether any query waits for a slot. */
  get hasWaiting(): boolean {
    return !this.#queue.isEmpty;
  }

  /** Resolves to a slot. Undefined if the wait or the line is too long, or if the signal has aborted. */
  async take(request: SlotRequest): Promise<Disposable | undefined> {
    const flow = this.#ledger.flow(['', ...request.sources, request.panel ?? '']);
    if (request.signal.aborted || this.#queue.lineOf(flow).length >= lineMax) return undefined;
    const { promise, resolve: settle } = Promise.withResolvers<Disposable | undefined>();
    const claim = { ...request, key: request.sources.join('\n'), flow, sinceMs: this.#host.now(), settle };
    const giveUp = (): unknown => this.#queue.delete(claim) && settle(undefined);
    using _timer = this.#host.after(request.waitMsMax, giveUp);
    using _listener = addAbortListener(request.signal, giveUp);
    this.#queue.add(claim);
    this.#admit();
    return await promise;
  }

  readonly #admit = (): void => {
    this.#check?.[Symbol.dispose]();
    while (this.#running.size < lineMax) {
      const working = [...this.#running].filter((claim) => claim.blockedMs() <= blockedMsMax);
      const first = this.#queue.first(({ key, panel }) => {
        const own = working.filter((other) => other.key === key);
        if (working.length < this.#count || own.length === 0) return true;
        return working.length < (excessFactor - 1) * this.#count && own.every((other) => other.panel !== panel);
      });
      if (!first || working.length >= excessFactor * this.#count) break;
      this.#start(this.#host.now() - first.sinceMs > inOrderMsMax ? this.#queue.lineOf(first.flow).at(-1)! : first);
    }
    this.#check = this.#queue.isEmpty ? undefined : this.#host.after(checkMs, this.#admit);
  };

  #start(claim: Claim): void {
    const beganMs = this.#host.now();
    this.#queue.delete(claim);
    this.#running.add(claim);
    claim.settle({
      [Symbol.dispose]: () => {
        if (!this.#running.delete(claim)) return;
        this.#ledger.charge(claim.flow, this.#host.now() - beganMs, this.#host.now());
        this.#admit();
      },
    });
  }
}
