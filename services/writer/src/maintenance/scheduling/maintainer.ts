import { rendezvous } from '@signaldb/cluster';
import type { ServiceEntry } from '@signaldb/protocol';

/** A writer of 0.7 follows `maintainerOf` and `shardOf` only if all writers have registered this. */
export const maintainerMetadata = { maintenance: 'round-robin', maintained_hours: 'round-robin' } as const;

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
  if (place < 0) return rendezvous(`${tenant}/${table}`, writers, idOf);
  const left = new Set(writers);
  for (let i = 0; i < place % writers.length; i++) left.delete(rendezvous(tenant, [...left], idOf)!);
  return rendezvous(tenant, [...left], idOf);
}

/** Of the hours of a large table, a writer has each `count`th. Merged days go round in the same way. */
export interface Shard {
  readonly place: number;
  readonly count: number;
}

/** Which hours of a table a writer compacts and rolls up. Undefined if one writer does all of them. */
export function shardOf(writers: readonly ServiceEntry[], serviceId: string, table: string): Shard | undefined {
  const ids = writers.map((writer) => writer.serviceId).sort();
  const [own, offset] = [ids.indexOf(serviceId), largeTables.indexOf(table)];
  if (ids.length < 2 || own < 0 || offset < 0) return undefined;
  // The offset gives the tables' current hours to different writers.
  return { place: (own + offset) % ids.length, count: ids.length };
}
