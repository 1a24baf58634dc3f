import { DuckDbError } from './error.ts';
import { library, type Pointer } from './ffi/library.ts';

/** The use of a connection from the start of a call to the end of its result. Aborting its signal interrupts DuckDB. */
export class Lease {
  readonly #connection: Pointer;
  readonly #signal: AbortSignal | undefined;
  readonly #onRelease: () => void;
  readonly #interrupt = (): void => library().interrupt(this.#connection);
  #state: 'held' | 'closing' | 'released' = 'held';
  #interrupted = false;
  readonly #over = Promise.withResolvers<void>();
  /** Resolves when the use has ended. */
  readonly over = this.#over.promise;

  constructor(connection: Pointer, signal: AbortSignal | undefined, onRelease: () => void) {
    signal?.throwIfAborted();
    this.#connection = connection;
    this.#signal = signal;
    this.#onRelease = onRelease;
    signal?.addEventListener('abort', this.#interrupt, { once: true });
  }

  /** Makes the running call and all later ones fail soon. */
  interrupt(): void {
    if (this.#state === 'released') return;
    this.#interrupted = true;
    this.#interrupt();
  }

  /** Like `interrupt`, but because the connection is being closed. */
  stop(): void {
    if (this.#state !== 'held') return;
    this.#state = 'closing';
    this.#interrupt();
  }

  throwIfStopped(): void {
    this.#signal?.throwIfAborted();
    if (this.#state === 'closing') throw new DuckDbError('Closed', 'the connection was closed during the call');
    if (this.#interrupted) throw new DuckDbError('Interrupted', 'the query was interrupted');
  }

  /** Replaces an interruption by its cause. Returns other errors unchanged. */
  explain(error: unknown): unknown {
    if (!(error instanceof DuckDbError) || error.kind !== 'Interrupted') return error;
    return this.stopCause() ?? error;
  }

  /** The error that `throwIfStopped` would throw. */
  stopCause(): unknown {
    try {
      this.throwIfStopped();
    } catch (cause) {
      return cause;
    }
    return undefined;
  }

  /** Ends the use. May be called twice. */
  release(): void {
    if (this.#state === 'released') return;
    this.#state = 'released';
    this.#signal?.removeEventListener('abort', this.#interrupt);
    this.#onRelease();
    this.#over.resolve();
  }
}
