import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { busyHeader } from '@signaldb/protocol';
import type { MemoryGuard } from '@signaldb/runtime';

export type QueryGuard = Pick<MemoryGuard, 'admitQuery' | 'mayEnd' | 'growthFromNow'>;

/** One query's use of the memory budget. */
export class QueryMemory {
  readonly #guard: QueryGuard;
  readonly #ended: AbortController;
  #leave: (() => void)[] = [];

  /** @param ended is aborted if the query is ended for its memory, with the error for its client */
  constructor(guard: QueryGuard, ended: AbortController) {
    this.#guard = guard;
    this.#ended = ended;
  }

  /** Waits until there is memory for the query. @throws GrpcError RESOURCE_EXHAUSTED; the signal's reason */
  async admit(signal: AbortSignal): Promise<void> {
    try {
      this.#leave.push(await this.#guard.admitQuery(signal));
    } catch (error) {
      if (signal.aborted || !(error instanceof GrpcError)) throw error;
      // Tells routers to ask another querier.
      throw new GrpcError(error.code, error.details, new Metadata({ [busyHeader]: 'true' }));
    }
  }

  /** Lets the guard end a query that works in this process. SQL is ended together with its own process instead. */
  allowEnding(): void {
    const advice = 'and this query used the most; read fewer rows, raise the limit, or try again later';
    const end = (reason: string) => this.#ended.abort(new GrpcError(Status.RESOURCE_EXHAUSTED, `${reason}, ${advice}`));
    this.#leave.push(this.#guard.mayEnd({ bytes: this.#guard.growthFromNow(), end }));
  }

  /** May be called twice. */
  close(): void {
    for (const leave of this.#leave) leave();
    this.#leave = [];
  }
}
