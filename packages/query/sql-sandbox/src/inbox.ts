import { DuckDbError } from '@signaldb/duckdb';
import type { FromProcess } from './process-messages.ts';

/** The messages that belong to one query, in order. */
export class Inbox {
  readonly #messages: FromProcess[] = [];
  #failure: { readonly error: unknown } | undefined;
  #wake: () => void = () => {};
  /** Whether the last message has arrived. */
  isOver = false;

  put(message: FromProcess): void {
    if (message.type === 'end' || message.type === 'error') this.isOver = true;
    this.#messages.push(message);
    this.#wake();
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  async take(): Promise<FromProcess> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure.error;
      const message = this.#messages.shift();
      if (message?.type === 'error') throw errorOf(message);
      if (message !== undefined) return message;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

/** The error that the process reports. */
export function errorOf({
  error: { kind, message, position, details },
}: Extract<FromProcess, { type: 'error' }>): DuckDbError {
  return new DuckDbError(kind, message, position, details);
}

/** The error after a message that the process must not send now. */
export function unexpected({ type }: FromProcess): Error {
  return new Error(`the SQL process sent an unexpected message "${type}"`);
}
