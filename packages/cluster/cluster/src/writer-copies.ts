import type { FlightClient } from '@signaldb/flight';
import { callAction, fetchCopy, findCopy, setAsideNoteKey } from '@signaldb/protocol';
import { Cache } from '@signaldb/runtime/cache';

type Writer = Pick<FlightClient, 'doAction'>;

/** A writer's copy of an object of the store. */
export interface WriterCopy {
  readonly size: number;
  read(range?: { readonly offset: number; readonly length: number }): AsyncIterable<Uint8Array>;
}

const findMsMax = 4000;
/** A fetch may take as long as a search, and a millisecond more for so many bytes. */
const bytesPerMsMin = 2000;

/** Reads the copies that writers keep of recent objects. */
export class WriterCopies {
  readonly #writers: () => readonly Writer[];
  /** A query reads many ranges of a file. */
  readonly #found = new Cache<WriterCopy>({ entriesMax: 4096, ageMsMax: 2000 });

  constructor(writers: () => readonly Writer[]) {
    this.#writers = writers;
  }

  /** The copy of the writer that responds first. Writers that fail, or have an earlier version, count as having none. */
  find(key: string): Promise<WriterCopy | undefined> {
    const ask = async () => Promise.any(this.#writers().map((writer) => copyAt(writer, key)));
    return this.#found.load(key, ask).catch(() => undefined);
  }

  /** Whether any writer knows of rows that are set aside. Undefined if none that responds has ever listed them. */
  async hasSetAside(): Promise<boolean | undefined> {
    const notes = await Promise.allSettled(this.#writers().map((writer) => copyAt(writer, setAsideNoteKey)));
    const sizes = notes.flatMap((note) => (note.status === 'fulfilled' ? note.value.size : []));
    return sizes.length === 0 ? undefined : sizes.some((size) => size > 0);
  }
}

async function copyAt(writer: Writer, key: string): Promise<WriterCopy> {
  const [found] = await callAction(writer, findCopy, { key }, { timeoutMs: findMsMax });
  if (!found) throw new Error(`the writer has no copy of ${key}`);
  return {
    size: found.size,
    read(range = { offset: 0, length: Math.max(1, found.size) }) {
      const action = { type: fetchCopy.type, body: fetchCopy.request.encode({ key, ...range }) };
      return writer.doAction(action, { timeoutMs: findMsMax + Math.ceil(range.length / bytesPerMsMin) });
    },
  };
}
