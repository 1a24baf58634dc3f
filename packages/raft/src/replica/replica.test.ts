import { describe, expect, it } from '@jest/globals';
import { RaftError } from '../core/raft-error.ts';
import { RaftNode } from '../core/raft-node.ts';
import type { InitialState } from '../core/ready.ts';
import { commandBytesMax, encodeCommand } from '../wire/command-codec.ts';
import { Replica, type ReplicaOptions } from './replica.ts';

const initial: InitialState = {
  hardState: { term: 0, vote: undefined, commit: 0 },
  snapshot: { index: 0, term: 0, membership: [{ id: 'a', endpoint: '' }], data: Buffer.alloc(0) },
  previous: { index: 0, term: 0 },
  entries: [],
  commit: 0,
};
const raft = { id: 'a', electionTicks: 10, heartbeatTicks: 2, random: () => 0 };

/** The only member of a cluster, with a disk that is always fast. Its state machine counts the commands. */
function startReplica(options: Partial<ReplicaOptions<number>> = {}): Replica<number> {
  let count = 0;
  const replica = new Replica({
    raft,
    storage: { initial, full: undefined, write: async () => {}, close: async () => {} },
    machine: { apply: () => ++count, snapshot: () => Buffer.alloc(0), restore: () => {} },
    origin: 'run',
    send: () => {},
    onFatal: (error) => {
      throw error;
    },
    ticks: () => 1,
    snapshotEntries: 1000,
    ...options,
  });
  replica.tick();
  return replica;
}

describe('a replica', () => {
  it('rejects a command beyond the limit, which then is in no log', async () => {
    const replica = startReplica();
    expect(await replica.propose(Buffer.from('x'))).toBe(1);
    const { lastIndex } = replica.status;
    expect(lastIndex).toBe(2); // The command is only once in the log, although it waited for the election.
    await expect(replica.propose(Buffer.alloc(commandBytesMax + 1))).rejects.toMatchObject({
      code: 'TOO_LARGE',
      message: expect.stringContaining(`the limit is ${commandBytesMax}`),
    });
    expect(replica.status.lastIndex).toBe(lastIndex);
    expect(await replica.propose(Buffer.from('y'))).toBe(2);
  });

  it('rejects a message with a command that no member could apply, since it would stop all of them', async () => {
    const replica = startReplica();
    await replica.read();
    const { term, lastIndex } = replica.status;
    const valid = encodeCommand({ origin: 'b', number: 1, settled: 0, payload: Buffer.from('x') });
    for (const garbage of [Buffer.from('garbage'), Buffer.alloc(commandBytesMax + 1000)]) {
      const body = { type: 'propose', commands: [valid, garbage] } as const;
      expect(() => replica.receive({ from: 'b', to: 'a', term, body })).toThrow(RaftError);
    }
    await replica.read();
    expect(replica.status.lastIndex).toBe(lastIndex);
    expect(await replica.propose(Buffer.from('x'))).toBe(1);
  });

  it('takes a snapshot after a few large commands, because they are in memory', async () => {
    const replica = startReplica({ snapshotLogBytes: 1000, raft: { ...raft, retainedEntries: 0 } });
    await replica.propose(Buffer.alloc(600));
    expect(replica.status.firstIndex).toBe(1);
    await replica.propose(Buffer.alloc(600));
    await replica.propose(Buffer.alloc(1));
    expect(replica.status.firstIndex).toBe(4);
  });
});

describe('a leader', () => {
  function startLeader(options = {}): RaftNode {
    const node = new RaftNode({ ...raft, ...options }, initial);
    node.tick();
    for (let ready = node.ready(); ready; ready = node.ready()) if (ready.write) node.written(ready.write.number);
    return node;
  }

  it('accepts a large command while small ones wait, and then no more', () => {
    const leader = startLeader({ uncommittedBytesMax: 1000 });
    leader.propose([Buffer.alloc(100)]);
    leader.propose([Buffer.alloc(1000)]);
    expect(() => leader.propose([Buffer.alloc(1)])).toThrow(expect.objectContaining({ code: 'OVERLOADED' }));
  });

  it('keeps entries before its snapshot only up to their size', () => {
    const leader = startLeader({ retainedBytesMax: 1000 });
    leader.propose([900, 500, 300].map((bytes) => Buffer.alloc(bytes)));
    for (let ready = leader.ready(); ready; ready = leader.ready()) if (ready.write) leader.written(ready.write.number);
    leader.compact(leader.log.lastIndex, Buffer.alloc(0));
    expect([leader.log.firstIndex, leader.log.lastIndex]).toEqual([3, 4]);
  });
});
