import type { FlightClient, FlightMessage } from '@signaldb/flight';
import { type GrpcError, Status } from '@signaldb/grpc';
import {
  copyPieceBytesMax,
  logCopyAck,
  logCopyHeader,
  logCopyOpened,
  logCopyOpening,
  logCopyPiece,
} from '@signaldb/protocol';
import { type Logger, WakeUp } from '@signaldb/runtime';
import { createBackoff } from '@signaldb/runtime/async';
import type { Log, LogPosition, PackedPiece } from '@signaldb/wal';
import type { SharedPieces } from './shared-pieces.ts';

export interface CopySenderOptions {
  readonly log: Pick<Log, 'id' | 'trimmedLsn'>;
  readonly pieces: SharedPieces;
  readonly acceptorId: string;
  readonly holderId: string;
  /** The holder's client. Throws if the holder is unknown. */
  readonly client: () => FlightClient;
  /** The epoch of the copies, as the control plane last reported it. */
  readonly copiesEpoch: () => number;
  /** Called when the holder has more on disk, and when the stream opens or breaks. */
  readonly onChange: () => void;
  readonly logger: Logger;
}

/**
 * Keeps one holder's copy of the WAL up to date, over one long DoExchange stream. If the stream ends, it is opened
 * again.
 */
export interface CopySender {
  /** Every record up to this LSN is on the holder's disk. */
  readonly syncedLsn: number;
  readonly isConnected: boolean;
  /** The holder has offered its copy for recovery, so it accepts writes of the WAL only under a later epoch. */
  readonly isFenced: boolean;
  /** Call this when more is on disk, or less is needed. */
  wake(): void;
  close(): Promise<void>;
}

const openMsMax = 5000;

export function startCopySender(o: CopySenderOptions): CopySender {
  const { log, holderId, logger } = o;
  const stop = new AbortController();
  const changed = new WakeUp();
  let syncedLsn = 0;
  /** Everything up to this position is on the holder's disk. */
  let syncedPosition: LogPosition | undefined;
  let isConnected = false;
  let isFenced = false;

  async function run(): Promise<void> {
    const backoff = createBackoff({ firstMs: 50, maxMs: 1000 });
    while (!stop.signal.aborted) {
      const ended = new AbortController();
      const signal = AbortSignal.any([stop.signal, ended.signal]);
      try {
        // A stream that breaks before the holder has stored anything counts as a failure, also if it could be opened.
        await stream(signal, ended, () => backoff.reset());
      } catch (error) {
        if (stop.signal.aborted) break;
        isFenced = (error as GrpcError).code === Status.FAILED_PRECONDITION;
        const about = { holderId, reason: (error as Error).message };
        if (isConnected) logger.warn(about, 'the stream to a copy of the log broke');
        else logger.debug(about, 'could not start a copy of the log');
      } finally {
        ended.abort();
        changed.wake(); // This ends the messages of the stream.
      }
      isConnected = false;
      o.onChange();
      await backoff.wait(stop.signal);
    }
  }

  async function stream(signal: AbortSignal, ended: AbortController, onSynced: () => void): Promise<void> {
    const opened = Promise.withResolvers<LogPosition | undefined>();
    opened.promise.catch(() => {});
    const timer = setTimeout(() => ended.abort(new Error(`no response within ${openMsMax} ms`)), openMsMax);
    signal.addEventListener('abort', () => opened.reject(signal.reason), { once: true });
    try {
      const options = { signal, metadata: { [logCopyHeader]: log.id } };
      for await (const { appMetadata } of o.client().doExchange(outgoing(opened.promise, signal), options)) {
        if (!appMetadata?.length) continue;
        if (isConnected) {
          ({ syncedLsn, position: syncedPosition } = logCopyAck.parse(appMetadata));
          onSynced();
          changed.wake();
        } else {
          clearTimeout(timer);
          const answer = logCopyOpened.parse(appMetadata);
          ({ syncedLsn, position: syncedPosition } = answer);
          isConnected = true;
          isFenced = false;
          opened.resolve(answer.position);
          logger.info({ holderId, syncedLsn }, 'another acceptor holds a copy of the log');
        }
        o.onChange();
      }
      throw new Error('the holder ended the stream');
    } finally {
      clearTimeout(timer);
    }
  }

  async function* outgoing(
    opened: Promise<LogPosition | undefined>,
    signal: AbortSignal,
  ): AsyncGenerator<FlightMessage> {
    const opening = logCopyOpening.encode({
      logId: log.id,
      acceptorId: o.acceptorId,
      copiesEpoch: o.copiesEpoch(),
      trimmedLsn: log.trimmedLsn,
    });
    yield { descriptor: { path: ['log_copy', log.id] }, appMetadata: opening };
    try {
      let position = await opened;
      let toldLsn = 0;
      let isFull = false;
      while (!signal.aborted) {
        const more = changed.next;
        // The next piece waits until the last one is on the holder's disk, and grows in the meantime. If there is
        // enough for a full piece, it is sent at once.
        const isDue: boolean = isFull || isSame(position, syncedPosition);
        const piece: PackedPiece | undefined = isDue ? await o.pieces.next(position) : undefined;
        isFull = piece !== undefined && piece.length >= copyPieceBytesMax / 2;
        const { trimmedLsn } = log;
        if (piece) position = { segmentLsn: piece.segmentLsn, offset: piece.offset + piece.length };
        if (piece) yield { appMetadata: logCopyPiece.encode({ ...piece, trimmedLsn }) };
        else if (trimmedLsn > toldLsn && position) yield { appMetadata: trimming(position, trimmedLsn) };
        else await more;
        toldLsn = trimmedLsn;
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  const running = run();
  return {
    get syncedLsn() {
      return syncedLsn;
    },
    get isConnected() {
      return isConnected;
    },
    get isFenced() {
      return isFenced;
    },
    wake: () => changed.wake(),
    async close() {
      stop.abort(new Error('the copy is not needed any more'));
      changed.wake();
      await running;
    },
  };
}

const isSame = (a: LogPosition | undefined, b: LogPosition | undefined): boolean =>
  a?.segmentLsn === b?.segmentLsn && a?.offset === b?.offset;

const trimming = (position: LogPosition, trimmedLsn: number): Uint8Array =>
  logCopyPiece.encode({ ...position, length: 0, throughLsn: 0, trimmedLsn, packed: new Uint8Array(0) });
