import { behindInAnyTable, isRecovered, type LogBehind, type OpenedLog } from '@signaldb/protocol';
import { type CommandOf, done, type Outcome, refused, type Step } from './command.ts';
import { ofPresentHolders, recovered, refusalDuringRecovery, returned } from './copies.ts';
import { emptyLog, type FlowState, type LogRecord, noCopies, withLog } from './state.ts';

/** How many LSNs a reservation covers. An acceptor reserves more after this many writes, and at each start. */
const lsnsReserved = 2 ** 32;

/**
 * Registers a WAL and reserves LSNs above all that were reserved before, because an older copy of its folder would use
 * some of them again. A new WAL has no rows that queries need to ask for, like a drained one.
 */
export function openLog(state: FlowState, command: CommandOf<'open-log'>): Step<OpenedLog> {
  const { logId, acceptorId, nextLsn } = command;
  const acceptor = state.services.get(acceptorId);
  if (!acceptor) return [state, refused('NOT_FOUND', `The acceptor "${acceptorId}" isn't registered.`)];
  const before = state.logs.get(logId);
  const known = acceptor.healthy ? returned(before, nextLsn) : before;
  const refusal = refusalDuringRecovery(known, acceptorId);
  if (refusal) return [state, refusal];
  const held = known ?? { ...emptyLog(logId), acceptorEpoch: acceptor.epoch };
  const firstLsn = Math.max(nextLsn, held.reservedLsn + 1);
  const lastLsn = firstLsn + lsnsReserved - 1;
  return [
    withLog(state, { ...held, acceptorId, reservedLsn: lastLsn, isRestored: false }),
    done({ firstLsn, lastLsn, epoch: held.epoch }),
  ];
}

/** Returns the epoch of the assignment. It stays the same if the assignment didn't change. */
export function assignLog(state: FlowState, command: CommandOf<'assign-log'>): Step<number> {
  const { logId, acceptorId, writerId, renew, behind = behindInAnyTable } = command;
  const acceptor = state.services.get(acceptorId);
  const writer = state.services.get(writerId);
  if (!acceptor) return [state, refused('NOT_FOUND', `The acceptor "${acceptorId}" isn't registered.`)];
  if (!writer) return [state, refused('NOT_FOUND', `The writer "${writerId}" isn't registered.`)];
  const held = state.logs.get(logId);
  const refusal = refusalDuringRecovery(held, acceptorId) ?? refusalOfFormer(state, held, acceptorId);
  if (refusal) return [state, refusal];
  const next: LogRecord = {
    logId,
    acceptorId,
    writerId,
    drained: false,
    behind,
    writerHasRows: false,
    acceptorEpoch: acceptor.epoch,
    writerEpoch: writer.epoch,
    epoch: (held?.epoch ?? 0) + 1,
    reservedLsn: held?.reservedLsn ?? 0,
    copies: held?.copies ?? noCopies.copies,
    offers: held?.offers ?? noCopies.offers,
    recoveredLsn: held?.recoveredLsn ?? 0,
    isRestored: held?.isRestored,
  };
  if (held && !renew && isSame(held, next)) return [state, done(held.epoch)];
  return [withLog(state, next), done(next.epoch)];
}

/** The acceptor that recovered the WAL may not know yet that its own acceptor has it again. */
function refusalOfFormer(
  state: FlowState,
  held: LogRecord | undefined,
  acceptorId: string,
): Outcome<never> | undefined {
  if (!held || held.drained || held.acceptorId === acceptorId) return undefined;
  if (!state.services.get(held.acceptorId)?.healthy) return undefined;
  return refused('FAILED_PRECONDITION', `The acceptor "${held.acceptorId}" has taken over the log "${held.logId}".`);
}

function isSame(a: LogRecord, b: LogRecord): boolean {
  return (
    a.acceptorId === b.acceptorId &&
    a.writerId === b.writerId &&
    a.acceptorEpoch === b.acceptorEpoch &&
    a.writerEpoch === b.writerEpoch &&
    a.drained === b.drained
  );
}

/**
 * An acceptor that is about to acknowledge rows that only its disk has marks a drained WAL as needed by queries again.
 */
export function reportLog(state: FlowState, command: CommandOf<'report-log'>): Step<void> {
  const { logId, epoch, behind, writerHasRows } = command;
  const held = heldAt(state, logId, epoch);
  if ('ok' in held) return [state, held];
  const since = held.behind?.sinceMs || behind?.sinceMs;
  const next: LogBehind | null = behind && { ...behind, sinceMs: since ?? 0 };
  const drained = held.drained && behind === null;
  return [withLog(state, { ...held, writerHasRows, behind: next, drained }), done(undefined)];
}

/**
 * The acceptor that has the WAL needs no copies of it any more. A writer can't know whether it has received everything
 * that the copies have. So the copies stay, and are used if the acceptor doesn't come back.
 */
export function drainLog(state: FlowState, command: CommandOf<'drain-log'>): Step<void> {
  const { logId, epoch, onlyInSync = false } = command;
  const held = heldAt(state, logId, epoch);
  if ('ok' in held) return [state, held];
  if (onlyInSync && held.behind !== null)
    return [state, refused('FAILED_PRECONDITION', `The acceptor's disk alone may hold rows of the log "${logId}".`)];
  const copies = onlyInSync ? held.copies : { ...held.copies, holders: [] };
  if (held.drained && copies.holders.length === held.copies.holders.length) return [state, done(undefined)];
  const acceptorId = isRecovered(held) ? '' : held.acceptorId; // The holder of the copy has finished the recovery.
  const next = { ...held, acceptorId, behind: null, writerHasRows: false, drained: true, copies };
  return [withLog(state, next), done(undefined)];
}

/**
 * Gives up only rows that nobody has. If a writer has received rows of the WAL, it commits them and then marks the WAL
 * as drained. Without that writer, or if the command is repeated, the WAL counts as drained at once. If some holders
 * have offered copies, but too few to be sure that nothing is missing, the longest of these copies is recovered.
 */
export function giveUpLog(state: FlowState, { logId, epoch }: CommandOf<'give-up-log'>): Step<void> {
  const held = heldAt(state, logId, epoch);
  if ('ok' in held) return [state, held];
  if (state.services.get(held.acceptorId)?.healthy)
    return [
      state,
      refused('FAILED_PRECONDITION', `The acceptor "${held.acceptorId}" is healthy: nothing of its log is lost.`),
    ];
  const offers = ofPresentHolders(state, held.offers);
  if (offers.length > 0) return [withLog(state, recovered(held, offers)), done(undefined)];
  const writer = state.services.get(held.writerId);
  const hasWriter = writer?.healthy === true && writer.epoch === held.writerEpoch;
  const isLeftToWriter = held.behind !== null && held.writerHasRows && hasWriter;
  return [withLog(state, { ...held, behind: null, drained: !isLeftToWriter }), done(undefined)];
}

function heldAt(state: FlowState, logId: string, epoch: number): LogRecord | Outcome<never> {
  const held = state.logs.get(logId);
  if (!held) return refused('NOT_FOUND', `There is no log "${logId}".`);
  if (held.epoch !== epoch)
    return refused('FAILED_PRECONDITION', `The log "${logId}" is at epoch ${held.epoch}, not ${epoch}.`);
  return held;
}
