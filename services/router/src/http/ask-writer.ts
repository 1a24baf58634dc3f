import type { joinAsService } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Action, callAction } from '@signaldb/protocol';
import type { FastifyReply } from 'fastify';
import { clientGone } from './request.ts';

/** The services of the cluster, and the connections to them. */
export type Peers = Pick<ReturnType<typeof joinAsService>, 'membership' | 'clients'>;

const timeoutMs = 60_000;

/** Runs an action on one of the writers, for a request. @throws GrpcError UNAVAILABLE if there is none */
export function askWriter<Q, R>(cluster: Peers, action: Action<Q, R>, request: Q, reply: FastifyReply): Promise<R[]> {
  const writer = cluster.membership.pick('writer', action.type);
  if (!writer) throw new GrpcError(Status.UNAVAILABLE, 'no writer is registered; try again in a moment');
  return callAction(cluster.clients.get(writer.location), action, request, { signal: clientGone(reply), timeoutMs });
}
