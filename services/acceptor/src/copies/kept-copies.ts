import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext, FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type LogCopyPiece, logCopyAck, logCopyOpened, logCopyOpening, logCopyPiece } from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import { type MissingPieces, readLogCopy } from '@signaldb/wal';
import { KeptCopy } from './kept-copy.ts';

export interface KeptCopiesOptions {
  /** Each copy has a subfolder, named by the id of its WAL. */
  readonly dir: string;
  readonly fsync: boolean;
  /** The limit for all copies together. */
  readonly bytesMax: number;
  /** The epoch of a WAL's copies, as the control plane has it on record. Undefined if this acceptor doesn't know it. */
  readonly epochOnRecord?: (logId: string) => number | undefined;
}

/** The copies of other acceptors' WALs on this disk. */
export interface KeptCopies {
  readonly all: ReadonlyMap<string, KeptCopy>;
  /** The size of the copies that are in use. */
  readonly bytes: number;
  /** Serves a stream of `packages/protocol/src/write/log-copy.ts` until either side ends it. */
  serve(messages: AsyncIterable<FlightMessage>, context: Pick<CallContext, 'signal'>): AsyncIterable<FlightMessage>;
  /** Yields the pieces that a WAL lacks, if its copy has them. */
  read(missing: MissingPieces & { readonly logId: string }): AsyncIterable<LogCopyPiece>;
  delete(logId: string): Promise<void>;
  close(): Promise<void>;
}

/** Finds the existing copies. They are opened when they are used. */
export async function openKeptCopies(options: KeptCopiesOptions): Promise<KeptCopies> {
  const { dir, fsync, bytesMax, epochOnRecord = () => 0 } = options;
  await mkdir(dir, { recursive: true });
  const all = new Map<string, KeptCopy>();
  const keep = (logId: string): KeptCopy => {
    const copy = all.get(logId) ?? new KeptCopy({ dir: join(dir, logId), logId, fsync });
    all.set(logId, copy);
    return copy;
  };
  for (const { name } of (await readdir(dir, { withFileTypes: true })).filter((entry) => entry.isDirectory()))
    keep(name);

  const bytesNow = () => [...all.values()].reduce((sum, copy) => sum + copy.bytes, 0);

  function checkRoom(): void {
    if (bytesNow() < bytesMax) return;
    const message = `the copies of other acceptors’ logs have reached acceptor.copiesBytesMax (${bytesMax})`;
    throw new GrpcError(Status.RESOURCE_EXHAUSTED, message);
  }

  /**
   * An acceptor that was cut off from the control plane may rely on holders whose copies were recovered and deleted
   * since. They must not create them again, because nobody would look for these.
   */
  function checkEpoch(logId: string, copiesEpoch: number): void {
    const epoch = epochOnRecord(logId);
    if (epoch === undefined && !all.has(logId))
      throw new GrpcError(Status.UNAVAILABLE, `this acceptor doesn't know yet who holds copies of log ${logId}`);
    if (epoch !== undefined && copiesEpoch < epoch)
      throw new GrpcError(Status.ABORTED, `the copies of log ${logId} are at epoch ${epoch}, not ${copiesEpoch}`);
  }

  return {
    all,
    get bytes() {
      return bytesNow();
    },
    async *serve(messages, { signal }) {
      const input = messages[Symbol.asyncIterator]();
      const first = await input.next();
      const { logId, copiesEpoch, trimmedLsn } = logCopyOpening.parse(
        (!first.done && first.value.appMetadata) || new Uint8Array(0),
      );
      checkEpoch(logId, copiesEpoch);
      if (trimmedLsn) await all.get(logId)?.trim(trimmedLsn);
      checkRoom();
      const kept = keep(logId);
      const { copy, sender } = await kept.admit(copiesEpoch);
      const changed = new WakeUp();
      const stop = () => changed.wake();
      for (const each of [signal, sender.signal]) each.addEventListener('abort', stop, { once: true });
      let end: { readonly error?: unknown } | undefined;
      let hasMore = false;

      async function receive(): Promise<void> {
        for (let next = await input.next(); !next.done; next = await input.next()) {
          if (!next.value.appMetadata) continue;
          const piece = logCopyPiece.parse(next.value.appMetadata);
          if (piece.length > 0) checkRoom();
          await kept.append(sender, piece);
          hasMore = true;
          changed.wake();
        }
      }
      receive()
        .then(
          () => {
            end = {};
          },
          (error) => {
            end = { error };
          },
        )
        .finally(stop);

      try {
        const { syncedLsn, position } = copy;
        yield { appMetadata: logCopyOpened.encode({ syncedLsn, ...(position && { position }) }) };
        for (;;) {
          const more = changed.next;
          sender.signal.throwIfAborted();
          signal.throwIfAborted();
          if (hasMore) {
            // Everything that arrives during an fsync shares the next one.
            hasMore = false;
            const { position: through } = copy;
            const ack = { syncedLsn: await copy.sync() };
            if (through) yield { appMetadata: logCopyAck.encode({ ...ack, position: through }) };
          } else if (end) {
            if (end.error) throw end.error;
            return;
          } else {
            await more;
          }
        }
      } finally {
        sender.abort(new GrpcError(Status.CANCELLED, 'the stream has ended'));
      }
    },
    async *read({ logId, ...missing }) {
      const copy = all.get(logId);
      if (copy) yield* readLogCopy(copy, missing);
    },
    async delete(logId) {
      await all.get(logId)?.delete();
      all.delete(logId);
    },
    async close() {
      await Promise.all([...all.values()].map((copy) => copy.release()));
    },
  };
}
