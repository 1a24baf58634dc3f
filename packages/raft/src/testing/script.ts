import type { Entry, HardState, Member, Message, Snapshot } from '../core/messages.ts';
import { RaftNode } from '../core/raft-node.ts';
import type { Ready, Write } from '../core/ready.ts';
import { describeEntry, describeMembers, describeMessage } from './describe-message.ts';

interface Disk {
  hardState: HardState;
  snapshot: Snapshot;
  entries: Entry[];
}

interface ScriptedNode {
  node: RaftNode;
  readonly disk: Disk;
  /** Writes that wait for the command `write`, while the disk is slow. */
  waiting: Write[] | undefined;
  /** Whether it is under load, so that followers learn what is committed only with the next entries. */
  isLoaded: boolean;
  seen: string;
}

const membersOf = (names: readonly string[]): Member[] =>
  names.map((name) => ({ id: name.replace('*', ''), endpoint: '', ...(name.endsWith('*') && { isLearner: true }) }));

/**
 * Runs a script of commands against the core and reports what happens. Nothing happens without a command: no time
 * passes, and messages wait.
 */
export class Script {
  readonly #nodes = new Map<string, ScriptedNode>();
  readonly #backups = new Map<string, Disk>();
  #messages: Message[] = [];
  #trace: string[] = [];

  /** @returns the effects of the command, one per line */
  run(line: string): string[] {
    const [command, ...args] = line.split(' ');
    const run = this.#commands[command!];
    if (!run) throw new Error(`unknown command "${command}"; there are ${Object.keys(this.#commands).join(', ')}`);
    this.#trace = [];
    try {
      run(...args);
    } catch (error) {
      this.#trace.push(`rejected: ${(error as Error).message}`);
    }
    return this.#trace;
  }

  readonly #commands: Record<string, (...args: string[]) => void> = {
    /** cluster a b c*: starts members; those with a star are learners */
    cluster: (...names) => {
      for (const { id } of membersOf(names)) this.#start(id, emptyDisk(membersOf(names)));
    },
    /** join d: starts a member that doesn't know the others yet */
    join: (id) => this.#start(id!, emptyDisk([])),
    restart: (id) => this.#start(id!, this.#find(id).disk),
    /** backup a: copies the member's disk */
    backup: (id) => {
      this.#backups.set(id!, { ...this.#find(id).disk });
    },
    /** restore a: starts the member with the copy of its disk */
    restore: (id) => this.#start(id!, this.#backups.get(id!)!),
    tick: (id, count = '1') => {
      for (let i = 0; i < Number(count); i++) this.#do(id, (node) => node.tick());
    },
    propose: (id, ...commands) => this.#do(id, (node) => node.propose(commands.map((command) => Buffer.from(command)))),
    read: (id, read) => this.#do(id, (node) => node.read(Number(read))),
    transfer: (id, to) => this.#do(id, (node) => node.transferLeadership(to!)),
    members: (id, ...names) => this.#do(id, (node) => node.changeMembership(membersOf(names))),
    compact: (id, index) => this.#do(id, (node) => node.compact(Number(index), Buffer.from(`state at ${index}`))),
    unreachable: (id, peer) => this.#do(id, (node) => node.unreachable(peer!)),
    /** slow a: makes writes wait from now on */
    slow: (id) => {
      this.#find(id).waiting ??= [];
    },
    /** write a: completes the waiting writes; later ones complete at once */
    write: (id) => {
      const found = this.#find(id);
      const writes = found.waiting ?? [];
      found.waiting = undefined;
      for (const write of writes) this.#write(found, write);
    },
    /** load a: from now on, the member is under load */
    load: (id) => {
      this.#find(id).isLoaded = true;
    },
    /** deliver [a b]: delivers all messages and those that result from them, or only those waiting from a to b */
    deliver: (from, to) => {
      if (from !== undefined) {
        for (const message of this.#take(from, to)) this.#deliver(message);
        return;
      }
      for (let count = 0; this.#messages.length > 0; count++) {
        if (count > 1000) throw new Error('the members do not stop sending messages');
        this.#deliver(this.#messages.shift()!);
      }
    },
    /** drop [a] [b]: loses the messages from a to b, all messages from a, or all messages */
    drop: (from, to) => {
      for (const message of this.#take(from, to)) this.#trace.push(`lost: ${describeMessage(message)}`);
    },
    status: () => {
      for (const [id, { node }] of this.#nodes) {
        const { log, role, term } = node;
        const members = describeMembers(log.membership);
        this.#trace.push(
          `${id}: ${role} in term ${term}, log ${log.firstIndex} to ${log.lastIndex}, committed ${log.committed}, members ${members}`,
        );
      }
    },
  };

  #take(from: string | undefined, to: string | undefined): Message[] {
    const isMeant = (message: Message) =>
      (from === undefined || message.from === from) && (to === undefined || message.to === to);
    const taken = this.#messages.filter(isMeant);
    this.#messages = this.#messages.filter((message) => !isMeant(message));
    return taken;
  }

  #start(id: string, disk: Disk): void {
    const previous = { index: disk.snapshot.index, term: disk.snapshot.term };
    const entries = disk.entries.filter(({ index }) => index > previous.index);
    const options = { id, electionTicks: 10, heartbeatTicks: 3, random: () => 0, retainedEntries: 1 };
    const node = new RaftNode(options, { ...disk, previous, entries, commit: disk.hardState.commit });
    this.#nodes.set(id, { node, disk, waiting: undefined, isLoaded: false, seen: stateOf(node) });
  }

  #find(id: string | undefined): ScriptedNode {
    const found = this.#nodes.get(id ?? '');
    if (!found) throw new Error(`there is no member "${id}"`);
    return found;
  }

  #deliver(message: Message): void {
    this.#trace.push(describeMessage(message));
    if (this.#nodes.has(message.to)) this.#do(message.to, (node) => node.step(message));
  }

  #do(id: string | undefined, input: (node: RaftNode) => void): void {
    const found = this.#find(id);
    input(found.node);
    this.#follow(found);
  }

  #follow(found: ScriptedNode): void {
    for (let ready = found.node.ready(!found.isLoaded); ready; ready = found.node.ready(!found.isLoaded)) {
      this.#tell(found, ready);
      this.#messages.push(...ready.messages);
      if (!ready.write) continue;
      if (found.waiting) found.waiting.push(ready.write);
      else this.#write(found, ready.write);
    }
    this.#tellState(found);
  }

  #write(found: ScriptedNode, { number, hardState, entries, snapshot }: Write): void {
    const { disk, node } = found;
    disk.hardState = hardState;
    if (snapshot?.isReceived) disk.entries = [];
    if (snapshot) disk.snapshot = snapshot;
    if (entries.length > 0)
      disk.entries = [...disk.entries.filter(({ index }) => index < entries[0]!.index), ...entries];
    node.written(number);
    this.#follow(found);
  }

  #tellState(found: ScriptedNode): void {
    const state = stateOf(found.node);
    if (state !== found.seen) this.#trace.push(`  ${found.node.options.id} is ${state}`);
    found.seen = state;
  }

  #tell(found: ScriptedNode, { committed, reads, restore }: Ready): void {
    this.#tellState(found);
    const { id } = found.node.options;
    if (restore) this.#trace.push(`  ${id} restores "${Buffer.from(restore.data).toString()}"`);
    if (committed.length > 0) this.#trace.push(`  ${id} applies ${committed.map(describeEntry).join(' ')}`);
    for (const { id: read, index } of reads) this.#trace.push(`  ${id} may answer read #${read} at ${index}`);
  }
}

const stateOf = ({ role, term, leader }: RaftNode): string =>
  role === 'follower' && leader !== undefined ? `follower of ${leader} in term ${term}` : `${role} in term ${term}`;

const emptyDisk = (membership: readonly Member[]): Disk => ({
  hardState: { term: 0, vote: undefined, commit: 0 },
  snapshot: { index: 0, term: 0, membership, data: Buffer.alloc(0) },
  entries: [],
});
