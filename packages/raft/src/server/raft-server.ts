import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '../core/messages.ts';
import { RaftError } from '../core/raft-error.ts';
import { Replica, type ReplicaStatus } from '../replica/replica.ts';
import type { StateMachine } from '../replica/state-machine.ts';
import { openRaftStorage, type RaftStorageOptions } from '../storage/raft-storage.ts';
import type { RaftTransport } from '../transport/raft-transport.ts';
import { checkConfig, type ListedRaftConfig, type RaftConfig, withMemberIds } from './config.ts';
import { isRemoved, isRemovedByAny, untilRemoved } from './until-removed.ts';

export interface RaftServerOptions<Result> {
  readonly config: RaftConfig | ListedRaftConfig;
  readonly machine: StateMachine<Result>;
  readonly transport: RaftTransport;
  /**
   * Called when the disk failed or the state machine threw an error. The member has stopped, and the process should
   * end.
   */
  readonly onFatal: (error: unknown) => void;
  /** Called when the role, the leader or the membership has changed. */
  readonly onStatus?: (status: ReplicaStatus) => void;
  /** Called when a peer didn't add this member, which tries again. */
  readonly onJoinRefused?: (peer: Member, error: Error) => void;
  /**
   * Called if the other members have removed this one while it was away. It needs an empty folder and a new id to join them
   * again.
   */
  readonly onRemoved?: () => void;
  readonly storage?: Pick<RaftStorageOptions, 'fsync' | 'io' | 'segmentBytesMax' | 'pause'>;
}

/**
 * A member of a cluster. Every call works on every member, unless its description says that only the leader accepts it.
 */
export interface RaftServer<Result> {
  readonly status: ReplicaStatus;
  /** The last entry on each follower's disk. Empty unless this member leads. */
  readonly followers: readonly { readonly id: string; readonly stored: number }[];
  /** The other voter that has most of the log. Undefined if there is none, or if this member doesn't lead. */
  readonly successor: string | undefined;
  /**
   * Replicates a command. @param bytesMax a higher limit for its size, for the only member of a new cluster @returns the result of the state
   * machine @throws RaftError TIMEOUT if the outcome is unknown, TOO_LARGE, OVERLOADED, DISK_FULL, CLOSED
   */
  propose(command: Uint8Array, bytesMax?: number): Promise<Result>;
  /**
   * Resolves when this member's state machine has applied everything that was committed before the call. @throws
   * RaftError NO_LEADER, CLOSED
   */
  read(): Promise<void>;
  /**
   * Adds a member as a learner and makes it a voter when it has caught up. Only the leader accepts this. @throws
   * RaftError NO_LEADER, INVALID_MEMBERSHIP
   */
  addMember(member: { readonly id: string; readonly endpoint: string }): Promise<void>;
  /**
   * Removes a member, which may be the leader itself. Only the leader accepts this. @throws RaftError NO_LEADER,
   * INVALID_MEMBERSHIP, OVERLOADED
   */
  removeMember(id: string): Promise<void>;
  /** Transfers the leadership. Only the leader accepts this. @throws RaftError NO_LEADER, INVALID_MEMBERSHIP */
  transferLeadership(to: string): void;
  /**
   * Asks the other members whether they have removed this one. This finds out what `onRemoved` reports later, or never if
   * some of those that were removed together elect a leader again and again.
   */
  isRemoved(): Promise<boolean>;
  /** Stops and releases the folder. May be called twice. */
  close(): Promise<void>;
}

/** The pause between attempts to make a new member a voter, and the time limit for all attempts. */
const catchUpMs = { pause: 50, max: 600_000 };
/** The pause between the requests of a member that joins. */
const joinPauseMs = 500;
/** The number of election time-outs between questions of a member that hears nobody. */
const lonelyElections = 5;
/** How long the leader waits for a new member to get its vote before it answers. */
const admissionMs = 200;
/** The interval of heartbeats in ticks. */
const heartbeatTicks = 2;

/** Starts a member. @throws RaftError INVALID, DAMAGED; WalError if the folder can't be used */
export async function createRaftServer<Result>(options: RaftServerOptions<Result>): Promise<RaftServer<Result>> {
  const { machine, transport, onFatal, onStatus = () => {} } = options;
  const config = withMemberIds(options.config, transport.endpoint);
  checkConfig(config);
  const { node_id: id, node_endpoints, election_timeout_ms = 1000 } = config;
  const tickMs = (config.heartbeat_interval_ms ?? election_timeout_ms / 10) / heartbeatTicks;
  const first = Object.entries(node_endpoints).map(([member, endpoint]) => ({ id: member, endpoint }));
  const storage = await openRaftStorage({
    ...options.storage,
    dir: config.data_dir,
    membership: config.is_joining ? [] : first,
  });
  let startMs = 0;
  let replica: Replica<Result>;
  try {
    transport.receiveJoin((member) => admit(member));
    transport.receiveMessage(
      (message) => replica?.receive(message), // Earlier messages are lost and will be sent again.
      (peer) => replica?.unreachable(peer),
    );
    await transport.start({ clusterId: config.cluster_id, id });
    for (const peer of first) if (peer.id !== id) transport.connectToPeer(peer.id, peer.endpoint); // Throws an error for an invalid endpoint.
    startMs = performance.now();
    replica = new Replica({
      raft: {
        id,
        electionTicks: Math.round(election_timeout_ms / tickMs),
        heartbeatTicks,
        random: Math.random,
        isPreVoteEnabled: config.enable_pre_vote ?? true,
        isLeaseReadEnabled: config.enable_lease_reads ?? false,
      },
      storage,
      machine,
      origin: randomUUID(),
      send: (message) => transport.sendMessage(message),
      onFatal,
      timeoutTicks: Math.ceil((config.request_timeout_ms ?? 30_000) / tickMs),
      ticks: () => Math.floor((performance.now() - startMs) / tickMs),
      snapshotEntries: config.snapshot_distance ?? 10_000,
      onStatus: (status) => {
        connect(status.members);
        onStatus(status);
      },
    });
  } catch (error) {
    await transport.close();
    await storage.close();
    throw error;
  }

  /** Until the log has the members: a member that doesn't know the cluster yet still has to answer it. */
  let expected: readonly Member[] = first;
  const peersOf = (members: readonly Member[]) =>
    (members.length > 0 ? members : expected).filter((member) => member.id !== id);

  function connect(members: readonly Member[]): void {
    for (const peer of peersOf(members)) transport.connectToPeer(peer.id, peer.endpoint);
    const isPeer = (peer: string) => peersOf(replica.status.members).some((member) => member.id === peer);
    for (const peer of transport.getHealthStatus().keys()) {
      if (isPeer(peer)) continue;
      // The connection is kept for a while, because the member still has to learn of its removal.
      const disconnect = () => (isPeer(peer) ? undefined : void transport.disconnectFromPeer(peer));
      setTimeout(disconnect, election_timeout_ms).unref();
    }
  }
  connect(replica.status.members);
  const ticking = setInterval(() => replica.tick(), tickMs);

  const withoutMember = (removed: string) => replica.status.members.filter((member) => member.id !== removed);

  async function promote(member: Member): Promise<void> {
    const untilMs = performance.now() + catchUpMs.max;
    for (;;) {
      try {
        return await replica.changeMembership([...withoutMember(member.id), member]);
      } catch (error) {
        const isBehind = error instanceof RaftError && ['INVALID_MEMBERSHIP', 'OVERLOADED'].includes(error.code);
        if (!isBehind || performance.now() > untilMs) throw error;
      }
      await pause(catchUpMs.pause);
    }
  }

  /** Members that are being added. */
  const adding = new Map<string, Promise<void>>();
  function addMember(member: Member): Promise<void> {
    let added = adding.get(member.id);
    if (!added) {
      added = addAsLearner(member).finally(() => adding.delete(member.id));
      adding.set(member.id, added);
    }
    return added;
  }

  /** An invalid endpoint must not get into the log, because it would stop every member that reads it. @throws RaftError INVALID */
  function checkEndpoint(member: string, endpoint: string): void {
    try {
      transport.connectToPeer(member, endpoint);
    } catch (cause) {
      throw new RaftError('INVALID', `"${member}" can't become a member: ${(cause as Error).message}`, cause);
    }
  }

  async function addAsLearner({ id: added, endpoint }: Member): Promise<void> {
    const known = replica.status.members.find((found) => found.id === added);
    if (known && !known.isLearner) return;
    if (!known) {
      checkEndpoint(added, endpoint);
      await replica.changeMembership([...replica.status.members, { id: added, endpoint, isLearner: true }]);
    }
    await promote({ id: added, endpoint });
  }

  /**
   * Adds a member at its own request. It replaces the lost one that had its endpoint. Without an endpoint, the request only asks for the
   * members. @returns the members, whom it needs to know before it can receive the log
   */
  async function admit(member: Member): Promise<readonly Member[]> {
    const { role, leader, members } = replica.status;
    if (role !== 'leader') {
      const found = members.find((known) => known.id === leader);
      if (!found) throw new RaftError('NO_LEADER', 'there is no leader at the moment');
      return transport.requestJoin(found, member);
    }
    if (member.endpoint === '') {
      await replica.read(); // Another member may lead by now.
      return replica.status.members;
    }
    const former = members.find((known) => known.endpoint === member.endpoint && known.id !== member.id);
    if (former) {
      if (former.id === id || transport.getHealthStatus().get(former.id)?.isConnected)
        throw new RaftError('INVALID_MEMBERSHIP', `the member "${former.id}" is running at ${former.endpoint}`);
      await replica.changeMembership(withoutMember(former.id));
    }
    const added = addMember(member);
    added.catch(() => {}); // The member asks again until it has a vote.
    await Promise.race([added, pause(admissionMs)]);
    return replica.status.members;
  }

  const { onRemoved } = options;
  const closing = new AbortController();
  const hasVote = () => replica.status.members.some((member) => member.id === id && !member.isLearner);

  async function join(): Promise<void> {
    const own = { id, endpoint: node_endpoints[id]! };
    for (let attempt = 0; !hasVote() && !closing.signal.aborted; attempt++) {
      const peers = peersOf(replica.status.members);
      const peer = peers[attempt % peers.length];
      if (!peer) return; // the only member
      try {
        // This member may have a part of the log from before a restore of the peer. The peer's entries must not be
        // appended to that. A restored peer doesn't list this member, so it is asked first.
        const hasLog = replica.status.lastIndex > 0;
        if (hasLog && onRemoved && (await isRemoved(transport, peer, id))) return onRemoved();
        expected = await transport.requestJoin(peer, own);
        connect(replica.status.members);
      } catch (error) {
        options.onJoinRefused?.(peer, error as Error);
      }
      await pause(joinPauseMs, undefined, { signal: closing.signal }).catch(() => {});
    }
  }
  if (config.is_joining) void join();
  // The first members have a vote from the beginning. If one has none, its log says that it was removed.
  const isLonely = () => replica.status.leader === undefined && (hasVote() || !config.is_joining);
  const peers = () => peersOf(replica.status.members);
  const intervalMs = lonelyElections * election_timeout_ms;
  if (onRemoved)
    void untilRemoved({ id, peers, isLonely, transport, intervalMs, signal: closing.signal }).then(
      (isRemoved) => isRemoved && onRemoved(),
    );

  let closed: Promise<void> | undefined;
  async function close(): Promise<void> {
    clearInterval(ticking);
    closing.abort();
    replica.stop();
    await transport.close();
    await storage.close();
  }

  return {
    get status() {
      return replica.status;
    },
    get followers() {
      return replica.followers;
    },
    get successor() {
      return replica.successor;
    },
    propose: (command, bytesMax) => replica.propose(command, bytesMax),
    read: () => replica.read(),
    addMember,
    removeMember: (removed) => replica.changeMembership(withoutMember(removed)),
    transferLeadership: (to) => replica.transferLeadership(to),
    isRemoved: () => isRemovedByAny(transport, peers(), id),
    close: () => {
      closed ??= close();
      return closed;
    },
  };
}
