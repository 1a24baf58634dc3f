import { rendezvous } from '@signaldb/cluster';
import type { ServiceEntry } from '@signaldb/protocol';

/** What a writer registers to say that it follows `maintainerOf`. Earlier versions hash each table's name. */
export const maintainerMetadata = { maintenance: 'round-robin' } as const;

/** These have nearly all of a tenant's rows. All writers have to agree on the list and its order. */
const largeTables = ['traces', 'logs', 'metrics_gauge', 'metrics_sum', 'metrics_histogram'];

/**
 * The writer that maintains a table. A tenant's large tables go to the writers in turn, because a hash would often give
 * all of them to one.
 */
export function maintainerOf(
  writers: readonly ServiceEntry[],
  tenant: string,
  table: string,
): ServiceEntry | undefined {
  const idOf = ({ serviceId }: ServiceEntry) => serviceId;
  const place = largeTables.indexOf(table);
  const isAgreed = writers.every(({ metadata }) => metadata.maintenance === maintainerMetadata.maintenance);
  if (place < 0 || !isAgreed) return rendezvous(`${tenant}/${table}`, writers, idOf);
  const left = new Set(writers);
  for (let i = 0; i < place % writers.length; i++) left.delete(rendezvous(tenant, [...left], idOf)!);
  return rendezvous(tenant, [...left], idOf);
}
