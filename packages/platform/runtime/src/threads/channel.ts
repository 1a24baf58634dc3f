// Remote procedure calls between two threads, in both directions.
import { addAbortListener } from 'node:events';
import type { MessagePort, Worker } from 'node:worker_threads';

/** Structured cloning keeps neither the class nor the fields of an error. */
export interface ErrorCodec<Sent = unknown> {
  encode(error: unknown): Sent;
  decode(sent: Sent): Error;
}

/** The functions that one side offers. If a result has `buffers`, these are transferred instead of copied. */
export type Procedures<T> = { readonly [Name in keyof T]: (request: never, signal: AbortSignal) => unknown };

type Message =
  | { readonly type: 'call'; readonly id: number; readonly name: string; readonly request: unknown }
  | { readonly type: 'abort'; readonly id: number }
  | { readonly type: 'result'; readonly id: number; readonly result: unknown }
  | { readonly type: 'error'; readonly id: number; readonly error: unknown };

type Handlers = Readonly<Record<string, (request: unknown, signal: AbortSignal) => unknown>>;

/** One end of the channel. `Remote` is what the other end offers. */
export class Channel<Remote extends Procedures<Remote>> {
  readonly #port: MessagePort | Worker;
  readonly #local: Handlers;
  readonly #errors: ErrorCodec;
  readonly #outgoing = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #incoming = new Map<number, AbortController>();
  #lastId = 0;
  #closedBy: Error | undefined;

  constructor(port: MessagePort | Worker, local: object, errors: ErrorCodec) {
    this.#errors = errors;
    this.#port = port;
    this.#local = local as Handlers;
    port.on('message', (message: Message) => this.#receive(message));
  }

  /** Whether the other end waits for one of this end's functions. */
  get isServing(): boolean {
    return this.#incoming.size > 0;
  }

  /** The signal aborts that of the remote function. The call still lasts until that function has ended. */
  async call<Name extends keyof Remote & string>(
    name: Name,
    request: Parameters<Remote[Name]>[0],
    signal?: AbortSignal,
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    if (this.#closedBy) throw this.#closedBy;
    const id = ++this.#lastId;
    this.#post({ type: 'call', id, name, request });
    const call = Promise.withResolvers<unknown>();
    this.#outgoing.set(id, call);
    const listener = signal && addAbortListener(signal, () => this.#post({ type: 'abort', id }));
    try {
      return (await call.promise) as Awaited<ReturnType<Remote[Name]>>;
    } finally {
      listener?.[Symbol.dispose]();
      this.#outgoing.delete(id);
    }
  }

  /** Rejects all outgoing calls with this error, and aborts the incoming ones. */
  close(error: Error): void {
    this.#closedBy ??= error;
    for (const { reject } of this.#outgoing.values()) reject(error);
    for (const controller of this.#incoming.values()) controller.abort();
  }

  #receive(message: Message): void {
    if (message.type === 'call') void this.#serve(message);
    else if (message.type === 'abort') this.#incoming.get(message.id)?.abort();
    else if (message.type === 'result') this.#outgoing.get(message.id)?.resolve(message.result);
    else this.#outgoing.get(message.id)?.reject(this.#errors.decode(message.error));
  }

  async #serve({ id, name, request }: Message & { type: 'call' }): Promise<void> {
    const controller = new AbortController();
    this.#incoming.set(id, controller);
    try {
      const result = await this.#local[name]!(request, controller.signal);
      const { buffers = [] } = (result ?? {}) as { buffers?: readonly Uint8Array<ArrayBuffer>[] };
      this.#post({ type: 'result', id, result }, buffers);
    } catch (error) {
      this.#post({ type: 'error', id, error: this.#errors.encode(error) });
    } finally {
      this.#incoming.delete(id);
    }
  }

  #post(message: Message, buffers: readonly Uint8Array<ArrayBuffer>[] = []): void {
    this.#port.postMessage(
      message,
      buffers.map(({ buffer }) => buffer),
    );
  }
}

/** Joins bytes in memory of their own, which can be transferred. */
export function transferable(parts: readonly Uint8Array[]): Uint8Array {
  const joined = Buffer.allocUnsafeSlow(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}
