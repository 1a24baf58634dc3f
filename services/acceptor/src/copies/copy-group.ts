import { setTimeout as pause } from 'node:timers/promises';
import { type ControlPlane, type Membership, rendezvous } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import type { LogCopies } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { Refusal } from '../refusal.ts';
import type { CopySender, CopySenderOptions } from './copy-sender.ts';

export interface CopyGroupOptions {
  readonly logId: string;
  /** The last record on this acceptor's disk. */
  readonly durableLsn: () => number;
  readonly committedLsn: () => number;
  /** Undefined until this acceptor has joined the cluster. */
  readonly membership: Pick<Membership, 'state' | 'serviceId' | 'services'>;
  readonly controlPlane: Pick<ControlPlane, 'copyLog'>;
  readonly startSender: (o: Pick<CopySenderOptions, 'holderId' | 'copiesEpoch' | 'onChange'>) => CopySender;
  /** How many acceptors should hold copies. */
  readonly copies: number;
  /** How long a write waits for a holder before another acceptor takes its place. */
  readonly waitMsMax: number;
  /** Called when `copiedLsn` has changed. */
  readonly onChange: () => void;
  readonly logger: Logger;
}

/**
 * The acceptors that hold copies of this acceptor's WAL. **As long as the control plane has any of them on record,
 * everything that was acknowledged is with the writer or on the disks of a majority**, which includes this acceptor. So
 * one of them can take its place.
 */
export interface CopyGroup {
  /** A majority has the records up to this LSN. Infinity if no acceptor is on record as a holder. */
  readonly copiedLsn: number;
  /** The holders on record, and how far their copies are. */
  readonly holders: readonly { readonly holderId: string; readonly syncedLsn: number }[];
  /** How many holders there should be. Fewer than configured if there aren't enough other acceptors. */
  readonly wanted: number;
  /**
   * Resolves when a majority has a record on disk. If no acceptor can hold a copy now, it resolves with false, or
   * rejects with a Refusal if `isRequired`.
   */
  whenCopied(lsn: number, isRequired: boolean): Promise<boolean>;
  /** Throws a Refusal if writes that need copies can't get them now. */
  check(): void;
  /** Call this when more records are on disk or were committed. */
  wake(): void;
  close(): Promise<void>;
}

interface Waiter extends PromiseWithResolvers<boolean> {
  readonly lsn: number;
  readonly isRequired: boolean;
  readonly sinceMs: number;
}

interface Stall {
  readonly run: number | undefined;
  readonly syncedLsn: number;
  readonly ticks: number;
}

const tickMs = 50;
/** A copy keeps up if it has what was on this disk this many ticks ago. */
const nearTicks = 4;
/** A holder whose copy lags and makes no progress for this time is replaced, even if no write waits for it. */
const stallMsMax = 5000;
/** How long an acceptor that was too slow isn't chosen again. */
const avoidMs = 30_000;
/** How long a write waits for a change of the record, after it has waited for a holder. */
const changeWaitMsMax = 4000;
/** A record that is older than the control plane's last answer counts as lost after this time. */
const recordLateMsMax = 1000;
/** How long to wait after a rejected change of the record. */
const retryMs = 500;
/** The same if the control plane is unavailable. Writes may be waiting, and its leader changes faster. */
const unavailableRetryMs = 100;

export function createCopyGroup(o: CopyGroupOptions): CopyGroup {
  const { membership } = o;
  const { logId, controlPlane, logger, waitMsMax } = o;
  const now = () => performance.now();
  const senders = new Map<string, CopySender>();
  /** The holders that the control plane has on record. Undefined until that is known. */
  let recorded: LogCopies | undefined;
  /** The epoch in the cluster's state, and since when it has been older than the one in `recorded`. */
  let seenEpoch = 0;
  let olderSinceMs: number | undefined;
  /** Changes of the record that may have taken effect, or still may. */
  let pending: (readonly string[])[] = [];
  let isChanging = false;
  let nextChangeMs = 0;
  /**
   * Acceptors that were too slow, and until when they aren't chosen. After a restart, an acceptor gets another chance.
   */
  const avoided = new Map<string, { readonly run: number | undefined; readonly untilMs: number }>();
  /** Copies that lag, and for how many ticks they have made no progress in this run of their holder. */
  const stalled = new Map<string, Stall>();
  let waiters: Waiter[] = [];
  /** Since when the first holder has been expected. */
  let formingSinceMs: number | undefined;
  /** The last record on disk at each of the last ticks. */
  const recentLsns: number[] = [];
  let isClosed = false;

  const holdersNow = () => recorded?.holders ?? [];
  const syncedLsnOf = (holderId: string) => senders.get(holderId)?.syncedLsn ?? 0;
  /** A control plane that was restored from a backup may not know the holders any more. */
  const isRecordLost = () => olderSinceMs !== undefined && now() - olderSinceMs >= recordLateMsMax;
  const isForming = () => formingSinceMs !== undefined && now() - formingSinceMs < waitMsMax;

  /** The highest LSN that more than half of this acceptor and the holders have on disk. */
  function majorityLsn(holders: readonly string[]): number {
    const lsns = [o.durableLsn(), ...holders.map(syncedLsnOf)].sort((a, b) => b - a);
    return lsns[Math.floor(lsns.length / 2)]!;
  }

  function copiedLsn(): number {
    if (!recorded) return o.committedLsn();
    const groups = [recorded.holders, ...pending].filter((holders) => holders.length > 0);
    if (groups.length === 0) return Number.POSITIVE_INFINITY;
    return Math.max(o.committedLsn(), Math.min(...groups.map(majorityLsn)));
  }

  /** Whether a record is copied. Undefined as long as that may change soon. */
  function outcomeOf({ lsn, isRequired }: Pick<Waiter, 'lsn' | 'isRequired'>, throughLsn: number): boolean | undefined {
    if (lsn <= o.committedLsn()) return isRequired || holdersNow().length > 0; // Rows in the object store are even safer.
    if (lsn > throughLsn) return undefined;
    if (holdersNow().length > 0) return true;
    return isRequired || isForming() ? undefined : false;
  }

  function settle(): void {
    if (waiters.length === 0) return;
    const throughLsn = copiedLsn();
    waiters = waiters.filter((waiter) => {
      const outcome = outcomeOf(waiter, throughLsn);
      if (outcome !== undefined) waiter.resolve(outcome);
      return outcome === undefined;
    });
  }

  function changed(): void {
    settle();
    o.onChange();
  }

  /** Rises with every start of an acceptor. */
  const runOf = (id: string) => membership.state.services.find(({ serviceId }) => serviceId === id)?.epoch;

  /** The acceptors that can hold copies now. */
  function candidates(): string[] {
    for (const [id, { run, untilMs }] of avoided) if (untilMs < now() || run !== runOf(id)) avoided.delete(id);
    return membership
      .services('acceptor')
      .map(({ serviceId }) => serviceId)
      .filter((id) => id !== membership.serviceId && !avoided.has(id));
  }

  /** Holders stay as long as possible. Other acceptors take free places. */
  function choose(): string[] {
    const available = candidates();
    const chosen = available.filter((id) => holdersNow().includes(id)).slice(0, o.copies);
    while (chosen.length < o.copies) {
      const left = available.filter((id) => !chosen.includes(id));
      const next = rendezvous(logId, left, (id) => id);
      if (next === undefined) break;
      chosen.push(next);
    }
    return chosen;
  }

  function keepSenders(chosen: readonly string[]): void {
    const copiesEpoch = () => recorded?.epoch ?? 0;
    for (const holderId of chosen) {
      if (!senders.has(holderId)) senders.set(holderId, o.startSender({ holderId, copiesEpoch, onChange: changed }));
    }
    const needed = new Set([...chosen, ...holdersNow(), ...pending.flat()]);
    for (const [id, sender] of senders) {
      if (needed.has(id)) continue;
      senders.delete(id);
      stalled.delete(id);
      sender.close().catch(() => {});
    }
  }

  /**
   * Puts other holders on record. From the beginning of the change, records count as copied only if a majority of the
   * new holders has them too. The record is changed when the new holders have all earlier records. So it doesn't matter
   * when exactly the change takes effect.
   */
  async function change(holders: readonly string[]): Promise<void> {
    const { holders: before, epoch } = recorded!;
    const copiesEpoch = isRecordLost() ? seenEpoch : epoch;
    pending.push(holders);
    const withdraw = () => {
      pending = pending.filter((each) => each !== holders);
    };
    const neededLsn = o.durableLsn();
    for (const untilMs = now() + waitMsMax; majorityLsn(holders) < neededLsn; await pause(5)) {
      if (!isClosed && now() < untilMs) continue;
      withdraw();
      return;
    }
    try {
      const acceptorId = membership.serviceId;
      const answer = await controlPlane.copyLog({ logId, acceptorId, copiesEpoch, holders });
      recorded = { holders, epoch: answer.epoch };
      pending = [];
    } catch (error) {
      if (isRefusal(error)) {
        withdraw();
        olderSinceMs = undefined; // The known state may only have been out of date.
      }
      throw error;
    }
    if (holders.length > 0) logger.info({ holders, before }, 'other acceptors hold copies of the log');
    else logger.warn({ before }, 'no other acceptor holds a copy of the log');
  }

  /** Others change the record too: when the WAL was recovered, or when the control plane was restored from a backup. */
  function learn(): boolean {
    const log = membership.state.logs.find((entry) => entry.logId === logId);
    if (!log || log.acceptorId !== membership.serviceId) return false;
    const { copies = { holders: [], epoch: 0 } } = log;
    if (!recorded || copies.epoch > recorded.epoch) {
      recorded = copies;
      pending = [];
    }
    seenEpoch = copies.epoch;
    olderSinceMs = seenEpoch < recorded.epoch ? (olderSinceMs ?? now()) : undefined;
    return true;
  }

  /** Whether the holder has what was on this disk a moment ago. */
  function isNear(holderId: string, nearLsn: number): boolean {
    return senders.get(holderId)?.isConnected === true && syncedLsnOf(holderId) >= nearLsn;
  }

  /**
   * Removes acceptors whose copies lag and make no progress: soon if a write waits for them, later if not. It counts
   * ticks and not time, because while this process is busy, it doesn't notice their progress either.
   */
  function avoidStalled(nearLsn: number): void {
    const oldest = waiters[0];
    const isWaitedFor = (id: string, lsn: number) =>
      oldest !== undefined && lsn < oldest.lsn && holdersNow().includes(id) && now() - oldest.sinceMs >= waitMsMax;
    for (const [holderId, { syncedLsn }] of senders) {
      const before = stalled.get(holderId);
      if (isNear(holderId, nearLsn)) {
        stalled.delete(holderId);
        continue;
      }
      const run = runOf(holderId);
      const ticks = before?.syncedLsn === syncedLsn && before.run === run ? before.ticks + 1 : 0;
      stalled.set(holderId, { run, syncedLsn, ticks });
      const ticksMax = (isWaitedFor(holderId, syncedLsn) ? Math.min(waitMsMax, stallMsMax) : stallMsMax) / tickMs;
      if (ticks < ticksMax || avoided.has(holderId)) continue;
      avoided.set(holderId, { run, untilMs: now() + avoidMs });
      stalled.delete(holderId);
      logger.warn({ holderId, syncedLsn, lsn: o.durableLsn() }, 'a copy of the log does not keep up');
    }
  }

  function review(): void {
    recentLsns.push(o.durableLsn());
    const nearLsn = recentLsns.length > nearTicks ? recentLsns.shift()! : recentLsns[0]!;
    avoidStalled(nearLsn);
    const chosen = choose();
    keepSenders(chosen);
    const before = holdersNow();
    if (before.length > 0) formingSinceMs = undefined;
    else if (chosen.length > 0) formingSinceMs ??= now();
    const holders = chosen.filter((id) => before.includes(id) || isNear(id, nearLsn));
    const isSame = holders.length === before.length && holders.every((id) => before.includes(id));
    const isFenced = [...before, ...chosen].some((id) => senders.get(id)?.isFenced);
    if (isChanging || now() < nextChangeMs || (isSame && !isFenced && !isRecordLost() && pending.length === 0)) return;
    isChanging = true;
    if (isFenced) nextChangeMs = now() + retryMs; // Until the holder knows the new epoch.
    change(holders)
      .catch((err) => {
        nextChangeMs = now() + (isRefusal(err) ? retryMs : unavailableRetryMs);
        logger.debug({ err }, 'could not record the acceptors that hold copies');
      })
      .finally(() => {
        isChanging = false;
        changed();
      });
  }

  function tick(): void {
    if (learn()) review();
    settle();
    while (waiters[0] && now() - waiters[0].sinceMs >= waitMsMax + changeWaitMsMax)
      waiters.shift()!.reject(new Refusal('not_copied', problem() ?? noMajority));
  }

  function problem(): string | undefined {
    if (holdersNow().length > 0 || isForming()) return undefined;
    return candidates().length === 0 ? noAcceptors : noMajority;
  }

  const timer = setInterval(tick, tickMs);
  timer.unref();

  return {
    get copiedLsn() {
      return copiedLsn();
    },
    get holders() {
      return holdersNow().map((holderId) => ({ holderId, syncedLsn: syncedLsnOf(holderId) }));
    },
    get wanted() {
      const others = membership.state.services.filter(
        ({ role, serviceId }) => role === 'acceptor' && serviceId !== membership.serviceId,
      );
      return Math.min(o.copies, others.length);
    },
    whenCopied(lsn, isRequired) {
      const outcome = outcomeOf({ lsn, isRequired }, copiedLsn());
      if (outcome !== undefined) return Promise.resolve(outcome);
      if (isClosed) return Promise.reject(closing());
      const waiter = { lsn, isRequired, sinceMs: now(), ...Promise.withResolvers<boolean>() };
      waiters.push(waiter);
      return waiter.promise;
    },
    check() {
      const reason = problem();
      if (reason) throw new Refusal('not_copied', reason);
    },
    wake() {
      for (const sender of senders.values()) sender.wake();
      settle();
    },
    async close() {
      isClosed = true;
      clearInterval(timer);
      for (const waiter of waiters.splice(0)) waiter.reject(closing());
      await Promise.all([...senders.values()].map((sender) => sender.close()));
    },
  };
}

const closing = () => new Refusal('closing', 'the acceptor is stopping');

const noAcceptors =
  'durability "replicated" needs copies on other acceptors, and there is none: start another acceptor, or use durability "disk"';
const noMajority =
  'durability "replicated" is not possible now: no majority of the acceptors that hold copies of this write-ahead log can be reached';

/** Whether the control plane has refused a change, so that it certainly doesn't take effect. */
function isRefusal(error: unknown): boolean {
  const refusals: readonly number[] = [
    Status.FAILED_PRECONDITION,
    Status.ABORTED,
    Status.NOT_FOUND,
    Status.INVALID_ARGUMENT,
    Status.UNIMPLEMENTED,
  ];
  return error instanceof GrpcError && refusals.includes(error.code);
}
