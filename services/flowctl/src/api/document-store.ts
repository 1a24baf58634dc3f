import { GrpcError, Status } from '@signaldb/grpc';
import { type DocumentStore, documentStoreMethods } from '@signaldb/protocol';
import type { DashboardStoreOptions } from '../dashboards/dashboard-store.ts';
import { proposeOrThrow } from '../state/machine.ts';

/** A node without this feature stops at the command that changes a document. */
export const documentFeature = 'documents';

/** The documents in the state. It is also their gRPC service. */
export function createDocumentStore({ machine, now, olderNodes }: DashboardStoreOptions): DocumentStore {
  return {
    list: async ({ tenant, kind }) =>
      [...(await machine.read()).documents.values()].filter(
        (one) =>
          one.tenant === (tenant ?? one.tenant) &&
          one.kind === (kind ?? one.kind) &&
          (one.expiresAtMs ?? Infinity) > now(),
      ),
    async change(given) {
      // In the single process, nothing else checks the fields.
      const { requestSerialize, requestDeserialize } = documentStoreMethods.change;
      const change = requestDeserialize(requestSerialize(given));
      const isFirst = (await machine.read()).documents.size === 0;
      if (isFirst && change.json === undefined) return null;
      const older = isFirst ? await olderNodes?.(documentFeature) : undefined;
      if (older?.length)
        throw new GrpcError(
          Status.UNAVAILABLE,
          `a ${change.kind} can't be stored until all nodes of the control plane are upgraded; these aren't: ${older.join(', ')}`,
        );
      return proposeOrThrow(machine, { type: 'change-document', change, atMs: Math.floor(now()) });
    },
  };
}
