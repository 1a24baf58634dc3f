import type { DocumentRecord, DocumentStore } from '@signaldb/protocol';

/** The control plane's documents, without limits and expiry. A change is applied to `records`. */
export function memoryDocuments(records: DocumentRecord[] = []): DocumentStore {
  return {
    list: async ({ tenant, kind }) => records.filter((one) => one.tenant === tenant && one.kind === kind),
    async change({ json, ...header }) {
      const index = records.findIndex(
        ({ tenant, kind, id }) => tenant === header.tenant && kind === header.kind && id === header.id,
      );
      if (index >= 0) records.splice(index, 1);
      if (json !== undefined) records.push({ ...header, json });
      return null;
    },
  };
}
