import type { RaftServer, RaftTransport } from '@signaldb/raft';
import type { Logger } from '@signaldb/runtime';
import { everyTick } from '@signaldb/runtime/async';
import type { Outcome } from '../state/command.ts';
import { type Nodes, nameOfId } from './nodes.ts';

export interface ForgetNodesOptions {
  readonly server: RaftServer<Outcome>;
  readonly transport: RaftTransport;
  readonly nodes: Nodes;
  readonly logger: Logger;
  readonly forgetAfterMs: number;
}

/**
 * Removes nodes that have been away for a while and won't return: those that `flowctl.nodes` no longer names, and those
 * that lost their disk and joined again under a new id. As long as they have a vote, the other nodes are closer to
 * losing their majority.
 */
export function forgetNodes(options: ForgetNodesOptions): { close(): void } {
  const { server, transport, nodes, logger, forgetAfterMs } = options;
  const awaySinceMs = new Map<string, number>();
  const check = async () => {
    const { id: own, members } = server.status;
    const health = transport.getHealthStatus();
    const isThere = (id: string) => id === own || health.get(id)?.isConnected === true;
    const isReplaced = (id: string) =>
      members.some((other) => other.id !== id && nameOfId(other.id) === nameOfId(id) && isThere(other.id));
    for (const { id } of members) {
      if (isThere(id) || (nodes.endpoints.has(nameOfId(id)) && !isReplaced(id))) {
        awaySinceMs.delete(id);
        continue;
      }
      const nowMs = performance.now();
      const sinceMs = awaySinceMs.get(id) ?? nowMs;
      awaySinceMs.set(id, sinceMs);
      if (server.status.role !== 'leader' || nowMs - sinceMs < forgetAfterMs) continue;
      await server.removeMember(id);
      logger.warn({ node: id }, 'removed a node that will not return');
    }
  };
  return everyTick(Math.max(100, forgetAfterMs / 10), () =>
    check().catch((error) => logger.warn({ err: error }, 'could not remove a node')),
  );
}
