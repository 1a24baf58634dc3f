import { addAbortListener } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { type ControlPlane, type FlightClients, type Membership, ping } from '@signaldb/cluster';
import { type GrpcError, Status } from '@signaldb/grpc';
import type { SeriesMemory } from '@signaldb/protocol';
import {
  callAction,
  commitMetrics,
  type LogBehind,
  type LogStreamAck,
  type LsnRange,
  type ServiceEntry,
  writerStopping,
} from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { aborted, createBackoff, orAfter, succeeds } from '@signaldb/runtime/async';
import type { Log } from '@signaldb/wal';
import { chooseWriter } from './choose-writer.ts';
import type { Coverage } from './coverage.ts';
import type { Chunk } from './live-buffer.ts';
import type { Progress } from './progress.ts';
import { watchForMove } from './rebalance.ts';
import type { WriterBacklog } from './writer-backlog.ts';
import { streamToWriter, type WriterStreamOptions } from './writer-stream.ts';

export interface ForwarderOptions {
  readonly log: Pick<Log, 'id' | 'trimmedLsn' | 'trim'>;
  /** Whether the WAL is so large that metrics shouldn't keep it from being trimmed. */
  readonly isLogLarge?: () => boolean;
  readonly controlPlane: Pick<ControlPlane, 'assignLog' | 'drainLog' | 'serviceStatus'>;
  /** Resolves when the control plane knows the WAL. */
  readonly registered: Promise<void>;
  readonly lostLsns: () => readonly LsnRange[];
  readonly coverage: Coverage | undefined;
  readonly membership: Membership;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly progress: Progress;
  readonly chunksAfter: WriterStreamOptions['chunksAfter'];
  readonly rebalanceDelayMs: number;
  /**
   * A writer that may have rows which this WAL lacks. As long as it is available, it gets the WAL first and commits
   * these rows before all others.
   */
  readonly formerWriterId?: string | undefined;
  readonly openMsMax?: number;
  readonly logger: Logger;
  /** Called when a writer takes the WAL, with the last LSN that each table covers, as far as the writer knows. */
  readonly onCommittedLsns?: (committedLsns: Readonly<Record<string, number>>) => void;
  readonly onSent?: (chunk: Chunk) => void;
  readonly onSeriesMemory?: (memory: SeriesMemory) => void;
  readonly onBreak?: () => void;
  readonly backlog?: WriterBacklog;
}

/** The writer that the WAL belongs to, and the epoch of this assignment. */
export interface Assignment {
  readonly writerId: string;
  readonly epoch: number;
}

/** Sends the WAL to one writer at a time, and trims what the writer has committed. */
export interface Forwarder {
  /** The last assignment. Undefined until the WAL was assigned for the first time. */
  readonly assignment: Assignment | undefined;
  /** Waits for an assignment for a while, because an acceptor that has just started gets one soon. */
  assigned(waitMs: number): Promise<Assignment | undefined>;
  /** Resolves when a writer has taken the WAL for the first time. */
  readonly opened: Promise<void>;
  /** Whether that has happened. */
  readonly wasOpened: boolean;
  /** Whether a stream to a writer is open. */
  readonly connected: boolean;
  /** Has the writer commit the rows up to an LSN soon. Otherwise, metrics wait for minutes. */
  askForCommit(lsn: number): void;
  /** Has the writer commit the rows of all tables up to an LSN now. Resolves with whether it has within this time. */
  commit(lsn: number, waitMsMax: number): Promise<boolean>;
  /** Ends the stream. If everything is committed, queries no longer need to ask for this WAL. May be called twice. */
  close(o: { readonly drained: boolean }): Promise<void>;
}

/** Longer than a lease, after which a lost writer isn't a candidate any more. */
const avoidMs = 10_000;
const askPauseMs = 100;
/** How long a WAL that moves to another writer waits for the commit of the present one. */
const moveCommitMsMax = 10_000;
/** The shortest time between two commits for the size of the WAL. */
const largeLogIntervalMs = 5000;

export function startForwarder(o: ForwarderOptions): Forwarder {
  const { log, membership, progress, logger } = o;
  const stop = new AbortController();
  let assignment: Assignment | undefined;
  const firstAssignment = Promise.withResolvers<void>();
  const firstOpening = Promise.withResolvers<void>();
  let connected = false;
  let wasOpened = false;
  /** Writers that can't be reached although their lease hasn't expired, and until when others are preferred. */
  const unreachable = new Map<string, number>();
  let closing: Promise<void> | undefined;
  let location = '';
  /** 0 while no commit is asked for. */
  let askedLsn = 0;
  /** Up to this LSN, all tables are asked for, and not only those of metrics. */
  let urgentLsn = 0;
  /** Whether the last attempt failed at the control plane, which says nothing about the writer. */
  let isUnassigned = false;
  /** Whether this acceptor has ended the stream, to move the WAL. */
  let isMoving = false;
  let largeLogMs = Number.NEGATIVE_INFINITY;

  const ownerAmong = (writers: readonly ServiceEntry[]) =>
    chooseWriter(membership.state, writers, { logId: log.id, writerId: assignment?.writerId });

  async function run(): Promise<void> {
    const backoff = createBackoff({ firstMs: 50, maxMs: 1000 });
    await Promise.race([o.registered, aborted(stop.signal)]).catch(() => {});
    while (!stop.signal.aborted) {
      const writer = await nextWriter();
      if (writer === undefined) return;
      try {
        await serve(writer, () => backoff.reset());
      } catch (error) {
        if (stop.signal.aborted) return;
        if (!connected && !isUnassigned) unreachable.set(writer.serviceId, performance.now() + avoidMs);
        const writerId = writer.serviceId;
        if (isLeaving(writer, error as GrpcError)) logger.info({ writerId }, 'the writer has left the cluster');
        else if (!isMoving) {
          logger.warn({ err: error, writerId }, 'the stream to the writer failed');
          o.onBreak?.();
        }
        o.coverage?.disconnected();
        o.backlog?.disconnected();
      }
      connected = false;
      if (isUnassigned && membership.registered) backoff.reset(); // Its leader may be changing.
      await backoff.wait(stop.signal);
    }
  }

  /** A writer that stops leaves the cluster, which closes its client, and ends its streams. Either may be noticed first. */
  const isLeaving = ({ serviceId }: ServiceEntry, { details }: GrpcError): boolean =>
    details === writerStopping || !membership.state.services.some((service) => service.serviceId === serviceId);

  /** The healthy writer to which the WAL belongs. Waits until there is one and this acceptor is registered. */
  async function nextWriter(): Promise<ServiceEntry | undefined> {
    const pick = () => {
      if (!membership.registered) return undefined;
      const former = membership.services('writer').find(({ serviceId }) => serviceId === o.formerWriterId);
      if (former && !wasOpened) return former;
      for (const [id, until] of unreachable) if (until < performance.now()) unreachable.delete(id);
      const others = membership.services('writer').filter(({ serviceId }) => !unreachable.has(serviceId));
      return ownerAmong(others) ?? ownerAmong(membership.services('writer'));
    };
    for (;;) {
      if (stop.signal.aborted) return undefined;
      const writer = pick();
      if (writer) return writer;
      await changeOf(membership, stop.signal, 500);
    }
  }

  async function serve(writer: ServiceEntry, onOpen: () => void): Promise<void> {
    const writerId = writer.serviceId;
    const assign = (behind?: LogBehind | null) =>
      o.controlPlane.assignLog({
        logId: log.id,
        acceptorId: membership.serviceId,
        writerId,
        renew: true, // The other side may still have an old stream.
        ...(behind !== undefined && { behind }),
      });
    isUnassigned = false;
    isMoving = false;
    // Queries wait for the assigned writer, so it has to be one that this acceptor reaches.
    await reach(writer);
    const { epoch } = await (o.coverage ? o.coverage.assign(assign) : assign()).catch((error: GrpcError) => {
      isUnassigned = error.code === Status.UNAVAILABLE || error.code === Status.DEADLINE_EXCEEDED;
      throw error;
    });
    assignment = { writerId, epoch };
    location = writer.location;
    firstAssignment.resolve();
    let sendingLsn = progress.reached('iceberg_committed');
    const moved = new AbortController();
    const move = watchForMove({
      ...{ writerId, membership, delayMs: o.rebalanceDelayMs, reach },
      owner: () => ownerAmong(membership.services('writer')),
      reachControlPlane: () => o.controlPlane.serviceStatus(membership.serviceId),
      commit: () => commit(sendingLsn, moveCommitMsMax),
      onDue({ serviceId }) {
        logger.info({ from: writerId, to: serviceId }, 'the log moves to another writer');
        unreachable.delete(serviceId);
        isMoving = true;
        moved.abort(new Error('the log moves to another writer'));
      },
    });
    try {
      await streamToWriter({
        client: o.clients.get(writer.location),
        logId: log.id,
        epoch,
        acceptorId: membership.serviceId,
        lostLsns: o.lostLsns(),
        committedLsn: () => progress.reached('iceberg_committed'),
        chunksAfter: o.chunksAfter,
        isAwaited: progress.isAwaited,
        isOverloaded: () => o.backlog?.hasRejected ?? false,
        signal: AbortSignal.any([stop.signal, moved.signal]),
        openMsMax: o.openMsMax ?? 10_000,
        onOpen: (committedLsns) => {
          o.onCommittedLsns?.(committedLsns);
          connected = true;
          wasOpened = true;
          firstOpening.resolve();
          onOpen();
          logger.info(
            { writerId, epoch, fromLsn: progress.reached('iceberg_committed') + 1 },
            'sending the log to a writer',
          );
        },
        onSending: (chunk) => {
          sendingLsn = chunk.throughLsn;
        },
        onSent: (chunk) => o.onSent?.(chunk),
        onAck(ack) {
          if (ack.seriesMemory) o.onSeriesMemory?.(ack.seriesMemory);
          else if (ack.isCrowded !== undefined) o.backlog?.setBackPressure(ack.isCrowded);
          else onAck(ack, sendingLsn);
        },
      });
    } finally {
      move.close();
      o.backlog?.setBackPressure(false);
      o.onSeriesMemory?.({ isShort: false, fullTenants: [] });
    }
  }

  async function reach({ location }: ServiceEntry): Promise<void> {
    if (!location.startsWith('inproc:')) await ping(o.clients.get(location), stop.signal);
  }

  function onAck({ lsn, durabilityLevel: level, error, tableUuid, firstLsn }: LogStreamAck, sendingLsn: number): void {
    if (lsn > sendingLsn) {
      logger.error({ lsn, level, sendingLsn }, 'ignored a confirmation of rows that were not sent to the writer');
      return;
    }
    if (error) {
      if (tableUuid !== undefined && firstLsn !== undefined)
        progress.refuse({ tableUuid, firstLsn, lastLsn: lsn, reason: error });
      logger.warn({ lsn, tableUuid, firstLsn, reason: error }, 'the writer could not store rows in their table');
      return;
    }
    if (tableUuid !== undefined) {
      if (level !== 'memory') progress.raiseTable(tableUuid, level, lsn);
      return;
    }
    o.backlog?.received(lsn);
    if (level === 'memory') {
      o.coverage?.received(lsn);
      if (!o.isLogLarge?.() || performance.now() - largeLogMs < largeLogIntervalMs) return;
      largeLogMs = performance.now();
      askForCommit(lsn);
      return;
    }
    progress.raise(level, lsn);
    if (level === 'iceberg_committed') {
      log.trim(lsn).catch((err) => logger.error({ err }, 'could not delete old parts of the log'));
    }
  }

  function askForCommit(lsn: number): void {
    const isAsking = askedLsn > 0;
    askedLsn = Math.max(askedLsn, lsn);
    if (!isAsking) void keepAsking();
  }

  function commit(lsn: number, waitMsMax: number): Promise<boolean> {
    urgentLsn = Math.max(urgentLsn, lsn);
    askForCommit(lsn);
    return succeeds(progress.committed(lsn, AbortSignal.timeout(waitMsMax)));
  }

  /** The writer may not have all rows yet, and the WAL may move to another one. */
  async function keepAsking(): Promise<void> {
    const { signal } = stop;
    while (progress.reached('iceberg_committed') < askedLsn && !signal.aborted) {
      const allTables = progress.reached('iceberg_committed') < urgentLsn;
      if (connected)
        await callAction(o.clients.get(location), commitMetrics, { logId: log.id, allTables }, { signal }).catch(
          (err) => logger.debug({ err }, 'the writer was not asked to commit'),
        );
      await pause(askPauseMs, undefined, { signal }).catch(() => {});
    }
    askedLsn = 0;
  }

  const running = run();

  return {
    get assignment() {
      return assignment;
    },
    async assigned(waitMs) {
      if (!assignment)
        await Promise.race([firstAssignment.promise, pause(waitMs, undefined, { signal: stop.signal })]).catch(
          () => {},
        );
      return assignment;
    },
    opened: firstOpening.promise,
    get wasOpened() {
      return wasOpened;
    },
    askForCommit,
    commit,
    get connected() {
      return connected;
    },
    close: ({ drained }) => {
      closing ??= (async () => {
        stop.abort(new Error('the acceptor is stopping'));
        await running;
        connected = false;
        if (!drained || !assignment) return;
        await o.controlPlane.drainLog({ logId: log.id, epoch: assignment.epoch }).catch((err) => {
          logger.warn({ err }, 'the log could not be marked as drained');
        });
      })();
      return closing;
    },
  };
}

/** Waits for the next change of the cluster, the signal, or a time limit, whichever comes first. */
async function changeOf(membership: Membership, signal: AbortSignal, ms: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const stop = membership.onChange(resolve);
  using _ = addAbortListener(signal, resolve);
  await orAfter(promise, ms);
  stop();
}
