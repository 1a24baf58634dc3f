import { GrpcError, Status } from '@signaldb/grpc';

const cancelled = () => new GrpcError(Status.CANCELLED, 'the query was cancelled');

/**
 * The queries whose results this service is sending, so that they can be cancelled by id. Also remembers the ids of
 * recently cancelled queries, whose tickets are refused.
 */
export class RunningQueries {
  readonly #running = new Map<string, Set<AbortController>>();
  readonly #stopped = new Set<string>();
  readonly #stoppedMax: number;

  constructor(stoppedMax: number) {
    this.#stoppedMax = stoppedMax;
  }

  /**
   * Passes on the items of a query until they end or the query is cancelled. Then it throws CANCELLED, whatever the
   * query does.
   */
  async *during<T>(id: string, signal: AbortSignal, start: (signal: AbortSignal) => AsyncIterable<T>) {
    if (this.#stopped.has(id)) throw cancelled();
    const controller = new AbortController();
    const runs = this.#running.get(id) ?? new Set();
    this.#running.set(id, runs.add(controller));
    try {
      yield* start(AbortSignal.any([signal, controller.signal]));
      if (controller.signal.aborted) throw cancelled();
    } catch (error) {
      throw controller.signal.aborted ? cancelled() : error;
    } finally {
      runs.delete(controller);
      if (runs.size === 0) this.#running.delete(id);
    }
  }

  /** Returns whether the query was running here. This service won't run it again. */
  cancel(id: string): boolean {
    this.#stopped.add(id);
    if (this.#stopped.size > this.#stoppedMax) this.#stopped.delete(this.#stopped.values().next().value!);
    const runs = this.#running.get(id);
    for (const controller of runs ?? []) controller.abort();
    return runs !== undefined;
  }
}
