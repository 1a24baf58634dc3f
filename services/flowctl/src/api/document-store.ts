import { GrpcError, Status } from '@signaldb/grpc';
import { type DocumentChange, type DocumentStore, digestOfDocuments, documentStoreMethods } from '@signaldb/protocol';
import pLimit from 'p-limit';
import type { DashboardStoreOptions } from '../dashboards/dashboard-store.ts';
import { proposeOrThrow } from '../state/machine.ts';

/** The documents in the state. It is also their gRPC service. */
export function createDocumentStore({ machine, now }: DashboardStoreOptions): DocumentStore {
  const list: DocumentStore['list'] = async ({ tenant, kind }) =>
    [...(await machine.read()).documents.values()].filter(
      (one) =>
        one.tenant === (tenant ?? one.tenant) &&
        one.kind === (kind ?? one.kind) &&
        (one.expiresAtMs ?? Infinity) > now(),
    );

  async function apply(change: DocumentChange): Promise<null> {
    if (change.json === undefined && (await machine.read()).documents.size === 0) return null;
    return proposeOrThrow(machine, { type: 'change-document', change, atMs: Math.floor(now()) });
  }

  // Only the leader serves the store, so nothing comes between a condition and its change.
  const oneAtATime = pLimit(1);
  return {
    list,
    async change(given) {
      // In the single process, nothing else checks the fields.
      const { requestSerialize, requestDeserialize } = documentStoreMethods.change;
      const { ifDigest, ...change } = requestDeserialize(requestSerialize(given));
      if (ifDigest === undefined) return apply(change);
      return oneAtATime(async () => {
        if (digestOfDocuments(await list(change)) === ifDigest) return apply(change);
        throw new GrpcError(Status.ABORTED, `another ${change.kind} was changed at the same time; try again`);
      });
    },
  };
}
