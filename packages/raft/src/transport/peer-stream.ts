import { setTimeout as sleep } from 'node:timers/promises';
import type { FlightClient, FlightMessage } from '@signaldb/flight';
import type { Message } from '../core/messages.ts';
import { acceptsCompression, compressFrame } from './frame-compression.ts';
import { FrameWriter } from './frame-writer.ts';
import type { OwnIdentity, PeerHealth } from './raft-transport.ts';

export interface PeerStreamOptions {
  readonly own: OwnIdentity;
  readonly id: string;
  readonly endpoint: string;
  readonly client: FlightClient;
  readonly waitingBytesMax: number;
  readonly wantsCompression?: boolean;
  readonly onSent: (messages: number, bytes: number) => void;
  readonly onDropped: (messages: number) => void;
  readonly onBroken: () => void;
}

/** The pause between attempts to connect, in milliseconds. It is short, because elections can't wait. */
const retryMs = { first: 20, max: 500 };

/** One long DoExchange stream to a peer. It is opened again whenever it ends. */
export class PeerStream {
  readonly #options: PeerStreamOptions;
  readonly #writer: FrameWriter;
  readonly #closing = new AbortController();
  readonly #running: Promise<void>;
  #wake = Promise.withResolvers<void>();
  #isConnected = false;
  #compresses = false;
  #error: string | undefined;
  /** The number of messages since the last frame. */
  #count = 0;
  /** The number of the current stream. The frames of an earlier one must not take messages that wait for this one. */
  #attempt = 0;

  constructor(options: PeerStreamOptions) {
    this.#options = options;
    this.#writer = new FrameWriter(options.own, options.id, options.waitingBytesMax);
    this.#running = this.#run();
  }

  get health(): PeerHealth {
    const { endpoint } = this.#options;
    return { endpoint, isConnected: this.#isConnected, ...(this.#error !== undefined && { error: this.#error }) };
  }

  send(message: Message): void {
    if (this.#writer.add(message)) {
      this.#count++;
      this.#wake.resolve();
    } else {
      this.#options.onDropped(1);
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#wake.resolve();
    await this.#running;
    await this.#options.client.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    for (let waitMs = retryMs.first; !signal.aborted; waitMs = Math.min(2 * waitMs, retryMs.max)) {
      try {
        // The peer sends a single answer, when it accepts the stream.
        for await (const { appMetadata = new Uint8Array() } of this.#options.client.doExchange(
          this.#frames(this.#attempt),
          { signal },
        )) {
          this.#isConnected = true;
          this.#compresses = Buffer.from(appMetadata).toString() === acceptsCompression;
          this.#error = undefined;
          waitMs = retryMs.first;
        }
        this.#error = 'the peer has ended the stream';
      } catch (error) {
        this.#error = (error as Error).message;
      }
      this.#attempt++;
      this.#wake.resolve();
      if (this.#isConnected) this.#options.onBroken();
      this.#isConnected = false;
      this.#compresses = false;
      this.#options.onDropped(this.#writer.clear());
      await pause(waitMs, signal);
    }
  }

  async *#frames(attempt: number): AsyncGenerator<FlightMessage> {
    const path = this.#options.wantsCompression ? ['raft', 'zstd'] : ['raft'];
    yield { descriptor: { path }, appMetadata: this.#writer.hello() };
    for (;;) {
      while (this.#writer.isEmpty && attempt === this.#attempt && !this.#closing.signal.aborted) {
        this.#wake = Promise.withResolvers();
        await this.#wake.promise;
      }
      if (attempt !== this.#attempt || this.#closing.signal.aborted) return;
      const frame = this.#writer.take();
      const appMetadata = this.#compresses ? compressFrame(frame) : frame;
      this.#options.onSent(this.#count, appMetadata.length);
      this.#count = 0;
      yield { appMetadata };
    }
  }
}

const pause = (ms: number, signal: AbortSignal): Promise<void> => sleep(ms, undefined, { signal }).catch(() => {});
