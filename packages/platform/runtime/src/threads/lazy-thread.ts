import { addAbortListener } from 'node:events';
import { getCompileCacheDir } from 'node:module';
import { parentPort, Worker } from 'node:worker_threads';
import { Channel, type ErrorCodec, type Procedures } from './channel.ts';

type ErrorClass = new (message: string) => Error;

/** Errors keep their name, the fields of a system error, and their class if it is this one. */
const errorsOf = (Known?: ErrorClass): ErrorCodec<NodeJS.ErrnoException> => ({
  encode(error) {
    const { name, message, code, syscall } = error as NodeJS.ErrnoException;
    return { name, message, ...(code && { code }), ...(syscall && { syscall }) };
  },
  decode(sent) {
    const known = Known && new Known(sent.message);
    return known?.name === sent.name ? known : Object.assign(new Error(), sent);
  },
});

/** The other end of a `LazyThread`. Call it in the thread's module. */
export const serveThread = (procedures: object): void => void new Channel(parentPort!, procedures, errorsOf());

/**
 * A worker thread for one call at a time. It starts with a call, also after a crash or `close`. It keeps the process alive
 * only during a call.
 */
export class LazyThread<Remote extends Procedures<Remote>> {
  readonly #module: URL;
  readonly #errors: ErrorCodec;
  #running: { readonly worker: Worker; readonly channel: Channel<Remote> } | undefined;

  constructor(module: URL, errorClass?: ErrorClass) {
    this.#module = module;
    this.#errors = errorsOf(errorClass);
  }

  /** The signal ends the thread. The call then rejects with its reason, when the work has stopped. */
  async call<Name extends keyof Remote & string>(
    name: Name,
    request: Parameters<Remote[Name]>[0],
    signal?: AbortSignal,
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    signal?.throwIfAborted();
    this.#running ??= this.#start();
    const { worker, channel } = this.#running;
    using _ = signal && addAbortListener(signal, () => void this.close());
    worker.ref();
    try {
      return await channel.call(name, request);
    } catch (error) {
      throw signal?.aborted ? signal.reason : error;
    } finally {
      if (this.#running?.worker === worker) worker.unref();
    }
  }

  /** Ends the thread, which frees its memory. */
  async close(): Promise<void> {
    const worker = this.#running?.worker;
    this.#running = undefined;
    await worker?.terminate();
  }

  #start() {
    // Workers don't inherit `enableCompileCache()`, so its directory is passed in the environment.
    const worker = new Worker(this.#module, {
      env: { NODE_COMPILE_CACHE: getCompileCacheDir() ?? '', ...process.env },
    });
    const channel = new Channel<Remote>(worker, {}, this.#errors);
    const end = (error: Error) => {
      if (this.#running?.worker === worker) this.#running = undefined;
      channel.close(error);
    };
    worker.on('error', end).on('exit', (code) => end(new Error(`the thread ended with code ${code}`)));
    return { worker, channel };
  }
}
