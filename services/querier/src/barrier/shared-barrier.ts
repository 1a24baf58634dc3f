import { hull, type TimeRange } from '@signaldb/query-kit/time';
import type { Tail, TailRequest } from './ask-logs.ts';

/**
 * Lets queries share a read barrier. Queries that arrive while one runs share the next one. It starts after all of them
 * have arrived, so its result is valid for each, and the writers are asked once, however many queries wait. Tenants
 * don't wait for each other, and queries that read rows in memory don't wait for files.
 */
export class SharedBarrier {
  readonly #ask: (request: TailRequest) => Promise<Tail>;
  /** The keys are those of `keyOf`. */
  readonly #busy = new Map<string, { running: Promise<Tail>; next?: Waiting }>();

  constructor(ask: (request: TailRequest) => Promise<Tail>) {
    this.#ask = ask;
  }

  /** The uncommitted rows as of some moment after the call. May include other tables and times than requested. */
  tail(request: TailRequest): Promise<Tail> {
    const busy = this.#busy.get(keyOf(request));
    if (busy === undefined) return this.#run(request);
    busy.next ??= new Waiting(busy.running, (joined) => this.#run(joined));
    return busy.next.join(request);
  }

  #run(request: TailRequest): Promise<Tail> {
    const running = this.#ask(request);
    const entry: { running: Promise<Tail>; next?: Waiting } = { running };
    const key = keyOf(request);
    this.#busy.set(key, entry);
    const done = (): void => {
      if (this.#busy.get(key) === entry && entry.next === undefined) this.#busy.delete(key);
    };
    running.then(done, done);
    return running;
  }
}

const keyOf = ({ tenant, batches = false }: TailRequest): string => `${tenant} ${batches}`;

/** The requests that wait for the next barrier. */
class Waiting {
  readonly #tail: Promise<Tail>;
  #tenant = '';
  readonly #tables = new Set<string>();
  #times: TimeRange | undefined;
  #areMarksStale = false;
  #batches = false;

  constructor(running: Promise<unknown>, start: (request: TailRequest) => Promise<Tail>) {
    const joined = (): Promise<Tail> =>
      start({
        tenant: this.#tenant,
        tables: [...this.#tables],
        times: this.#times ?? {},
        ...(this.#areMarksStale && { areMarksStale: true }),
        ...(this.#batches && { batches: true }),
      });
    this.#tail = running.then(joined, joined);
  }

  join({ tenant, tables, times, areMarksStale = false, batches = false }: TailRequest): Promise<Tail> {
    this.#tenant = tenant;
    this.#batches = batches;
    this.#areMarksStale ||= areMarksStale;
    for (const table of tables) this.#tables.add(table);
    this.#times = this.#times === undefined ? times : hull(this.#times, times);
    return this.#tail;
  }
}
