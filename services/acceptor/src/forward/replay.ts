import type { SeriesSession } from '@signaldb/otlp-rows';
import { createBackoff } from '@signaldb/runtime/async';
import { type Log, type LogRecord, WalError } from '@signaldb/wal';
import { contentOf, decodeArrowPayload, repeatKeys } from '../wal/log-record.ts';
import { copiesBackoff } from '../wal/mend-log.ts';
import { createGatherer, type Gatherer } from './gatherer.ts';
import type { BatchLimits, Chunk } from './live-buffer.ts';

export interface ReplayOptions {
  readonly log: Pick<Log, 'read' | 'durableLsn'>;
  readonly limits: BatchLimits;
  /** Knows which series the stream has defined. */
  readonly session: SeriesSession;
  /** Reading starts after this LSN. */
  readonly after: number;
  /** The last LSN to read. Its record is on disk. */
  readonly through: number;
  readonly signal: AbortSignal;
  /**
   * Called for a record that can't be decoded, although it could when it was written. It is skipped once this resolves.
   */
  readonly onUndecodable: (record: LogRecord, error: unknown) => Promise<void>;
  /** Called when a record is damaged and reading has to wait for acceptors that may have a copy of it. */
  readonly onWaiting: (error: Error) => void;
}

/** The log message for `onWaiting`. */
export const waitingForCopies =
  'a record of the log is damaged: later ones wait until all acceptors that may have a copy of it can be asked';

/** Reads the WAL for a writer that is new or was slow, and yields its rows in chunks. The last chunk ends at `through`. */
export async function* replay(options: ReplayOptions): AsyncGenerator<Chunk, void> {
  const { log, limits, after, through, signal } = options;
  if (through <= after) return;
  const gatherer = createGatherer(limits, options.session);
  let reached = after;
  const backoff = createBackoff(copiesBackoff);
  for (let waitingAfter = -1, isDone = false; !isDone;) {
    try {
      for await (const record of log.read(reached + 1, { signal })) {
        if (record.lsn > through) break;
        try {
          gather(gatherer, record);
        } catch (error) {
          await options.onUndecodable(record, error);
        }
        reached = record.lsn;
        if (gatherer.rows >= limits.rowsMax || gatherer.bytes >= limits.bytesMax) {
          yield { batches: gatherer.seal(), throughLsn: reached };
        }
      }
      isDone = true;
    } catch (error) {
      if (!(error instanceof WalError) || error.code !== 'UNAVAILABLE') throw error;
      // The next record is damaged. Skipping it would lose its rows, because the writer would consider them sent.
      if (waitingAfter !== reached) {
        options.onWaiting(error);
        backoff.reset();
        yield { batches: gatherer.seal(), throughLsn: reached };
      }
      waitingAfter = reached;
      await backoff.wait(signal);
      signal.throwIfAborted();
    }
  }
  yield { batches: gatherer.seal(), throughLsn: through };
}

/** Adds a record's rows in the same way as when the record was written. */
function gather(gatherer: Gatherer, record: LogRecord): void {
  const content = contentOf(record.kind);
  if (content === undefined) throw new Error(`unknown kind of record: ${record.kind}`);
  const { tenant, payload } = record;
  if (content.type !== 'arrow') {
    gatherer.stage(tenant, content.signal, payload, content.encoding).commit(record, repeatKeys(record));
    return;
  }
  const { batches, ...table } = decodeArrowPayload(payload);
  for (const batch of batches) gatherer.add({ tenant, ...table }, batch, record, repeatKeys(record));
}
