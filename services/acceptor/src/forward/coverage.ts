import { type ControlPlane, refusesConnections } from '@signaldb/cluster';
import { type GrpcError, Status } from '@signaldb/grpc';
import { isBehind, type LogBehind, type LogEntry, type LogTable } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { Semaphore } from '@signaldb/runtime/async';
import { Refusal } from '../refusal.ts';
import type { Uncommitted } from './uncommitted.ts';

/**
 * Ensures that **queries find everything that this acceptor acknowledges, or name it as missing, even if the acceptor
 * disappears the next moment.** A write is covered when the writer has received it, or when the control plane has on
 * record that the acceptor's disk alone may have rows of its tables. Used if acceptor and writer are different
 * processes.
 */
export interface Coverage {
  /** Throws a Refusal if rows of these tables couldn't be acknowledged now. */
  check(tables: readonly LogTable[]): void;
  /** Why rows of tables without recent writes would be refused now. Undefined if they would be accepted. */
  problem(): string | undefined;
  /** Call this before the WAL goes to a writer, if the WAL has got records from a copy that it had lost. */
  found(throughLsn: number): void;
  /** Call this when rows were appended to the WAL. */
  logged(lsn: number, written: WrittenRows): void;
  /** Resolves when the rows of an LSN are covered. Rejects with a Refusal if that takes too long. */
  whenCovered(lsn: number, tables: readonly LogTable[]): Promise<void>;
  /** Assigns the WAL to a writer. `assignLog` is called with the tables that the writer lacks rows of at first. */
  assign(assignLog: (behind: LogBehind | null) => Promise<Epoch>): Promise<Epoch>;
  /** Call this when the writer has received everything up to an LSN. */
  received(lsn: number): void;
  /** Call this when more of the WAL was copied. */
  copied(): void;
  /** Call this when the stream to the writer broke. What the writer had received may be lost with it. */
  disconnected(): void;
  close(): void;
}

export interface WrittenRows {
  readonly tables: readonly LogTable[];
  readonly rows: number;
  readonly bytes: number;
}

interface Epoch {
  readonly epoch: number;
}

type LogRecord = Pick<LogEntry, 'epoch' | 'behind' | 'writerHasRows'>;

export interface CoverageOptions {
  readonly logId: string;
  readonly controlPlane: Pick<ControlPlane, 'reportLog'>;
  /** Returns the epoch of the WAL's record. Called if it differs from the one that this acceptor knows. */
  readonly readEpoch: () => Promise<number>;
  /**
   * The WAL's record in the last known state of the cluster, which may be out of date. `null` if the state has no
   * record, `undefined` before the first state.
   */
  readonly lastRecord: () => LogRecord | null | undefined;
  readonly uncommitted: Uncommitted;
  readonly committedLsn: () => number;
  readonly nextLsn: () => number;
  /**
   * Holders of copies have the rows up to this LSN, so these survive the loss of this disk. Default: there are no
   * copies, and the record says so.
   */
  readonly copiedLsn?: () => number;
  /** Sends the waiting rows. */
  readonly flush: () => void;
  /** Whether further requests wait to be decoded. */
  readonly areRequestsWaiting?: () => boolean;
  /** How long a write waits for the writer before the WAL is reported as behind. */
  readonly writerWaitMsMax: number;
  readonly logger: Logger;
}

interface Waiter extends PromiseWithResolvers<void> {
  readonly lsn: number;
  readonly tables: readonly LogTable[];
  readonly since: number;
}

const tickMs = 50;
/** The share of its wait for the writer that a write may spend waiting for further requests. */
const burstShare = 1 / 6;
/** How long a write waits for the control plane, after it has waited for the writer. */
const reportWaitMsMax = 3000;
/** How often the number of rows at risk is reported while the WAL is behind. */
const repeatMs = 2000;
/** How long to wait after a failed report. */
const retryMs = 100;

export function createCoverage(o: CoverageOptions): Coverage {
  const { logId, uncommitted, logger, copiedLsn = () => Number.POSITIVE_INFINITY } = o;
  const now = () => performance.now();
  let epoch: number | undefined;
  let waiters: Waiter[] = [];
  let receivedLsn = 0;
  /** Whether a stream to a writer is open, and the writer receives rows. */
  let hasWriter = false;
  /** Whether the record says that the writer has rows. Its receipts count only then. */
  let isWriterOnRecord = false;
  /**
   * Whether the writer is too slow or its stream broke. Then rows are acknowledged when they are on this disk and their
   * tables are on record.
   */
  let isAlone = false;
  /** What is certainly on record. Rows of its tables may be acknowledged at once. */
  let onRecord: LogBehind | null = null;
  /** Rows up to this LSN may have been acknowledged before the writer received them. */
  let aloneThroughLsn = 0;
  /** Whether the record may name tables whose rows the writer has received since. */
  let isRecordStale = false;
  /** The last report of this acceptor. Undefined while it isn't certain that it is on record. */
  let expected: LogRecord | undefined;
  /** Whether the record already differed from the expected one at the last check. */
  let isUnexpected = false;
  let nextCheckAt = 0;
  let isReporting = false;
  let nextReportAt = 0;
  /**
   * The number of reports that failed in a row. A single one may have failed with its connection, so only the next one
   * shows the reason.
   */
  let failures = 0;
  let failingSince = 0;
  /** Whether nothing listens at the control plane's address. Then it can't tell queries that the WAL is in sync. */
  let isControlPlaneDown = false;
  /** The last LSN that was sent. The next chunk waits for its receipt, and grows in the meantime. */
  let sentLsn: number | undefined;
  /** The end of the WAL some time ago, which shows how far the writer is behind. */
  let lagProbe: { readonly lsn: number; readonly at: number } | undefined;
  let isClosed = false;
  /** Changes of the record run one after another. */
  const changes = new Semaphore();

  /**
   * The control plane may be running and tell queries that nothing is missing, while this acceptor can't reach it. At
   * first, writes wait instead, because its leader may be changing.
   */
  const isIsolated = () => isAlone && failures > 1 && !isControlPlaneDown && now() - failingSince >= reportWaitMsMax;
  const isOnRecord = (tables: readonly LogTable[]) => tables.every((table) => isBehind({ behind: onRecord }, table));

  function isCovered(lsn: number, tables: readonly LogTable[]): boolean {
    if (lsn <= o.committedLsn() || (isWriterOnRecord && lsn <= receivedLsn)) return true;
    if (!isOnRecord(tables) && !(isAlone && isControlPlaneDown)) return false;
    if (lsn > copiedLsn()) return false;
    aloneThroughLsn = Math.max(aloneThroughLsn, lsn);
    return true;
  }

  function settle(): void {
    waiters = waiters.filter((waiter) => {
      const isDone = isCovered(waiter.lsn, waiter.tables);
      if (isDone) waiter.resolve();
      return !isDone;
    });
  }

  /** Requests are decoded one at a time. Those of a burst still share a batch, if that delays none of them much. */
  const isSendDue = (): boolean =>
    waiters.length > 0 && (!o.areRequestsWaiting?.() || now() - waiters[0]!.since >= o.writerWaitMsMax * burstShare);

  function send(): void {
    if (sentLsn !== undefined || !isSendDue()) return;
    sentLsn = o.nextLsn() - 1;
    setImmediate(o.flush); // Includes everything else that arrives in this iteration of the event loop.
  }

  async function report(): Promise<void> {
    const isInSync = !isAlone && receivedLsn >= aloneThroughLsn;
    const writerHasRows = hasWriter;
    if (!isAlone && !isInSync && isWriterOnRecord) return;
    const behind = isInSync ? null : uncommitted.after(Math.max(receivedLsn, o.committedLsn()), Date.now());
    // Until the answer arrives, either of the two records may be valid.
    onRecord = inBoth(onRecord, behind);
    isRecordStale = true;
    expected = undefined;
    epoch ??= await o.readEpoch();
    try {
      await o.controlPlane.reportLog({ logId, epoch, behind, writerHasRows });
    } catch (error) {
      if ((error as GrpcError).code === Status.FAILED_PRECONDITION) epoch = undefined;
      throw error;
    }
    expected = { epoch, behind, writerHasRows };
    isRecordStale = behind !== null;
    isWriterOnRecord = writerHasRows && hasWriter;
    if (isAlone) onRecord = behind;
    settle();
  }

  function reportNow(): void {
    if (isReporting || isClosed) return;
    isReporting = true;
    changes
      .run(report)
      .then(
        () => {
          failures = 0;
          isControlPlaneDown = false;
          nextReportAt = now() + (waiters.length > 0 ? retryMs : repeatMs);
        },
        (error) => {
          if (failures === 0) failingSince = now();
          if (failures++ === 0) logger.warn({ reason: error.message }, 'the state of the log could not be reported');
          isControlPlaneDown = refusesConnections(error);
          nextReportAt = now() + retryMs;
          settle();
        },
      )
      .finally(() => {
        isReporting = false;
      });
  }

  /**
   * The record may differ from the last one that this acceptor has reported: a request that timed out can still take
   * effect later, and the control plane may have been restored from a backup. Then nothing counts as on record until it
   * is reported again.
   */
  function checkRecord(at: number): void {
    if (at < nextCheckAt) return;
    const record = expected && o.lastRecord();
    const wasUnexpected = isUnexpected;
    isUnexpected = record !== undefined && !(record && isSameRecord(record, expected!));
    if (!isUnexpected || !wasUnexpected) return; // The newest record may not have arrived yet.
    nextCheckAt = at + repeatMs; // It may also be late because the connection that brings it is broken.
    logger.warn(
      { record, expected },
      'the record of the write-ahead log at the control plane differs from the last report; reporting it again',
    );
    epoch = undefined;
    expected = undefined;
    onRecord = null;
    isWriterOnRecord = false;
    isRecordStale = true;
    nextReportAt = 0;
  }

  function tick(): void {
    const at = now();
    checkRecord(at);
    if (!isAlone && waiters[0] && at - waiters[0].since >= o.writerWaitMsMax) {
      isAlone = true;
      nextReportAt = 0;
      logger.warn(
        { receivedLsn },
        'the writer does not keep up: writes are acknowledged when they are only on this disk',
      );
    }
    if (isAlone) lagProbe ??= { lsn: o.nextLsn() - 1, at };
    if (isAlone || isSendDue()) o.flush(); // The last check may have been before the stream was ready.
    if ((isAlone || isRecordStale) && at >= nextReportAt) reportNow();
    while (waiters[0] && at - waiters[0].since >= o.writerWaitMsMax + reportWaitMsMax)
      waiters.shift()!.reject(isolated());
  }

  /** A writer keeps up if it receives new rows within half the time that writes wait for it. */
  function measure(): void {
    if (!lagProbe || receivedLsn < lagProbe.lsn) return;
    const lagMs = now() - lagProbe.at;
    lagProbe = undefined;
    if (!isAlone || lagMs > Math.max(o.writerWaitMsMax / 2, 2 * tickMs)) return;
    isAlone = false;
    onRecord = null;
    logger.info({ receivedLsn }, 'the writer keeps up again');
  }

  const timer = setInterval(tick, tickMs);
  timer.unref();

  return {
    check(tables) {
      if (isIsolated() && !isOnRecord(tables)) throw isolated();
    },
    problem: () => (isIsolated() ? isolated().message : undefined),
    found: (throughLsn) => uncommitted.addUnknown(throughLsn),
    logged: (lsn, { tables, rows, bytes }) => uncommitted.add(lsn, tables, rows, bytes),
    whenCovered(lsn, tables) {
      if (isCovered(lsn, tables)) return Promise.resolve();
      if (isClosed) return Promise.reject(closing());
      const waiter = { lsn, tables, since: now(), ...Promise.withResolvers<void>() };
      waiters.push(waiter);
      if (isAlone && failures === 0) reportNow();
      send();
      return waiter.promise;
    },
    assign: (assignLog) =>
      changes.run(async () => {
        onRecord = null;
        hasWriter = false;
        isWriterOnRecord = false;
        receivedLsn = 0;
        sentLsn = undefined;
        lagProbe = undefined;
        aloneThroughLsn = o.nextLsn() - 1;
        const committedLsn = o.committedLsn();
        const behind = uncommitted.after(committedLsn, Date.now());
        isRecordStale = true;
        expected = undefined;
        const assigned = await assignLog(behind);
        ({ epoch } = assigned);
        expected = { epoch, behind, writerHasRows: false };
        receivedLsn = committedLsn;
        isRecordStale = behind !== null;
        if (isAlone) onRecord = behind;
        settle();
        return assigned;
      }),
    received(lsn) {
      receivedLsn = Math.max(receivedLsn, lsn);
      hasWriter = true;
      if (sentLsn !== undefined && lsn >= sentLsn) sentLsn = undefined;
      measure();
      settle();
      send();
      if (!isWriterOnRecord || (isRecordStale && !isAlone && receivedLsn >= aloneThroughLsn)) reportNow();
    },
    copied() {
      if (isAlone) settle();
    },
    disconnected() {
      receivedLsn = 0;
      sentLsn = undefined;
      lagProbe = undefined;
      hasWriter = false;
      isWriterOnRecord = false;
      isAlone = true;
      reportNow();
    },
    close() {
      isClosed = true;
      clearInterval(timer);
      for (const waiter of waiters.splice(0)) waiter.reject(closing());
    },
  };
}

const closing = () => new Refusal('closing', 'the acceptor is stopping');

const isolated = () =>
  new Refusal('isolated', 'neither a writer nor the control plane can be reached: queries would not find these rows');

function isSameRecord(a: LogRecord, b: LogRecord): boolean {
  const tablesOf = ({ behind }: LogRecord) =>
    behind === null
      ? null
      : behind.tables?.map(({ tenant, table, tableUuid }) => `${tenant}/${tableUuid || table}`).join();
  return a.epoch === b.epoch && a.writerHasRows === b.writerHasRows && tablesOf(a) === tablesOf(b);
}

/** What two records have in common. */
function inBoth(a: LogBehind | null, b: LogBehind | null): LogBehind | null {
  if (a === null || b === null) return null;
  if (a.tables === undefined) return b;
  return { ...a, tables: a.tables.filter((table) => isBehind({ behind: b }, table)) };
}
