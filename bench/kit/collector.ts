// A sender that names itself and retries as the chart's Collectors do.
import { Agent } from 'node:http';
import { writeHeaders } from '../fleet/remote-write.ts';
import { deliver, gzipHeaders, isAccepted, isTransient, type Reply, retryAfterMs } from './sender.ts';

export const signals = ['spans', 'lines', 'samples'] as const;
export type Signal = (typeof signals)[number];

export interface Batch {
  readonly signal: Signal;
  /** Batches of one signal with the same lane are sent one after another. */
  readonly lane: number;
  readonly rows: number;
  readonly body: Uint8Array;
}

/** What became of a batch. */
export interface Write extends Pick<Batch, 'signal' | 'rows'> {
  /** The Unix time of the first attempt, and the duration of all attempts. */
  readonly atMs: number;
  readonly ms: number;
  readonly failures: number;
  readonly accepted: number;
  /** False if it was given up before a final response. */
  readonly isFinal: boolean;
  /** Rows that were given up, but may be stored, because an attempt ended with something other than throttling. */
  readonly uncertain: number;
}

const paths: Record<Signal, string> = { spans: '/v1/traces', lines: '/v1/logs', samples: '/api/v1/write' };

export class Collector {
  readonly #url: string;
  readonly #name: string;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #lanes = new Map<string, Promise<Write>>();

  constructor(url: string, name: string) {
    this.#url = url;
    this.#name = name;
  }

  /** No attempt begins after the Unix time `untilMs`. */
  send(batch: Batch, untilMs = Date.now() + 60_000): Promise<Write> {
    const lane = batch.signal + batch.lane;
    const write = Promise.resolve(this.#lanes.get(lane)).then(() => this.#deliver(batch, untilMs));
    this.#lanes.set(lane, write);
    return write;
  }

  async #deliver({ signal, rows, body }: Batch, untilMs: number): Promise<Write> {
    const write = { signal, rows, atMs: Date.now(), ms: 0, failures: 0, accepted: 0, isFinal: false, uncertain: 0 };
    if (write.atMs > untilMs) return write;
    const retry = (reply: Reply): number | undefined => {
      if (reply.status !== 429 && !reply.headers['x-signaldb-busy']) write.uncertain = rows;
      const backoffMs = Math.min(10_000, 1000 * 1.5 ** write.failures++) * (0.5 + Math.random());
      const pauseMs = Math.max(backoffMs, retryAfterMs(reply));
      return isTransient(reply) && Date.now() + pauseMs < untilMs ? pauseMs : undefined;
    };
    const encoding = signal === 'samples' ? writeHeaders : gzipHeaders;
    const headers = { ...encoding, 'x-signaldb-sender': this.#name };
    const reply = await deliver(this.#url + paths[signal], body, {
      agent: this.#agent,
      headers,
      retry,
      timeout: 60_000,
    });
    write.ms = Date.now() - write.atMs;
    if (isTransient(reply)) return write;
    const accepted = isAccepted(reply) ? rows : Number(reply.headers['x-prometheus-remote-write-samples-written'] ?? 0);
    return { ...write, accepted, isFinal: true, uncertain: 0 };
  }
}
