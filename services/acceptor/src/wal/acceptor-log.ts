import { join } from 'node:path';
import type { Logger } from '@signaldb/runtime';
import { type FindPieces, type Log, openLog } from '@signaldb/wal';
import type { AcceptorConfig } from '../config.ts';
import type { AcceptorMetrics } from '../metrics.ts';
import { otlpRecordKinds, recordKinds } from './log-record.ts';

export interface AcceptorLogOptions {
  readonly config: AcceptorConfig;
  /** The WAL is in the subfolder `wal/`. */
  readonly dataDir: string;
  readonly logger: Logger;
  readonly metrics: AcceptorMetrics;
  /** The cluster's time, which is stored with each record. 0 until it is known. */
  readonly now: () => number;
  /** Called when the WAL can't be written any more. */
  readonly fail: (error: unknown) => void;
}

/** The copies of a WAL, which are opened after it. */
interface Copies {
  readonly findPieces: FindPieces;
  readonly group: { wake(): void };
}

export interface AcceptorLog {
  readonly log: Log;
  /** How many acknowledged records have become unreadable and are in no copy. */
  lostRecords(): number;
  countLost(records: number): void;
  /** From now on, new records are copied, and damaged ones are looked for in the copies. */
  useCopies(copies: Copies): void;
}

/** The id under which the WAL's own acceptor registers. */
export const acceptorIdOf = (logId: string): string => `acceptor-${logId}`;

/** Recovers the acceptor's write-ahead log, and reports what is damaged or missing. */
export async function openAcceptorLog(options: AcceptorLogOptions): Promise<AcceptorLog> {
  const { config, dataDir, logger, metrics, now, fail } = options;
  let copies: Copies | undefined;
  let lostRecords = 0;
  const countLost = (records: number) => {
    lostRecords += records;
    metrics.lostRecords.inc(records);
  };
  const started = performance.now();
  const log = await openLog({
    dir: join(dataDir, 'wal'),
    bytesMax: config.logBytesMax,
    segmentBytesMax: Math.min(config.logSegmentBytesMax, Math.floor(config.logBytesMax / 2)),
    queueBytesMax: config.logQueueBytesMax,
    retainMs: config.logRetainMs,
    kinds: recordKinds,
    idempotencyKeysMax: config.idempotencyKeysMax,
    separateKeys: { kinds: otlpRecordKinds, keysMax: config.repeatsMax, ageMsMax: config.repeatMsMax },
    fsync: config.logFsync,
    async *findPieces(missing) {
      if (copies) yield* copies.findPieces(missing);
    },
    now,
    onCommit: ({ bytes, syncSeconds }) => {
      metrics.commitBytes.inc(bytes);
      metrics.fsyncSeconds.observe(syncSeconds);
      copies?.group.wake();
    },
    onBroken: (part) => {
      metrics.brokenParts.inc();
      countLost(part.missing?.records ?? 0);
      logger.error({ ...part }, 'a part of the log is damaged, and no copy has it');
    },
    onFailed: (err) => {
      logger.fatal({ err }, 'the log failed');
      fail(err);
    },
  });
  const { recovery } = log;
  const ms = Math.round(performance.now() - started);
  for (const part of recovery.broken) {
    metrics.brokenParts.inc();
    logger.error({ ...part }, 'a part of the log is damaged; it is kept aside');
  }
  for (const gap of recovery.missing) logger.error({ ...gap }, 'a part of the log is missing');
  const { records, tornBytes, segments } = recovery;
  logger.info(
    { logId: log.id, firstLsn: log.firstLsn, nextLsn: log.nextLsn, records, segments, tornBytes, ms },
    'log recovered',
  );
  return {
    log,
    lostRecords: () => lostRecords,
    countLost,
    useCopies(opened) {
      copies = opened;
    },
  };
}
