// The first stage of a write: admission control by weighted fair queueing, with back pressure from the writer. In an
// overload, requests are rejected and streams are slowed down: packages/platform/runtime/docs/priorities.md.
import type { MemoryGuard } from '@signaldb/runtime';
import { pause } from '@signaldb/runtime/async';
import { type Scheduler, Task, type TaskPath, threadScheduler } from '@signaldb/runtime/scheduler';
import type { WriterBacklog } from '../forward/writer-backlog.ts';
import type { TenantLimits } from '../limits/tenant-limits.ts';
import { Refusal, type RefusalReason } from '../refusal.ts';
import { SenderRates } from './sender-rates.ts';
import type { Write } from './write.ts';

export interface AdmitOptions {
  readonly backlog: Pick<WriterBacklog, 'hasRoom' | 'rejected'>;
  /** Default: there is always enough memory. */
  readonly memory?: Pick<MemoryGuard, 'hasRoomFor' | 'shortage'>;
  /** Absent if tenants have no limits. */
  readonly limits?: Pick<TenantLimits, 'checkRate'> | undefined;
  readonly scheduler?: Scheduler;
}

/** A sequence of writes whose sender can wait: a Flight stream, or an import. */
export interface Stream {
  /** Await this between other pieces of the stream's work. */
  pause(): Promise<void>;
  /**
   * Waits until the thread and the writer have room for a write. Then it runs `attempt`, and repeats it while the WAL or
   * the memory is full, or the tenant has sent too much.
   */
  write<T>(bytes: number, attempt: () => Promise<T>): Promise<T>;
}

export interface StreamOptions {
  readonly tenant: string;
  /** For how long a write is repeated. */
  readonly waitMsMax: number;
  readonly signal?: AbortSignal;
  /** Called before each repetition. If it returns false, the rejection is thrown. */
  readonly mayWait?: () => boolean;
}

/** Small writes have queues of their own, because many senders may share an address. */
const smallBytesMax = 64 << 10;
/** While fewer small requests wait, none is rejected: they hold little memory, and only a slow machine delays them. */
const smallWaitingMin = 256;
/** A request is rejected if it would stand behind one that has waited so long, or has itself waited twice as long. */
const [bulkWaitMsMax, waitMsMax] = [1000, 3000];
const waitMsMaxOf = (workClass: string): number => (workClass === 'bulk' ? bulkWaitMsMax : waitMsMax);
/** By how many windows the writer may be behind for a write. */
const windowsMax = { usual: 12, small: 3, bulk: 0.5 };
/** If no bulk write was admitted for so long, one counts as small. */
const starvedMs = 1500;
/** On their way into a file, rows are copied this often: to columns, to a batch, and for the encoder. */
const copiesOfRows = 3;
/** The rejections that a stream waits out, and its shortest and longest pause. */
const transient: readonly RefusalReason[] = ['queue_full', 'log_full', 'no_memory', 'rate_limited'];
const [pauseMsMin, pauseMsMax] = [20, 500];

type Priority = keyof typeof windowsMax;

/** Tells the slices of writes from those of other work. */
class WriteTask extends Task {}

const keyOf = ({ tenant, signal, origin }: Write): string => `${tenant} ${signal} ${origin}`;

/** Divides the thread among tenants, and then among their signals and senders, by the time that their writes cost. */
export class AdmitStage {
  readonly #options: AdmitOptions;
  readonly #scheduler: Scheduler;
  readonly #rates: SenderRates;
  /** When a bulk write was last admitted. */
  #bulkMs = 0;
  #smallWaiting = 0;

  constructor(options: AdmitOptions) {
    const { scheduler = threadScheduler } = options;
    this.#options = options;
    this.#scheduler = scheduler;
    this.#rates = new SenderRates(() => scheduler.host.now());
  }

  /** Call this before a body is read. @throws Refusal if its sender is among the heaviest in an overload */
  check(write: Write): void {
    if (!this.#scheduler.isBusy || this.#isSpared(write)) return;
    const { flow, workClass } = this.#taskOf(write);
    if (this.#scheduler.isOverloaded(flow, waitMsMaxOf(workClass))) this.#reject(write);
  }

  /** Call this before a body is converted. @throws Refusal if the tenant is beyond its rate limit */
  checkRate({ tenant, signal }: Pick<Write, 'tenant' | 'signal'>, bodyBytes: number): void {
    this.#options.limits?.checkRate(tenant, bodyBytes, signal);
  }

  /** @param isReserved whether the rows may use the reserve for alerts @throws Refusal if they may not fit */
  checkMemory(bytes: number, isReserved = false): void {
    const { memory } = this.#options;
    if (memory && !memory.hasRoomFor(copiesOfRows * bytes, isReserved))
      throw new Refusal('no_memory', `${memory.shortage}; try again later`);
  }

  /** Waits until a request may be converted and decoded. @throws Refusal as `check` does, or if its client has gone */
  async wait(write: Write, isGone: () => boolean): Promise<void> {
    this.check(write);
    const { host } = this.#scheduler;
    const [task, beganMs, priority] = [this.#taskOf(write), host.now(), this.#priorityOf(write)];
    this.#rates.add(keyOf(write), write.bytes);
    const isSmall = write.bytes <= smallBytesMax;
    const msMax = this.#isSpared(write) ? Infinity : 2 * waitMsMaxOf(task.workClass);
    if (isSmall) this.#smallWaiting++;
    const hasSlice = await this.#scheduler.wait(task, msMax);
    if (isSmall) this.#smallWaiting--;
    if (!hasSlice) this.#reject(write);
    if (priority === 'bulk') this.#bulkMs = host.now();
    // A client that leaves at once, such as a closing page, hasn't given up.
    if (host.now() - beganMs < bulkWaitMsMax) return;
    this.#rates.noteOverload();
    if (isGone()) throw new Refusal('busy', 'the client has stopped waiting');
  }

  /** Await this before rows are decoded. A write whose slice has ended, or that had none, queues again. */
  resume(write: Write): Promise<void> | undefined {
    return this.#scheduler.running instanceof WriteTask ? undefined : this.#taskOf(write).nextSlice();
  }

  /** Whether a small request should share its write of the WAL with others that are queued. */
  isFollowed({ bytes, isNeverDropped }: Write): boolean {
    return this.#smallWaiting > 0 && bytes <= smallBytesMax && !isNeverDropped;
  }

  /** A stream has no baseline: it is never rejected, so its large writes can always give way. */
  openStream(options: StreamOptions): Stream {
    const { host } = this.#scheduler;
    let sinceMs = 0;
    const taskOf = (path: TaskPath, priority: Priority): Task =>
      new WriteTask(path, { scheduler: this.#scheduler, isReady: () => this.#hasRoom(priority, sinceMs) });
    const small = taskOf(['lines', options.tenant, 'streams'], 'small');
    const bulk = taskOf(['bulk', options.tenant, 'streams'], 'bulk');
    let task = small;
    return {
      pause: () => {
        sinceMs = host.now();
        return task.pause();
      },
      write: async (bytes, attempt) => {
        task = bytes <= smallBytesMax ? small : bulk;
        sinceMs = host.now();
        await (task.isReady() ? task.pause() : task.nextSlice());
        if (task === bulk) this.#bulkMs = host.now();
        return repeat(attempt, options);
      },
    };
  }

  #isSpared({ bytes }: Write): boolean {
    return bytes <= smallBytesMax && this.#smallWaiting < smallWaitingMin;
  }

  #reject(write: Write): never {
    this.#rates.noteOverload();
    this.#options.backlog.rejected();
    const sender = JSON.stringify((write.origin ?? '').slice(0, 100));
    throw new Refusal(
      'busy',
      `more ${write.signal} arrive than can be stored, and the sender ${sender} is among the heaviest; try again later. "signaldb status" names the source of a flood`,
    );
  }

  /** A small request is never bulk: in an upgrade, light senders move to acceptors that don't know their rates. */
  #priorityOf(write: Write): Priority {
    if (this.#rates.isUsual(keyOf(write), write.bytes)) return 'usual';
    return write.bytes <= smallBytesMax ? 'small' : 'bulk';
  }

  /** Whether the writer is close enough for a write that has waited since a time. */
  #hasRoom(priority: Priority, sinceMs: number): boolean {
    const { backlog } = this.#options;
    if (this.#scheduler.host.now() - Math.max(sinceMs, this.#bulkMs) <= starvedMs)
      return backlog.hasRoom(windowsMax[priority]);
    // A writer that stands still is no overload, so a request is admitted before it would be rejected.
    return backlog.hasRoom(Math.max(windowsMax[priority], windowsMax.small), starvedMs);
  }

  #taskOf(write: Write): Task {
    const { tenant, signal, origin = '', bytes } = write;
    const scheduler = this.#scheduler;
    if (write.isNeverDropped) return new WriteTask(['rules', tenant, 'writes'], { scheduler });
    const [priority, sinceMs] = [this.#priorityOf(write), scheduler.host.now()];
    const isBulk = priority === 'bulk';
    const workClass = signal === 'metrics' ? (isBulk ? 'bulkSamples' : 'samples') : isBulk ? 'bulk' : 'lines';
    return new WriteTask(
      [workClass, tenant, `${signal} ${priority === 'usual'}`, origin, `${bytes <= smallBytesMax}`],
      {
        scheduler,
        isReady: () => this.#hasRoom(priority, sinceMs),
      },
    );
  }
}

async function repeat<T>(attempt: () => Promise<T>, { waitMsMax, signal, mayWait }: StreamOptions): Promise<T> {
  const untilMs = performance.now() + waitMsMax;
  for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
    signal?.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      const isTransient = error instanceof Refusal && transient.includes(error.reason);
      if (!isTransient || performance.now() > untilMs || mayWait?.() === false) throw error;
      // Without a signal, only `mayWait` notices that the sender has left.
      await pause(signal ? Math.max(pauseMs, error.retryAfterMs) : pauseMs, signal);
    }
  }
}
