import { Metadata } from '@signaldb/grpc';
import { asGrpcError, cancelled, deadlineExceeded } from '../call-failure.ts';
import { requestMetadata } from '../call-metadata.ts';
import type { CallOptions } from '../client.ts';
import type { CallContext } from '../service.ts';
import { BoundedQueue } from '../stream/bounded-queue.ts';
import { failedBy } from '../stream/ended-by.ts';
import { type ItemKind, pump } from '../stream/pump.ts';
import { startTimer } from '../timer.ts';

/** An in-process call, with the service's context, cancellation and deadline. */
export class InprocCall {
  readonly context: CallContext;
  readonly #controller = new AbortController();
  readonly #options: CallOptions;
  readonly #bufferBytesMax: number;
  readonly #onEnd: () => void;
  readonly #timeoutMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout | undefined;
  #output: Pick<BoundedQueue<unknown>, 'abort'> | undefined;
  #ended = false;
  #headersGiven = false;

  constructor(options: CallOptions, bufferBytesMax: number, onEnd: () => void) {
    this.#bufferBytesMax = bufferBytesMax;
    this.#options = options;
    this.#onEnd = onEnd;
    const { timeoutMs, signal } = options;
    this.context = {
      metadata: requestMetadata(options),
      signal: this.#controller.signal,
      peer: 'inproc',
      responseHeaders: new Metadata(),
      transport: 'inproc',
      ...(timeoutMs !== undefined && Number.isFinite(timeoutMs) && { deadline: new Date(Date.now() + timeoutMs) }),
    };
    this.#timeoutMs = timeoutMs ?? Number.POSITIVE_INFINITY;
    this.#timer = startTimer(this.#timeoutMs, () => this.abort(deadlineExceeded(this.#timeoutMs)));
    signal?.addEventListener('abort', this.#onAbort, { once: true });
  }

  /** Ends the call for both sides. The error becomes the reason of the signal. */
  abort(error: unknown): void {
    if (this.#ended) return;
    this.#end();
    this.#controller.abort(error);
  }

  /** The result of `work`, or the reason why the call ended before. */
  async unary<T>(work: () => Promise<T>): Promise<T> {
    try {
      const result = await failedBy(this.context.signal, Promise.resolve().then(work));
      // The timer counts whole milliseconds, so the answer may arrive before it fires.
      if (performance.now() - this.#startMs > this.#timeoutMs) throw deadlineExceeded(this.#timeoutMs);
      this.#giveHeaders();
      return result;
    } catch (error) {
      throw asGrpcError(error);
    } finally {
      this.#end();
    }
  }

  /** The messages of `work` for the client. Leaving them early cancels the call. */
  stream<T>(kind: ItemKind<T>, work: () => AsyncIterable<T>): AsyncIterable<T> {
    const output = this.#queue<T>(this.#onAbort);
    this.#output = output;
    void this.#respond(kind, work, output);
    return output;
  }

  /** Passes the client's messages to the service. If the client's stream throws, the call ends with that error. */
  requests<T>(messages: AsyncIterable<T>, kind: ItemKind<T>): AsyncIterable<T> {
    const input = this.#queue<T>(() => {});
    pump(messages, kind, input, this.context.signal).then(
      () => input.end(),
      (error) => {
        this.#output?.abort(error);
        this.abort(cancelled());
      },
    );
    return input;
  }

  /** Runs the service's method and passes on its messages. Never rejects; the reader gets the error. */
  async #respond<T>(kind: ItemKind<T>, work: () => AsyncIterable<T>, output: BoundedQueue<T>): Promise<void> {
    const { signal } = this.context;
    try {
      await null; // The service starts after its caller continues, as it does over a network.
      if (signal.aborted) return;
      const bytesOf = (item: T): number => {
        this.#giveHeaders();
        return kind.bytesOf(item);
      };
      await pump(work(), { expand: kind.expand, bytesOf }, output, signal);
      this.#giveHeaders();
      output.end();
    } catch (error) {
      output.fail(asGrpcError(error));
    } finally {
      this.#end();
    }
  }

  /** A queue that fails when the call is aborted. */
  #queue<T>(onLeave: () => void): BoundedQueue<T> {
    const queue = new BoundedQueue<T>(this.#bufferBytesMax, onLeave);
    const { signal } = this.context;
    signal.addEventListener('abort', () => queue.abort(signal.reason), { once: true });
    return queue;
  }

  #end(): void {
    if (this.#ended) return;
    this.#ended = true;
    clearTimeout(this.#timer);
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    this.#onEnd();
  }

  /** Passes the headers to the client when the answer begins. Does so only once. */
  #giveHeaders(): void {
    if (this.#headersGiven) return;
    this.#headersGiven = true;
    this.#options.onHeaders?.(this.context.responseHeaders);
  }

  readonly #onAbort = (): void => this.abort(cancelled());
}
