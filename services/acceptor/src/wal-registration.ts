import type { ControlPlane, Membership } from '@signaldb/cluster';
import { emptyClusterState, type LsnRange, lostRangesMax } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import { createBackoff } from '@signaldb/runtime/async';
import type { Log } from '@signaldb/wal';

type LogGaps = Pick<Log, 'skipped' | 'recovery' | 'trimmedLsn'>;

type Mend = (signal: AbortSignal) => Promise<void>;

export interface WalRegistrationOptions {
  readonly log: Pick<Log, 'id' | 'nextLsn' | 'durableLsn' | 'skipTo'> & LogGaps;
  readonly controlPlane: Pick<ControlPlane, 'openLog' | 'currentState'>;
  readonly membership: Pick<Membership, 'registered' | 'serviceId' | 'state'>;
  readonly logger: Logger;
}

/** An acceptor may accept writes once the control plane knows its WAL, because from then on queries ask for it. */
export interface WalRegistration {
  /**
   * Begins to ask the control plane, until it answers.
   * @param mend called before the WAL is used, to get what it lacks from copies. Called again if it fails
   */
  request(mend?: Mend): void;
  /** Resolves when the control plane knows the WAL. Rejects if the acceptor closes first. */
  readonly registered: Promise<void>;
  /** LSNs that may have been used before, but whose records this WAL doesn't have. */
  readonly lostLsns: readonly LsnRange[];
  /** Reads the current epoch of the WAL's record. */
  readEpoch(): Promise<number>;
  close(): void;
}

/** More LSNs are reserved when fewer than this are left. */
const lsnsLeftMin = 2 ** 28;
const checkMs = 60_000;

/**
 * Makes the WAL known to the control plane, and continues it above every log sequence number (LSN) that it may ever
 * have used. Otherwise a folder that was restored from an older backup would use some of them again, and the writer
 * would skip the rows as already committed.
 */
export function createWalRegistration({
  log,
  controlPlane,
  membership,
  logger,
}: WalRegistrationOptions): WalRegistration {
  const stop = new AbortController();
  let lastLsn = 0;
  let lostLsns: WalRegistration['lostLsns'] = [];

  async function open() {
    const opened = await controlPlane.openLog({
      logId: log.id,
      acceptorId: membership.serviceId,
      // An acceptor gets its WAL back if it has everything that a copy has. LSNs that were skipped because of an
      // unfinished write don't prove that.
      nextLsn: Math.max(log.durableLsn + 1, log.trimmedLsn + 1, lastLsn),
    });
    lastLsn = opened.lastLsn;
    return opened;
  }

  async function register(mend: Mend | undefined): Promise<void> {
    const backoff = createBackoff({ firstMs: 5, maxMs: 500 });
    let isTold = false;
    let isWhole = mend === undefined;
    for (;;) {
      stop.signal.throwIfAborted();
      try {
        // The cluster's state names the acceptors that may have copies.
        if (!isWhole && membership.registered && membership.state.revision > 0) {
          await mend!(stop.signal);
          isWhole = true;
        }
        if (isWhole && membership.registered) {
          const { firstLsn } = await open();
          await log.skipTo(firstLsn);
          lostLsns = lostLsnsOf(log);
          return;
        }
      } catch (error) {
        if (!isTold)
          logger.warn({ err: error }, 'could not register the log with the control plane yet: writes are rejected');
        isTold = true;
      }
      await backoff.wait(stop.signal);
    }
  }

  const { promise: registered, resolve } = Promise.withResolvers<void>();
  registered.catch(() => {});
  const timer = setInterval(() => {
    if (lastLsn > 0 && lastLsn - log.nextLsn < lsnsLeftMin)
      open().catch((err) => logger.warn({ err }, 'could not reserve more log sequence numbers'));
  }, checkMs);
  timer.unref();

  return {
    request: (mend) => resolve(register(mend)),
    registered,
    get lostLsns() {
      return lostLsns;
    },
    async readEpoch() {
      const { logs } = await controlPlane.currentState(emptyClusterState);
      // If another acceptor has recovered the WAL, this one takes it back.
      const own = logs.find(({ logId, acceptorId }) => logId === log.id && acceptorId === membership.serviceId);
      return (own ?? (await open())).epoch;
    },
    close: () => {
      clearInterval(timer);
      stop.abort(new Error('the acceptor is stopping'));
    },
  };
}

/**
 * An earlier run may have ended before a writer was told, so the LSNs that it skipped count too. Damaged records that
 * are committed don't.
 */
export function lostLsnsOf({ skipped, recovery, trimmedLsn }: LogGaps): LsnRange[] {
  const damaged = recovery.broken.flatMap(({ missing }) => (missing && missing.to > trimmedLsn ? [missing] : []));
  return [...damaged, ...recovery.missing, ...skipped]
    .map(({ from, to }): LsnRange => [from, to])
    .slice(-lostRangesMax);
}
