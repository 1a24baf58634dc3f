import { join } from 'node:path';
import type { ClusterState, LogEnd } from '@signaldb/protocol';
import type { FindPieces } from '@signaldb/wal';
import type { ClusterSide, ForwardedLog } from '../forward/forward-log.ts';
import type { BatchLimits } from '../forward/live-buffer.ts';
import type { AcceptorMetrics } from '../metrics.ts';
import { type CopyGroup, createCopyGroup } from './copy-group.ts';
import { startCopySender } from './copy-sender.ts';
import { findPieces } from './find-pieces.ts';
import { type KeptCopies, openKeptCopies } from './kept-copies.ts';
import { KnownHolders } from './known-holders.ts';
import { type LostOwners, watchLostOwners } from './lost-owners.ts';
import { createSharedPieces } from './shared-pieces.ts';

export interface LogCopiesOptions extends Omit<ForwardedLog, 'live'> {
  /** The copies are in the subfolder `copies/`. */
  readonly dataDir: string;
  readonly limits: BatchLimits;
  readonly cluster: Pick<ClusterSide, 'membership' | 'clients'>;
  readonly metrics: AcceptorMetrics;
}

/** Copies of this acceptor's WAL on other acceptors, and copies of their WALs here. */
export interface AcceptorCopies {
  readonly group: CopyGroup;
  readonly kept: KeptCopies;
  /** The ends of the WALs that this acceptor recovers from copies. */
  readonly recoveredEnds: readonly LogEnd[];
  /** By lost acceptor: the number of acknowledged records that were missing when its WAL was recovered here. */
  readonly lostRecords: ReadonlyMap<string, number>;
  /** Finds what this acceptor's WAL lacks in the copies on other acceptors. */
  readonly findPieces: FindPieces;
  /** Call this when this acceptor has joined the cluster. */
  start(): void;
  /** Calls the listener whenever more of the WAL has been copied. */
  onCopied(listener: () => void): void;
  /** Call this before the acceptor leaves the cluster. */
  close(): Promise<void>;
}

export async function openLogCopies(o: LogCopiesOptions): Promise<AcceptorCopies> {
  const { log, progress, config, controlPlane, limits } = o;
  const { membership, clients } = o.cluster;
  const listeners: (() => void)[] = [];
  const logger = o.logger.child({ logId: log.id });
  const kept = await openKeptCopies({
    dir: join(o.dataDir, 'copies'),
    fsync: config.logFsync,
    bytesMax: config.copiesBytesMax,
    epochOnRecord(logId) {
      const { revision, logs } = membership.state;
      return revision === 0 ? undefined : (logs.find((entry) => entry.logId === logId)?.copies?.epoch ?? 0);
    },
  });
  const pieces = createSharedPieces(log);
  const group = createCopyGroup({
    logId: log.id,
    durableLsn: () => log.durableLsn,
    committedLsn: () => progress.reached('iceberg_committed'),
    membership,
    controlPlane,
    copies: config.copies,
    waitMsMax: config.copyWaitMsMax,
    onChange() {
      for (const listener of listeners) listener();
    },
    logger,
    startSender: (sender) =>
      startCopySender({
        ...sender,
        log,
        pieces,
        logger,
        acceptorId: membership.serviceId,
        client() {
          const holder = membership.services('acceptor').find(({ serviceId }) => serviceId === sender.holderId);
          if (!holder) throw new Error(`acceptor ${sender.holderId} is not there`);
          return clients.get(holder.location);
        },
      }),
  });
  const stopWatching = progress.onChange(() => group.wake());
  const holders = new KnownHolders();
  const noteHolders = ({ logs }: Pick<ClusterState, 'logs'>) =>
    holders.note(logs.find(({ logId }) => logId === log.id)?.copies?.holders ?? []);
  let lostOwners: LostOwners | undefined;
  return {
    group,
    kept,
    get recoveredEnds() {
      return lostOwners?.ends ?? [];
    },
    get lostRecords() {
      return lostOwners?.lostRecords ?? new Map();
    },
    async *findPieces(missing) {
      if (!lostOwners) throw new Error('the acceptor has not joined its cluster yet');
      yield* findPieces({ membership, clients, log, holders: holders.ids, logger }, missing);
    },
    onCopied: (listener) => void listeners.push(listener),
    start() {
      noteHolders(membership.state);
      membership.onChange(noteHolders);
      const { recoverAfterMs, rebalanceDelayMs } = config;
      const parts = { kept, controlPlane, membership, clients, limits, metrics: o.metrics, logger: o.logger };
      lostOwners = watchLostOwners({ ...parts, recoverAfterMs, rebalanceDelayMs });
    },
    async close() {
      stopWatching();
      await Promise.all([group.close(), lostOwners?.close()]);
      await Promise.all([kept.close(), pieces.close()]);
    },
  };
}
