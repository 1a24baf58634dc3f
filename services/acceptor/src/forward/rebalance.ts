import type { Membership } from '@signaldb/cluster';
import type { ServiceEntry } from '@signaldb/protocol';
import { pause, succeeds } from '@signaldb/runtime/async';

export interface RebalanceOptions {
  /** The writer that the WAL belongs to. It changes only with the cluster's state. */
  readonly owner: () => ServiceEntry | undefined;
  /** The writer that receives the WAL now. */
  readonly writerId: string;
  readonly membership: Pick<Membership, 'services' | 'onChange'>;
  /** The WAL moves when it has belonged to another writer for this long, because states can change back quickly. */
  readonly delayMs: number;
  /** Rejects unless this acceptor reaches a writer. */
  readonly reach: (writer: ServiceEntry) => Promise<void>;
  /** Has the present writer commit what it has received. Resolves with false if that takes too long. */
  readonly commit: () => Promise<boolean>;
  /** Rejects unless the control plane responds. */
  readonly reachControlPlane: () => Promise<unknown>;
  /** Called once, when the WAL should move. */
  readonly onDue: (owner: ServiceEntry) => void;
}

const retryMs = 500;
/** The rows that arrive during a longer commit are worth another one. */
const shortCommitMs = 500;

/**
 * Decides when a WAL moves to the writer that it belongs to. Queries wait until the new writer has all uncommitted
 * rows. So that writer has to respond first, and the present one commits. Only the control plane can assign the
 * WAL again, so the present stream goes on while it is unavailable.
 */
export function watchForMove(o: RebalanceOptions): { close(): void } {
  const { writerId, membership } = o;
  let moving: AbortController | undefined;
  const otherOwner = () => {
    const owner = o.owner();
    return owner?.serviceId === writerId ? undefined : owner;
  };

  async function move(signal: AbortSignal): Promise<void> {
    await pause(o.delayMs, signal);
    for (; !signal.aborted; await pause(retryMs, signal)) {
      if (!(await succeeds(o.reach(otherOwner()!)))) continue;
      await commit(signal);
      if ((await succeeds(o.reachControlPlane())) && !signal.aborted) return o.onDue(otherOwner()!);
    }
  }

  async function commit(signal: AbortSignal): Promise<void> {
    const isHealthy = membership.services('writer').some(({ serviceId }) => serviceId === writerId);
    const beganMs = performance.now();
    const isCommitted = isHealthy && !signal.aborted && (await o.commit());
    if (isCommitted && !signal.aborted && performance.now() - beganMs > shortCommitMs) await o.commit();
  }

  function look(): void {
    if (otherOwner() === undefined) {
      moving?.abort();
      moving = undefined;
    } else if (!moving) {
      moving = new AbortController();
      void move(moving.signal);
    }
  }

  const stopWatching = membership.onChange(look);
  look();
  return {
    close() {
      moving?.abort();
      stopWatching();
    },
  };
}
