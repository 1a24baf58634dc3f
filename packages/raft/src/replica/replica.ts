import { ReplicaState } from '@signaldb/proto/raft/raft';
import type { Entry, Member, Message } from '../core/messages.ts';
import type { RaftOptions } from '../core/options.ts';
import { RaftError } from '../core/raft-error.ts';
import { RaftNode, type Role } from '../core/raft-node.ts';
import type { Ready } from '../core/ready.ts';
import type { RaftStorage } from '../storage/raft-storage.ts';
import { checkCommand, checkSize, decodeCommand } from '../wire/command-codec.ts';
import { MembershipChanges } from './membership-changes.ts';
import { Proposals } from './proposals.ts';
import { ReadBarriers } from './read-barriers.ts';
import { Sessions } from './sessions.ts';
import type { StateMachine } from './state-machine.ts';

export interface ReplicaOptions<Result> {
  readonly raft: RaftOptions;
  readonly storage: RaftStorage;
  readonly machine: StateMachine<Result>;
  /** A unique name for this run of this member. */
  readonly origin: string;
  /** Passes a message to the network, which may lose it. */
  readonly send: (message: Message) => void;
  /** Called when the disk failed or the state machine threw an error. The member has stopped. */
  readonly onFatal: (error: unknown) => void;
  /**
   * The ticks since the start, from a clock that also runs while this process is suspended. Call `tick` about as often.
   */
  readonly ticks: () => number;
  /** The number of entries after which a snapshot is taken. */
  readonly snapshotEntries: number;
  /**
   * The size of the commands after which a snapshot is taken, although there are fewer entries. If the last snapshot was larger, its size
   * applies. Each member uses between half and all of it. Default 128 MiB.
   */
  readonly snapshotLogBytes?: number;
  /** How long `propose`, `read` and `changeMembership` try. Default: 10 election time-outs. */
  readonly timeoutTicks?: number;
  /** The size of the commands that may wait. Beyond it, `propose` refuses new ones. Default 64 MiB. */
  readonly waitingBytesMax?: number;
  /** Runs a function soon, after other events of the same time. Default `setImmediate`. */
  readonly defer?: (run: () => void) => void;
  /** Called when the role, the leader or the membership has changed. */
  readonly onStatus?: (status: ReplicaStatus) => void;
}

export interface ReplicaStatus {
  readonly id: string;
  readonly role: Role;
  readonly term: number;
  readonly leader: string | undefined;
  readonly members: readonly Member[];
  readonly committed: number;
  readonly applied: number;
  readonly lastIndex: number;
  readonly firstIndex: number;
  /** Why this member's writes wait for space on its disk. Undefined if they don't. */
  readonly diskFull: Error | undefined;
}

/**
 * A member with its disk and its state machine. Commands and reads work on every member, because followers forward them
 * to the leader. A command takes effect once, although it is repeated if messages get lost or the leader changes.
 */
export class Replica<Result> {
  readonly #options: ReplicaOptions<Result>;
  readonly #node: RaftNode;
  readonly #sessions = new Sessions();
  readonly #proposals: Proposals<Result>;
  readonly #reads: ReadBarriers;
  readonly #timeoutTicks: number;
  readonly #retryTicks: number;
  readonly #changes = new MembershipChanges();
  #applied: number;
  /** The size of the commands that were applied since the last snapshot. */
  #appliedBytes = 0;
  #isScheduled = false;
  /** Since the last tick, the followers weren't told what is committed. */
  #isCommitDue = false;
  #stopped: RaftError | undefined;
  #seen: Pick<ReplicaStatus, 'role' | 'term' | 'leader' | 'members' | 'diskFull'>;
  /** The tick at which a leader whose disk is full next tries to transfer the leadership. */
  #handOverTick = 0;

  constructor(options: ReplicaOptions<Result>) {
    this.#options = options;
    const { raft, storage, origin } = options;
    this.#node = new RaftNode(raft, storage.initial);
    this.#proposals = new Proposals(origin);
    // An answer to an earlier run of this member must not be mistaken for one to this run, so ids start at a random
    // number.
    this.#reads = new ReadBarriers(Math.floor(raft.random() * 2 ** 47));
    this.#timeoutTicks = options.timeoutTicks ?? 10 * raft.electionTicks;
    this.#retryTicks = 2 * raft.electionTicks;
    const { snapshot } = storage.initial;
    this.#applied = snapshot.index;
    if (snapshot.data.length > 0) this.#restore(snapshot.data);
    this.#seen = this.status;
    this.#schedule();
  }

  get status(): ReplicaStatus {
    const { role, term, leader, log, options } = this.#node;
    const { membership: members, committed, lastIndex, firstIndex } = log;
    const { full: diskFull } = this.#options.storage;
    const applied = this.#applied;
    return { id: options.id, role, term, leader, members, committed, applied, lastIndex, firstIndex, diskFull };
  }

  /** The last entry on each follower's disk. Empty unless this member leads. */
  get followers(): readonly { readonly id: string; readonly stored: number }[] {
    return [...(this.#node.followers ?? [])].map(([id, { stored }]) => ({ id, stored }));
  }

  /** The other voter that has most of the log. Undefined if there is none, or if this member doesn't lead. */
  get successor(): string | undefined {
    const { voters } = this.#node.log;
    const [first] = this.followers.filter(({ id }) => voters.includes(id)).sort((a, b) => b.stored - a.stored);
    return first?.id;
  }

  /** Call this about once per tick. */
  tick(): void {
    this.#run();
  }

  /**
   * After a suspension, a member has to know how much time has passed before it does anything, because it may no longer
   * be the leader.
   */
  #catchUp(): void {
    const now = this.#options.ticks();
    const missed = now - this.#node.now;
    if (missed <= 0) return;
    this.#isCommitDue = true;
    if (missed > 1) this.#node.resume(missed - 1);
    this.#node.tick();
    this.#proposals.expire(now);
    this.#reads.expire(now);
    this.#changes.expire(now);
    if (this.#isFullLeader && now >= this.#handOverTick) this.#handOver(now);
  }

  /** A leader whose disk is full appends no commands, since they would only fill its memory. */
  get #isFullLeader(): boolean {
    return this.#node.role === 'leader' && this.#options.storage.full !== undefined;
  }

  #handOver(now: number): void {
    const { successor } = this;
    // This member can't store its vote. If the others needed it to elect a leader, there would be none, and reads would fail.
    if (successor !== undefined && this.#node.isReplaceable) this.#node.transferLeadership(successor);
    this.#handOverTick = now + this.#retryTicks;
  }

  /** @throws RaftError INVALID, TOO_LARGE for a command that would stop every member, because none of them could store or apply it */
  receive(message: Message): void {
    if (this.#stopped) return;
    if (message.body.type === 'propose') for (const command of message.body.commands) checkCommand(command);
    this.#catchUp();
    // Whoever forwarded the commands repeats them.
    if (message.body.type !== 'propose' || !this.#isFullLeader) this.#node.step(message);
    this.#schedule();
  }

  /** Call this when messages to a member may have been lost. */
  unreachable(id: string): void {
    this.#node.unreachable(id);
  }

  /**
   * Replicates a command and applies it.
   * @param bytesMax a higher limit for its size. Only the leader can use it, because it refuses larger commands of others.
   * @returns the result of the state machine on this member
   * @throws RaftError TIMEOUT if the outcome is unknown, TOO_LARGE, OVERLOADED, DISK_FULL, CLOSED
   */
  async propose(command: Uint8Array, bytesMax?: number): Promise<Result> {
    if (this.#stopped) throw this.#stopped;
    checkSize(command, bytesMax);
    if (this.#isFullLeader && !this.#node.isReplaceable)
      throw new RaftError('DISK_FULL', `the disk is full: ${this.#options.storage.full!.message}`);
    const { waitingBytesMax = 64 * 2 ** 20 } = this.#options;
    if (this.#proposals.count > 0 && this.#proposals.bytes + command.length > waitingBytesMax)
      throw new RaftError('OVERLOADED', `${this.#proposals.bytes} bytes of commands are waiting to be committed`);
    const applied = this.#proposals.add(command, this.#node.now + this.#timeoutTicks);
    this.#schedule();
    return applied;
  }

  /**
   * Resolves when this member's state contains everything that was committed before the call. A read of the state is
   * then linearizable.
   * @throws RaftError NO_LEADER, CLOSED
   */
  async read(): Promise<void> {
    if (this.#stopped) throw this.#stopped;
    const passed = this.#reads.add(this.#node.now + this.#timeoutTicks);
    this.#schedule();
    return passed;
  }

  /**
   * Replaces the members. Only the leader can do this. Only one voter can be added or removed at a time, and a new
   * voter must have been a learner before.
   * @throws RaftError NO_LEADER, INVALID_MEMBERSHIP, OVERLOADED; TIMEOUT if the outcome is unknown
   */
  async changeMembership(members: readonly Member[]): Promise<void> {
    if (this.#stopped) throw this.#stopped;
    this.#node.changeMembership(members);
    const { log, term, now } = this.#node;
    const done = this.#changes.add({ index: log.lastIndex, term }, now + this.#timeoutTicks);
    this.#schedule();
    return done;
  }

  /** Transfers the leadership. Only the leader can do this. @throws RaftError NO_LEADER, INVALID_MEMBERSHIP */
  transferLeadership(to: string): void {
    this.#node.transferLeadership(to);
    this.#schedule();
  }

  /** Stops at once. Pending calls fail. The storage stays open. */
  stop(error = new RaftError('CLOSED', 'the member was stopped')): void {
    if (this.#stopped) return;
    this.#stopped = error;
    this.#proposals.close(error);
    this.#reads.close(error);
    this.#changes.close(error);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#stopped) return;
    this.#isScheduled = true;
    (this.#options.defer ?? setImmediate)(() => {
      this.#isScheduled = false;
      this.#run();
    });
  }

  #run(): void {
    if (this.#stopped) return;
    try {
      this.#catchUp();
      this.#tellStatus(); // What a former leader was asked is asked again, so this comes before `#ask`.
      this.#ask();
      // Under load, the next entries tell the followers what is committed. A message of its own for each commit would cost as much as the entries.
      const tellsCommit = this.#isCommitDue;
      this.#isCommitDue = false;
      for (let ready = this.#node.ready(tellsCommit); ready; ready = this.#node.ready(tellsCommit)) this.#handle(ready);
      this.#tellStatus();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.stop(new RaftError('CLOSED', `the member has failed: ${(error as Error).message}`, error));
    this.#options.onFatal(error);
  }

  /** Sends pending commands and reads to the leader, or does nothing if there is none. */
  #ask(): void {
    const { now, leader } = this.#node;
    if (leader === undefined) return;
    const orLater = (ask: () => void) => {
      try {
        ask();
      } catch (error) {
        if (!(error instanceof RaftError)) throw error;
      }
    };
    // After a hand-over, the commands go to the next leader.
    const due = this.#isFullLeader ? undefined : this.#proposals.due(now, this.#retryTicks);
    if (due && due.commands.length > 0)
      orLater(() => {
        this.#node.propose(due.commands);
        due.sent();
      });
    orLater(() => this.#reads.ask(now, this.#retryTicks, (id) => this.#node.read(id)));
  }

  #handle({ write, messages, restore, committed, reads }: Ready): void {
    if (write) {
      this.#options.storage.write(write).then(
        () => {
          if (this.#stopped) return;
          this.#node.written(write.number);
          this.#run();
        },
        (error) => this.#fail(error),
      );
    }
    for (const message of messages) this.#options.send(message);
    if (restore) {
      this.#restore(restore.data);
      this.#applied = restore.index;
      this.#proposals.missed((number) => this.#sessions.has(this.#options.origin, number));
      this.#changes.missed(restore.index);
    }
    for (const entry of committed) this.#apply(entry);
    for (const read of reads) this.#reads.confirm(read);
    this.#reads.applied(this.#applied);
    if (this.#isSnapshotDue) this.#takeSnapshot();
  }

  /** The log since the last snapshot is in memory, so its size is limited too. */
  get #isSnapshotDue(): boolean {
    const { snapshot } = this.#node.log;
    const { snapshotEntries, snapshotLogBytes = 128 * 2 ** 20 } = this.#options;
    return (
      this.#applied - snapshot.index >= snapshotEntries ||
      this.#appliedBytes >= this.#snapshotShare * Math.max(snapshotLogBytes, snapshot.data.length)
    );
  }

  /** A large snapshot stops its member. Each has another share of the limit, so that a majority keeps working. */
  get #snapshotShare(): number {
    const { voters } = this.#node.log;
    return 1 - Math.max(0, voters.indexOf(this.#node.options.id)) / (2 * Math.max(1, voters.length));
  }

  #apply({ index, term, command }: Entry): void {
    this.#applied = index;
    if (command) {
      this.#appliedBytes += command.length;
      const { origin, number, settled, payload } = decodeCommand(command);
      if (this.#sessions.isFirst(origin, number, settled)) {
        const result = this.#options.machine.apply(payload, index);
        if (origin === this.#options.origin) this.#proposals.applied(number, result);
      }
    }
    this.#changes.applied(index, term);
  }

  #takeSnapshot(): void {
    this.#appliedBytes = 0;
    const state = this.#options.machine.snapshot();
    const machine = Buffer.from(state.buffer, state.byteOffset, state.byteLength);
    this.#node.compact(this.#applied, ReplicaState.encode({ sessions: this.#sessions.toWire(), machine }).finish());
  }

  #restore(data: Uint8Array): void {
    this.#appliedBytes = 0;
    const { sessions, machine } = ReplicaState.decode(data);
    this.#sessions.restore(sessions);
    this.#options.machine.restore(machine);
  }

  #tellStatus(): void {
    const { role, term, leader, log } = this.#node;
    const { membership: members } = log;
    const { full: diskFull } = this.#options.storage;
    const seen = this.#seen;
    const isSame = seen.role === role && seen.term === term && seen.leader === leader && seen.members === members;
    if (isSame && seen.diskFull === diskFull) return;
    if (seen.term !== term || seen.leader !== leader) {
      this.#proposals.leaderChanged();
      this.#reads.leaderChanged();
      if (leader !== undefined) this.#schedule();
    }
    this.#seen = { role, term, leader, members, diskFull };
    this.#options.onStatus?.(this.status);
  }
}
