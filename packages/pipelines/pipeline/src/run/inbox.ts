import { concatBatches } from '@signaldb/flight';
import { WakeUp } from '@signaldb/runtime';
import { orAborted } from '@signaldb/runtime/async';
import type { RecordBatch } from 'apache-arrow';
import type { Batch } from '../spec/step.ts';
import { isSameSchema, sliceRows } from './rows.ts';

export interface InboxOptions {
  readonly batchSize: number;
  /** How long rows wait for their batch to fill. */
  readonly waitMs: number;
  /** How many batches `handle` gets at the same time. */
  readonly atOnce: number;
  /** `put` waits while the inbox has more bytes than this, including the batches that are being handled. */
  readonly bytesMax: () => number;
  /** @param earlier resolves when all earlier batches are handled */
  readonly handle: (batch: Batch, earlier: Promise<void>) => Promise<void>;
  /** Called with what `handle` throws. It has to abort `signal`. */
  readonly fail: (error: unknown) => void;
  readonly signal: AbortSignal;
}

/** How many batches of the greatest size an inbox holds. */
export const batchesPerInbox = 3;

/** The rows that wait for a step. It joins and divides them into batches, and hands these over in order. */
export class Inbox {
  readonly #options: InboxOptions;
  readonly #room = new WakeUp();
  /** The newest batches. Each promise resolves when its batch and all earlier ones are handled, and never rejects. */
  #handled: Promise<void>[] = [];
  #filling: { eventType: string; parts: [RecordBatch, ...RecordBatch[]]; rows: number; bytes: number } | undefined;
  #timer: NodeJS.Timeout | undefined;
  #bytes = 0;

  constructor(options: InboxOptions) {
    this.#options = options;
    options.signal.addEventListener('abort', () => clearTimeout(this.#timer), { once: true });
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Resolves when there is room for more. `bytes` is the size of the rows, without memory that they share with others. */
  async put({ eventType, rows }: Batch, bytes: number): Promise<void> {
    const { batchSize, waitMs, bytesMax, signal } = this.#options;
    signal.throwIfAborted();
    const open = this.#filling;
    if (open && (open.eventType !== eventType || !isSameSchema(open.parts[0].schema, rows.schema))) this.#cut();
    for (let first = 0; first < rows.numRows;) {
      const part = sliceRows(rows, first, batchSize - (this.#filling?.rows ?? 0));
      const partBytes = Math.ceil((bytes * part.numRows) / rows.numRows);
      first += part.numRows;
      if (this.#filling) this.#filling.parts.push(part);
      else this.#timer = setTimeout(() => void this.#cutInTurn(), waitMs);
      this.#filling ??= { eventType, parts: [part], rows: 0, bytes: 0 };
      this.#filling.rows += part.numRows;
      this.#filling.bytes += partBytes;
      this.#bytes += partBytes;
      if (this.#filling.rows >= batchSize || this.#filling.bytes >= bytesMax() / batchesPerInbox) this.#cut();
    }
    while (this.#bytes > bytesMax()) await orAborted(this.#room.next, signal);
  }

  /** Resolves when all rows so far are handled. */
  async drain(): Promise<void> {
    this.#cut();
    await orAborted(Promise.all(this.#handled), this.#options.signal);
  }

  /** While the step is busy, the batch can grow without waiting any longer. Many small ones would slow the step further. */
  async #cutInTurn(): Promise<void> {
    const filling = this.#filling;
    await this.#handled.at(-this.#options.atOnce);
    if (this.#filling === filling) this.#cut();
  }

  #cut(): void {
    const filled = this.#filling;
    this.#filling = undefined;
    clearTimeout(this.#timer);
    if (!filled) return;
    const { atOnce, handle, fail, signal } = this.#options;
    const earlier = this.#handled.at(-1) ?? Promise.resolve();
    const turn = this.#handled.at(-atOnce);
    const run = async () => {
      await turn;
      for (const rows of joined(filled.parts))
        if (!signal.aborted) await handle({ eventType: filled.eventType, rows }, earlier);
      await earlier;
      this.#bytes -= filled.bytes;
      this.#room.wake();
    };
    this.#handled = [...this.#handled, run().catch(fail)].slice(-atOnce);
  }
}

function joined(parts: [RecordBatch, ...RecordBatch[]]): readonly RecordBatch[] {
  try {
    return [concatBatches(parts)];
  } catch {
    return parts; // Views, unions and different dictionaries can't be joined.
  }
}
