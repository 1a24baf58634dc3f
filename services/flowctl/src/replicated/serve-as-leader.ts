import { setTimeout as pause } from 'node:timers/promises';
import type { Access } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import type { RaftServer } from '@signaldb/raft';
import { StartupError } from '@signaldb/runtime';
import { checkClock } from '../journal/check-clock.ts';
import { type Flowctl, type ServeOptions, serveControlPlane } from '../serve.ts';
import type { Outcome } from '../state/command.ts';
import { hostOf, type Nodes, nameOfId } from './nodes.ts';
import { openRelay, type Relay } from './relay.ts';
import { createReplicatedMachine } from './replicated-machine.ts';
import type { ReplicatedState } from './replicated-state.ts';

export interface ServeAsLeaderOptions extends Omit<ServeOptions, 'machine'> {
  readonly access: Access;
  readonly fail: (error: unknown) => void;
  /** This node's id among the members of the cluster. */
  readonly id: string;
  readonly nodes: Nodes;
  readonly server: RaftServer<Outcome>;
  readonly state: ReplicatedState;
}

export interface LeaderServices {
  /** Call this when the role or the leader may have changed. */
  check(): void;
  /** Whether this node does what its role requires. */
  readonly isSettled: boolean;
  /** Transfers the leadership to another node, then stops. */
  close(): Promise<void>;
}

const retryMs = 200;
const pollMs = 20;
const transfersMax = 3;

/**
 * Serves the control plane while this node is the leader. At all other times, connections are forwarded to the node
 * that serves it.
 */
export async function serveAsLeader(options: ServeAsLeaderOptions): Promise<LeaderServices> {
  const { config, logger, fail, id, nodes, server, state } = options;
  const leads = () => !isClosing && server.status.role === 'leader';
  let isClosing = false;
  let serving: Flowctl | undefined;
  let ended = new AbortController();
  let relays: readonly Relay[] = [];
  let changing: Promise<void> | undefined;
  let { leader } = server.status;

  const targetOf = (port: 'grpcPort' | 'httpPort') => () => {
    const node = state.serving;
    const endpoint = node && node.id !== id && nodes.endpoints.get(nameOfId(node.id));
    return endpoint ? { host: hostOf(endpoint), port: node[port] } : undefined;
  };
  async function openRelays(): Promise<void> {
    const open = (name: 'grpcPort' | 'httpPort') =>
      openRelay({ host: config.host, port: config[name], target: targetOf(name) });
    relays = [await open('grpcPort'), await open('httpPort')];
  }
  async function closeRelays(): Promise<void> {
    await Promise.all(relays.map((relay) => relay.close()));
    relays = [];
  }

  const announce = ({ grpcPort, httpPort }: Flowctl) => server.propose(state.servingEntry({ id, grpcPort, httpPort }));
  // The entry of a former leader may arrive late. The other nodes would then forward connections to that one.
  state.onServing = (node) => {
    if (node.id === id || !serving || !leads()) return;
    announce(serving).catch((error) => logger.warn({ err: error }, 'could not tell the other nodes who serves'));
  };

  async function begin(): Promise<void> {
    const startMs = performance.now();
    await server.read(); // After this, the state has everything that earlier leaders have acknowledged.
    checkClock({ lastWrittenAtMs: state.lastWrittenAtMs, confirmedDate: config.confirmedDate });
    await closeRelays();
    ended = new AbortController();
    const machine = createReplicatedMachine(server, state, ended.signal);
    // When another node takes over, the services fail. This isn't a fault of this node.
    const failWhileLeading = (error: unknown) => (leads() ? fail(error) : undefined);
    serving = await serveControlPlane({ ...options, machine, fail: failWhileLeading });
    await announce(serving);
    logger.info({ node: id, tookMs: Math.round(performance.now() - startMs) }, 'this node serves the control plane');
  }
  async function end(): Promise<void> {
    const former = serving;
    serving = undefined;
    ended.abort(new GrpcError(Status.UNAVAILABLE, 'This node of the control plane is no longer the leader'));
    await former?.close();
    if (relays.length === 0 && !isClosing) await openRelays();
  }

  async function change(): Promise<void> {
    while (!isClosing && leads() !== (serving !== undefined)) {
      try {
        if (leads()) await begin();
        else {
          logger.info({ node: id, leader: server.status.leader }, 'another node serves the control plane');
          await end();
        }
      } catch (error) {
        if (leads() && error instanceof StartupError) return fail(withAdvice(error));
        logger.warn({ err: error }, 'could not take over the control plane, trying again');
        await end().catch((failure) => fail(failure));
        await pause(retryMs);
      }
    }
  }

  await openRelays();
  return {
    check() {
      if (server.status.leader !== leader) for (const relay of relays) relay.reset();
      leader = server.status.leader;
      changing ??= change().finally(() => {
        changing = undefined;
      });
    },
    get isSettled() {
      return leads() === (serving !== undefined);
    },
    async close() {
      await handOver(server, config.electionTimeoutMs, () => state.serving?.id !== id);
      isClosing = true;
      await changing;
      await end();
      await closeRelays();
    },
  };
}

/** After a restore on one node, the other nodes may have elected a leader that still has the former state. */
function withAdvice(error: StartupError): StartupError {
  if (error.code !== 'STORE_MISMATCH') return error;
  const advice = 'If another node was restored, delete the data directories of all others, so that they get its state.';
  return new StartupError(error.code, `${advice} Otherwise: ${error.message}`, { cause: error });
}

/**
 * Transfers the leadership, so that the others needn't wait for an election time-out. The successor may need this node's
 * vote, and its part in the first commits. So this waits until another node serves.
 */
async function handOver(server: RaftServer<Outcome>, timeoutMs: number, isTakenOver: () => boolean): Promise<void> {
  const waitWhile = async (isPending: () => boolean) => {
    const untilMs = performance.now() + timeoutMs;
    while (isPending() && performance.now() < untilMs) await pause(pollMs);
  };
  if (server.successor === undefined) return;
  // A transfer is cancelled after an election time-out, which a busy successor may miss.
  for (let attempts = 0; attempts < transfersMax && server.successor !== undefined; attempts++) {
    server.transferLeadership(server.successor);
    await waitWhile(() => server.status.role === 'leader');
  }
  await waitWhile(() => !isTakenOver());
}
