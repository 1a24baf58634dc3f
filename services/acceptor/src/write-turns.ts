// When a request is decoded, and which ones are rejected in an overload: docs/design/priorities.md.
import { type Scheduler, Task, threadScheduler } from '@signaldb/runtime/scheduler';
import type { SignalName } from '@signaldb/tables';
import type { WriterBacklog } from './forward/writer-backlog.ts';
import { Refusal } from './refusal.ts';
import { UsualRates } from './usual-rates.ts';

/** What is known of a request before it is decoded. */
export interface Write {
  readonly tenant: string;
  readonly signal: SignalName;
  readonly origin?: string | undefined;
  readonly bytes: number;
  /** Set for the results of rules and for audit records. */
  readonly isNeverDropped?: boolean | undefined;
}

/** Small requests take their own turns, because many senders may share an address. */
const smallBytesMax = 64 << 10;
/** While fewer small requests wait, none is rejected: they hold little memory, and only a slow machine delays them. */
const smallWaitingMin = 256;
/** A request is rejected if it would stand behind one that has waited so long, or has itself waited twice as long. */
const [surgeWaitMsMax, waitMsMax] = [1000, 3000];
const waitMsMaxOf = (workClass: string): number => (workClass === 'surges' ? surgeWaitMsMax : waitMsMax);
/** By how many windows the writer may be behind for a request. */
const windowsMax = { usual: 12, small: 3, large: 0.5 };
/** If no large request of a surge has had a turn for so long, one counts as small. */
const starvedMs = 1500;

const keyOf = ({ tenant, signal, origin }: Write): string => `${tenant} ${signal} ${origin}`;

/** Lets tenants, then their signals and senders, take turns by the time that their requests cost. */
export class WriteTurns {
  readonly #backlog: Pick<WriterBacklog, 'hasRoom' | 'rejected'> | undefined;
  readonly #scheduler: Scheduler;
  readonly #rates: UsualRates;
  /** When a large request of a surge last had its turn. */
  #surgeMs = 0;
  #smallWaiting = 0;

  constructor(backlog?: Pick<WriterBacklog, 'hasRoom' | 'rejected'>, scheduler: Scheduler = threadScheduler) {
    this.#backlog = backlog;
    this.#scheduler = scheduler;
    this.#rates = new UsualRates(() => scheduler.host.now());
  }

  /** The task that decodes a request. If it has just waited for its turn, that goes on. */
  taskOf(write: Write): Task {
    const { running, holder } = this.#scheduler;
    return running instanceof Task && running.isExclusive && !holder ? running : this.#newTask(write);
  }

  /** Whether a small request should share its write of the WAL with others that wait for their turn. */
  isFollowed({ bytes, isNeverDropped }: Write): boolean {
    return this.#smallWaiting > 0 && bytes <= smallBytesMax && !isNeverDropped;
  }

  /** Call this before a body is read. @throws Refusal if its sender is among the heaviest in an overload */
  check(write: Write): void {
    if (!this.#scheduler.isBusy || this.#isSpared(write)) return;
    const { account, workClass } = this.#newTask(write);
    if (this.#scheduler.isOverloaded(account, waitMsMaxOf(workClass))) this.#reject(write);
  }

  #isSpared({ bytes }: Write): boolean {
    return bytes <= smallBytesMax && this.#smallWaiting < smallWaitingMin;
  }

  #reject(write: Write): never {
    this.#rates.noteOverload();
    this.#backlog?.rejected();
    const sender = JSON.stringify((write.origin ?? '').slice(0, 100));
    throw new Refusal(
      'busy',
      `more ${write.signal} arrive than can be stored, and the sender ${sender} is among the heaviest; try again later. "signaldb status" names the source of a flood`,
    );
  }

  /** Waits until a request may be converted and decoded. @throws Refusal as `check` does, or if its client has gone */
  async wait(write: Write, isGone: () => boolean): Promise<void> {
    this.check(write);
    const { host } = this.#scheduler;
    const [task, beganMs] = [this.#newTask(write), host.now()];
    const isUsual = this.#rates.isUsual(keyOf(write), write.bytes);
    this.#rates.add(keyOf(write), write.bytes);
    const isSmall = write.bytes <= smallBytesMax;
    const msMax = this.#isSpared(write) ? Infinity : 2 * waitMsMaxOf(task.workClass);
    if (isSmall) this.#smallWaiting++;
    const hasTurn = await this.#scheduler.wait(task, msMax);
    if (isSmall) this.#smallWaiting--;
    if (!hasTurn) this.#reject(write);
    if (!isUsual && !isSmall) this.#surgeMs = host.now();
    // A client that leaves at once, such as a closing page, hasn't given up.
    if (host.now() - beganMs < surgeWaitMsMax) return;
    this.#rates.noteOverload();
    if (isGone()) throw new Refusal('busy', 'the client has stopped waiting');
  }

  #newTask(write: Write): Task {
    const { tenant, signal, origin = '', bytes } = write;
    const options = { scheduler: this.#scheduler, isExclusive: true };
    if (write.isNeverDropped) return new Task(['rules', tenant, 'writes'], options);
    const [isUsual, isSmall] = [this.#rates.isUsual(keyOf(write), bytes), bytes <= smallBytesMax];
    // A small request is no surge: in an upgrade, light senders move to acceptors that don't know their rates.
    const isSurge = !isUsual && !isSmall;
    const workClass = signal === 'metrics' ? (isSurge ? 'sampleSurges' : 'samples') : isSurge ? 'surges' : 'lines';
    const sinceMs = this.#scheduler.host.now();
    const isReady = (): boolean => {
      const isStarved = this.#scheduler.host.now() - Math.max(sinceMs, this.#surgeMs) > starvedMs;
      const windows = windowsMax[isUsual ? 'usual' : isSmall || isStarved ? 'small' : 'large'];
      // A writer that stands still is no overload, so the request gets its turn before it would be rejected.
      return this.#backlog?.hasRoom(windows, isStarved ? starvedMs : undefined) ?? true;
    };
    return new Task([workClass, tenant, `${signal} ${isUsual}`, origin, `${isSmall}`], { ...options, isReady });
  }
}
