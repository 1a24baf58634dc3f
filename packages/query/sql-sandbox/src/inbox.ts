import type { FromProcess } from './process-messages.ts';
import { errorOf } from './process-messages.ts';

/** The messages that belong to one call, in order. */
export class Inbox {
  readonly #messages: FromProcess[] = [];
  #failure: { readonly error: unknown } | undefined;
  #wake: () => void = () => {};
  readonly #over = Promise.withResolvers<void>();
  /** Resolves when the last message has arrived, or none will. */
  readonly over = this.#over.promise;
  /** Whether the last message has arrived. */
  isOver = false;
  readonly #isRead: boolean;

  /** @param isRead false if only the end of the call matters. No message is kept then */
  constructor({ isRead = true } = {}) {
    this.#isRead = isRead;
  }

  put(message: FromProcess): void {
    if (message.type === 'end' || message.type === 'error') this.isOver = true;
    if (this.isOver) this.#over.resolve();
    if (this.#isRead) this.#messages.push(message);
    this.#wake();
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#over.resolve();
    this.#wake();
  }

  async take(): Promise<FromProcess> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure.error;
      const message = this.#messages.shift();
      if (message?.type === 'error') throw errorOf(message.error);
      if (message !== undefined) return message;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

/** The error after a message that the process must not send now. */
export function unexpected({ type }: FromProcess): Error {
  return new Error(`the SQL process sent an unexpected message "${type}"`);
}
