import { type DurabilityLevel, durabilityLevels, unreadAcksMax, type WriteAck } from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import type { CopyGroup } from '../copies/copy-group.ts';
import type { Progress, WriterLevel } from '../forward/progress.ts';

/** A batch that waits for a level. */
interface OpenBatch {
  readonly lsn: number;
  readonly tableUuid: string;
  readonly wanted: number;
  /** Whether it has been acknowledged at the levels below those of the writer. */
  isOnDisk: boolean;
}

/**
 * The acknowledgements of one stream. There is one for each batch and level, sent when the batch reaches the level. A
 * client that doesn't read them gets fewer: beyond `unreadAcksMax` of a level, an acknowledgement replaces the last one
 * of its level. It says the same, since all earlier batches are at least as safe. A batch that a writer couldn't store
 * in its table gets an acknowledgement with an error and reaches no further level.
 */
export interface AckQueue extends AsyncIterable<WriteAck> {
  /** Adds a batch that was appended. `durable` resolves when it is on disk. */
  track(lsn: number, durable: Promise<void>, wanted: DurabilityLevel, tableUuid?: string): void;
  /** Call this after the last batch. The queue ends when all batches have reached their level. */
  end(): void;
  /**
   * Call this if no further batch can be taken. The queue throws the error when all batches have reached their level or
   * have failed, so that the client knows which ones it doesn't have to repeat. It waits for `settleMsMax` at most.
   */
  fail(error: unknown): void;
  /** Ends the queue with an error, without waiting for any batch. */
  abort(error: unknown): void;
  /**
   * Resolves when the queue has room for another batch. While the object store is away, batches would otherwise fill the
   * memory long before they fill the WAL.
   */
  room(): Promise<void>;
  /** Aborts when no further batch may be taken, because one was refused or has failed, or the client has left. */
  readonly failed: AbortSignal;
}

export interface AckQueueOptions {
  readonly progress: Progress;
  /** Absent if the WAL has no copies on other acceptors. Then no acknowledgement names that level. */
  readonly copies?: Pick<CopyGroup, 'whenCopied'> | undefined;
  readonly now?: () => number;
  /** How long a stream that has failed waits for the acknowledgements of its earlier batches. Default: 10 s. */
  readonly settleMsMax?: number;
  /** How many batches may wait for a level. Default: 100,000. */
  readonly openMax?: number;
}

const writerLevels: readonly WriterLevel[] = ['object_storage', 'iceberg_committed'];

export function createAckQueue(options: AckQueueOptions): AckQueue {
  const { progress, copies, now = Date.now, settleMsMax = 10_000, openMax = 100_000 } = options;
  const waiting: WriteAck[] = [];
  /** The number of unread acknowledgements of each level, without those that have an error. */
  const unread = new Map<DurabilityLevel, number>();
  /** LSNs in ascending order, by the next level that they can reach. */
  const open: Record<WriterLevel, OpenBatch[]> = { object_storage: [], iceberg_committed: [] };
  let undecided = 0; // The number of batches that wait only for the disk or for copies.
  let isEnded = false;
  let isAborted = false;
  const failure = new AbortController();
  const { signal: failed } = failure;
  let settleTimer: NodeJS.Timeout | undefined;
  const changed = new WakeUp();
  const stop = progress.onChange(advance);

  function push(lsn: number, level: DurabilityLevel, error = ''): void {
    const ack = { lsn, durabilityLevel: level, timestampUs: now() * 1000, error };
    if (error === '') {
      const before = unread.get(level) ?? 0;
      if (before < unreadAcksMax) unread.set(level, before + 1);
      else ack.lsn = Math.max(lsn, removeLast(level)); // A repeated batch has an old LSN.
    }
    waiting.push(ack);
    changed.wake();
  }

  /** Removes the last unread acknowledgement of a level, and returns its LSN. */
  function removeLast(level: DurabilityLevel): number {
    const at = waiting.findLastIndex((ack) => ack.durabilityLevel === level && ack.error === '');
    return waiting.splice(at, 1)[0]!.lsn;
  }

  function take(): WriteAck {
    const ack = waiting.shift()!;
    if (ack.error === '') unread.set(ack.durabilityLevel, unread.get(ack.durabilityLevel)! - 1);
    return ack;
  }

  /** A client takes an acknowledgement for all earlier batches too, so a batch waits for those of other tables. */
  function advance(): void {
    for (const [i, level] of writerLevels.entries()) {
      const next = writerLevels[i + 1];
      const end = open[level].findIndex(
        ({ isOnDisk, tableUuid, lsn }) => !isOnDisk || lsn > progress.reachedBy(tableUuid, level),
      );
      const untilLsn = i === 0 ? Infinity : (open[writerLevels[i - 1]!][0]?.lsn ?? Infinity);
      const reached = open[level].slice(0, end < 0 ? undefined : end).filter(({ lsn }) => lsn < untilLsn);
      for (const batch of open[level].splice(0, reached.length)) {
        const refusal = progress.refusalOf(batch.tableUuid, batch.lsn);
        push(batch.lsn, refusal === undefined ? level : 'disk', refusal);
        if (refusal === undefined && next && batch.wanted >= durabilityLevels.indexOf(next)) insert(open[next], batch);
      }
    }
    changed.wake();
  }

  /** Acknowledges a batch that is on disk as replicated, if that is possible. */
  async function replicate(lsn: number, isRequired: boolean): Promise<void> {
    const isCopied = await copies!.whenCopied(lsn, isRequired).catch((error) => {
      if (isRequired) throw error;
      return false; // Rows in the object store are even safer.
    });
    if (isCopied) push(lsn, 'replicated');
  }

  const openCount = () => writerLevels.reduce((sum, level) => sum + open[level].length, undecided);
  const isSettled = () => openCount() === 0;

  return {
    track: (lsn, durable, wantedLevel, tableUuid = '') => {
      const wanted = durabilityLevels.indexOf(wantedLevel);
      push(lsn, 'memory');
      const batch: OpenBatch = { lsn, tableUuid, wanted, isOnDisk: false };
      const needsWriter = wanted >= durabilityLevels.indexOf('object_storage');
      if (needsWriter) {
        progress.awaitTable(tableUuid, lsn);
        insert(open.object_storage, batch);
      }
      if (wanted < durabilityLevels.indexOf('disk')) {
        durable.catch(fail);
        return;
      }
      if (!needsWriter) undecided++;
      const decided = () => {
        if (!needsWriter) undecided--;
        batch.isOnDisk = true;
        advance();
      };
      const lost = (error: unknown) => {
        if (needsWriter) open.object_storage = open.object_storage.filter((other) => other !== batch);
        else undecided--;
        fail(error);
      };
      durable.then(() => {
        push(lsn, 'disk');
        if (copies && wanted >= durabilityLevels.indexOf('replicated'))
          replicate(lsn, wantedLevel === 'replicated').then(decided, lost);
        else decided();
      }, lost);
    },
    end: () => {
      isEnded = true;
      changed.wake();
    },
    async room() {
      while (openCount() >= openMax && !failed.aborted) await changed.next;
    },
    fail,
    abort,
    failed,
    async *[Symbol.asyncIterator]() {
      try {
        for (;;) {
          while (waiting.length > 0) yield take();
          if (failed.aborted && (isAborted || isSettled())) throw failed.reason;
          if (isEnded && isSettled()) return;
          await changed.next;
        }
      } finally {
        clearTimeout(settleTimer);
        stop();
      }
    },
  };

  function fail(error: unknown): void {
    if (!failed.aborted) settleTimer = setTimeout(() => abort(error), settleMsMax).unref();
    failure.abort(error);
    changed.wake();
  }

  function abort(error: unknown): void {
    isAborted = true;
    failure.abort(error);
    changed.wake();
  }
}

/** The LSNs arrive almost in order. Only for a known idempotency key, the LSN is an old one. */
function insert(list: OpenBatch[], entry: OpenBatch): void {
  let at = list.length;
  while (at > 0 && list[at - 1]!.lsn > entry.lsn) at--;
  list.splice(at, 0, entry);
}
