import { cancelled } from '../call-failure.ts';
import type { CallOptions } from '../client.ts';
import { BoundedQueue } from '../stream/bounded-queue.ts';
import type { RunningCall } from './http2-call.ts';
import { overheadBytes } from './request-writer.ts';

/**
 * The answers of a call. They are read ahead up to `bytesMax`; then flow control slows the server. Leaving the stream
 * cancels the call. `onOver` is called once when the call has ended.
 */
export class ResponseStream<T> implements AsyncIterable<T>, AsyncIterator<T, undefined> {
  readonly #call: RunningCall;
  readonly #queue: BoundedQueue<Buffer>;
  readonly #map: (bytes: Buffer) => T | undefined;

  constructor(
    call: RunningCall,
    options: CallOptions,
    bytesMax: number,
    map: (bytes: Buffer) => T | undefined,
    onOver: () => void,
  ) {
    this.#call = call;
    this.#map = map;
    this.#queue = new BoundedQueue(bytesMax, () => call.cancel());
    const { signal, onHeaders } = options;
    const abort = (): void => this.fail(cancelled());
    if (onHeaders) call.on('metadata', onHeaders);
    call.on('data', (bytes) => {
      const room = this.#queue.push(bytes, overheadBytes + bytes.length);
      if (typeof room === 'boolean') return;
      call.pause();
      void room.then(() => call.resume());
    });
    call.on('end', (error) => {
      if (error) this.#queue.fail(error);
      else this.#queue.end();
      signal?.removeEventListener('abort', abort);
      onOver();
    });
    signal?.addEventListener('abort', abort, { once: true });
  }

  /** Ends the call with an error from this side. */
  fail(error: unknown): void {
    this.#queue.abort(error);
    this.#call.cancel();
  }

  async next(): Promise<IteratorResult<T, undefined>> {
    for (;;) {
      const item = await this.#queue.next();
      if (item.done) return item;
      try {
        const value = this.#map(item.value);
        if (value !== undefined) return { done: false, value };
      } catch (error) {
        this.#queue.leave();
        throw error;
      }
    }
  }

  async return(): Promise<IteratorResult<T, undefined>> {
    this.#queue.leave();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
