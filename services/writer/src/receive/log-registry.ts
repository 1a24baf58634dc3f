import { GrpcError, Status } from '@signaldb/grpc';
import type { LogStreamOpening } from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import { LogStream } from '../rows/log-stream.ts';

/** The WALs that this writer receives. Of each, there is only the newest stream. */
export class LogRegistry {
  readonly #streams = new Map<string, LogStream>();
  #closed = false;
  readonly #opened = new WakeUp();

  get size(): number {
    return this.#streams.size;
  }

  /**
   * Returns a WAL's stream with this epoch or a later one, as soon as it exists. Undefined if the signal aborts or the
   * registry closes before.
   */
  async waitFor(logId: string, epoch: number, signal: AbortSignal): Promise<LogStream | undefined> {
    const isThere = () => (this.#streams.get(logId)?.epoch ?? -1) >= epoch;
    await this.#opened.until(() => isThere() || this.#closed, signal);
    return isThere() ? this.#streams.get(logId) : undefined;
  }

  get(logId: string): LogStream | undefined {
    return this.#streams.get(logId);
  }

  /**
   * Opens a WAL's stream and ends the previous one, whose uncommitted rows will be sent again. Throws
   * FAILED_PRECONDITION if a newer epoch is already known.
   */
  open(opening: LogStreamOpening): LogStream {
    const { logId, epoch } = opening;
    if (this.#closed) throw new GrpcError(Status.UNAVAILABLE, 'the writer is shutting down');
    const before = this.#streams.get(logId);
    if (before && before.epoch > epoch)
      throw new GrpcError(
        Status.FAILED_PRECONDITION,
        `the stream for log ${logId} has the outdated epoch ${epoch}; the current one is ${before.epoch}`,
      );
    before?.end(new GrpcError(Status.ABORTED, `log ${logId} has a newer stream, of epoch ${epoch}`));
    const stream = new LogStream(opening);
    this.#streams.set(logId, stream);
    this.#opened.wake();
    return stream;
  }

  /** From now on, no stream can be opened. */
  close(): void {
    this.#closed = true;
    this.#opened.wake();
  }

  /** Tells the acceptors to send their WALs elsewhere. The received rows stay. */
  endInputs(reason: Error): void {
    for (const stream of this.#streams.values()) stream.endInput(reason);
  }

  endAll(reason: Error): void {
    for (const stream of this.#streams.values()) stream.end(reason);
  }
}
