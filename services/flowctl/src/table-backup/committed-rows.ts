import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlPlane } from '@signaldb/cluster';
import { backupRole, emptyClusterState, isRecovered, type LogEntry, serviceInfo } from '@signaldb/protocol';

/** The pause between two looks at the heartbeats grows with the wait. */
const pauseMs = (waitedMs: number): number => Math.min(500, 5 + waitedMs / 10);
/** The first heartbeat that arrives may have been sent before. */
const beatsAwaited = 2;

export interface WaitOptions {
  readonly plane: ControlPlane;
  readonly waitMsMax: number;
  readonly signal: AbortSignal;
}

interface Acceptor {
  beatMs: number;
  beats: number;
  /** The last record that it had accepted, perhaps only in memory. */
  lastLsn?: number | undefined;
  /** The LSN that has to be committed. It is set when `lastLsn` is on disk, or was refused because the disk was full. */
  lsn?: number | undefined;
}

/**
 * Waits until all rows that were accepted before the call are committed, according to the acceptors' heartbeats. The rows
 * of acceptors that are gone are committed when their write-ahead logs count as drained. Returns false if that takes too
 * long.
 */
export async function rowsAreCommitted(options: WaitOptions): Promise<boolean> {
  const { plane } = options;
  const serviceId = `${backupRole}-${randomUUID()}`;
  // Metrics wait minutes for their commit, unless writers see a backup among the services. Acceptors then report more often.
  const announce = () =>
    plane
      .heartbeat({ serviceId, epoch: 0, metrics: {} })
      .catch(() => plane.register(serviceInfo({ serviceId, role: backupRole })))
      // With a user's account, the registration counts, but the client throws because it gets no cluster key.
      .catch(() => undefined);
  try {
    return await waitForCommits(options, announce);
  } finally {
    await plane.unregister(serviceId).catch(() => undefined); // Otherwise, its lease expires.
  }
}

async function waitForCommits(
  { plane, waitMsMax, signal }: WaitOptions,
  announce: () => Promise<unknown>,
): Promise<boolean> {
  const { services, logs } = await plane.currentState(emptyClusterState);
  const waiting = new Map<string, Acceptor | undefined>(
    services.flatMap(({ role, serviceId }) => (role === 'acceptor' ? [[serviceId, undefined]] : [])),
  );
  const isLeft = (log: LogEntry) => !log.drained && (isRecovered(log) || !waiting.has(log.acceptorId));
  const left = new Set(logs.filter(isLeft).map(({ logId }) => logId));
  for (
    const startedMs = performance.now();
    ;
    await sleep(pauseMs(performance.now() - startedMs), undefined, { signal })
  ) {
    for (const { serviceId, lastHeartbeatMs: beatMs, metrics } of await plane.listServices()) {
      if (!waiting.has(serviceId)) continue;
      const acceptor = waiting.get(serviceId) ?? { beatMs, beats: 0 };
      waiting.set(serviceId, acceptor);
      if (acceptor.beatMs !== beatMs) acceptor.beats++;
      acceptor.beatMs = beatMs;
      if (acceptor.beats < beatsAwaited) continue;
      acceptor.lastLsn ??= metrics.last_lsn;
      const isWriting = metrics.settled_lsn! < acceptor.lastLsn!;
      if (!isWriting) acceptor.lsn ??= metrics.durable_lsn;
      if (metrics.committed_lsn! >= acceptor.lsn!) waiting.delete(serviceId);
    }
    const { logs: now } = await plane.currentState(emptyClusterState);
    const isDone = now.every((log) => log.drained || !left.has(log.logId));
    if (waiting.size === 0 && isDone) return true;
    if (performance.now() - startedMs > waitMsMax) return false;
    await announce();
  }
}
