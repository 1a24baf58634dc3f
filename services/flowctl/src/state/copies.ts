import { isRecovered } from '@signaldb/protocol';
import { type CommandOf, done, type Outcome, refused, type Step } from './command.ts';
import { emptyLog, type FlowState, type LogRecord, withLog } from './state.ts';

type Offers = LogRecord['offers'];

/**
 * The first epoch of a WAL that only the holder of a copy knows. Writers may still know the WAL, with a lower epoch.
 */
const unknownLogEpoch = 1000;

/**
 * Returns the epoch of the copies. It always rises, so that holders that have offered their copies accept writes of the
 * WAL again.
 */
export function copyLog(state: FlowState, command: CommandOf<'copy-log'>): Step<number> {
  const { logId, acceptorId, copiesEpoch, holders } = command;
  const held = state.logs.get(logId);
  if (!held) return [state, refused('NOT_FOUND', `There is no log "${logId}".`)];
  if (held.acceptorId !== acceptorId) return [state, heldByOther(held)];
  // While the acceptor counts as lost, holders offer their copies for a recovery. Its next heartbeat ends that, and it can ask again.
  if (!state.services.get(acceptorId)?.healthy)
    return [state, refused('FAILED_PRECONDITION', `The acceptor "${acceptorId}" isn't healthy.`)];
  if (held.copies.epoch !== copiesEpoch) {
    const message = `The copies of the log "${logId}" are at epoch ${held.copies.epoch}, not ${copiesEpoch}.`;
    return [state, refused('ABORTED', message)];
  }
  const epoch = copiesEpoch + 1;
  return [withLog(state, { ...held, copies: { holders, epoch }, offers: [], isRestored: false }), done(epoch)];
}

/**
 * A holder offers its copy because the WAL's acceptor is gone. From then on, it accepts no more writes of this epoch.
 * When every majority that the acceptor may have relied on has a member among the offering holders, the longest copy
 * has everything that was acknowledged as replicated, and its holder gets the WAL. Refused with ALREADY_EXISTS if
 * everything in the copy is committed.
 */
export function offerCopy(state: FlowState, command: CommandOf<'offer-copy'>): Step<void> {
  const { logId, holderId, copiesEpoch, lastLsn } = command;
  const held = recordFor(state, command);
  const { holders, epoch } = held.copies;
  if (epoch !== copiesEpoch)
    return [
      state,
      refused('FAILED_PRECONDITION', `The copies of the log "${logId}" are at epoch ${epoch}, not ${copiesEpoch}.`),
    ];
  const offers = [...held.offers.filter((offer) => offer.holderId !== holderId), { holderId, lastLsn }];
  const next = { ...held, offers };
  if (state.services.get(held.acceptorId)?.healthy) return offerToHealthy(state, next, holderId);
  const isNews = held.isRestored === true && lastLsn > held.recoveredLsn;
  if (held.drained && holders.length === 0 && !isNews)
    return [state, refused('ALREADY_EXISTS', `Everything in the copy of the log "${logId}" is committed.`)];
  // Other acceptors may have an old copy. It is used only if an operator gives up the rows that it lacks.
  const ofHolders = offers.filter((offer) => holders.includes(offer.holderId));
  // Nothing is appended to a WAL during its recovery. One copy is enough if it has everything that the chosen copy had.
  const isEnough = isRecovered(held)
    ? ofHolders.some((offer) => offer.lastLsn >= held.recoveredLsn)
    : ofHolders.length >= offersNeeded(holders.length);
  return [withLog(state, isNews || isEnough ? recovered(next) : next), done(undefined)];
}

/** The record can only be older than the holder's copy, or missing, if the state was restored from a backup. */
function recordFor(state: FlowState, { logId, copiesEpoch }: CommandOf<'offer-copy'>): LogRecord {
  const held = state.logs.get(logId);
  if (held && copiesEpoch <= held.copies.epoch) return held;
  const known = held ?? { ...emptyLog(logId), epoch: unknownLogEpoch };
  return { ...known, copies: { ...known.copies, epoch: copiesEpoch }, isRestored: true };
}

/**
 * While one holder recovers the WAL, the others offer their copies too. One of them gets the WAL if the first holder
 * can't recover it and therefore offers its own copy again. After a restore from a backup, nobody knows which copy is
 * the longest, so a longer one takes the WAL over.
 */
function offerToHealthy(state: FlowState, log: LogRecord, holderId: string): Step<void> {
  const { logId, acceptorId, offers, recoveredLsn } = log;
  if (!isRecovered(log))
    return [state, refused('FAILED_PRECONDITION', `The acceptor "${acceptorId}" of the log "${logId}" is healthy.`)];
  if (holderId !== acceptorId) {
    const isLonger = log.isRestored === true && offers.at(-1)!.lastLsn > recoveredLsn;
    return [withLog(state, isLonger ? recovered(log) : log), done(undefined)];
  }
  const others = ofPresentHolders(state, offers).filter(
    (offer) => offer.holderId !== holderId && offer.lastLsn >= recoveredLsn,
  );
  if (others.length > 0) return [withLog(state, recovered(log, others)), done(undefined)];
  const message = `No other acceptor has offered a copy of the log "${logId}" with everything that this one has.`;
  return [state, refused('FAILED_PRECONDITION', message)];
}

/** Offers of holders that are healthy. */
export function ofPresentHolders(state: FlowState, offers: Offers): Offers {
  return offers.filter(({ holderId }) => state.services.get(holderId)?.healthy);
}

/** How many holders are needed so that every majority of the acceptor and its holders includes one of them. */
function offersNeeded(holders: number): number {
  const members = holders + 1;
  const majority = Math.floor(members / 2) + 1;
  return members - majority + 1;
}

/**
 * Assigns the WAL to a holder of the longest copy that was offered. From now on, readers ask that acceptor. All holders
 * keep their copies until everything is committed. If the chosen holder is lost too, another copy of the same length
 * takes its place, or a shorter one if an operator gives up the rest.
 */
export function recovered(log: LogRecord, offers = log.offers): LogRecord {
  const longest = offers.reduce((a, b) => (b.lastLsn > a.lastLsn ? b : a));
  const holders = [...new Set([...log.copies.holders, longest.holderId])];
  const copies = { holders, epoch: log.copies.epoch + 1 };
  return {
    ...log,
    acceptorId: longest.holderId,
    drained: false,
    copies,
    offers: [],
    recoveredLsn: longest.lastLsn,
  };
}

/**
 * The WAL's own acceptor opens it, and nobody else does. If it has everything that the copy has, it gets the WAL back
 * from the holder. So it can accept writes again without waiting for a writer and the object store.
 */
export function returned(held: LogRecord | undefined, nextLsn: number): LogRecord | undefined {
  if (!held || !isRecovered(held) || nextLsn <= held.recoveredLsn) return held;
  const copies = { ...held.copies, epoch: held.copies.epoch + 1 };
  return { ...held, acceptorId: '', epoch: held.epoch + 1, copies, offers: [] };
}

/** Why an acceptor can't have a WAL that another one is recovering. */
export function refusalDuringRecovery(held: LogRecord | undefined, acceptorId: string): Outcome<never> | undefined {
  return held && isRecovered(held) && held.acceptorId !== acceptorId ? heldByOther(held) : undefined;
}

function heldByOther({ logId, acceptorId }: LogRecord): Outcome<never> {
  return refused(
    'FAILED_PRECONDITION',
    `The acceptor "${acceptorId}" has the log "${logId}", and commits its rows from a copy.`,
  );
}
