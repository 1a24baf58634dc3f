import { rendezvous } from '@signaldb/cluster';
import type { ServiceEntry } from '@signaldb/protocol';

/** What a writer registers to say that it follows `maintainerOf`, and `turnOf`. Version 0.6 has only the first. */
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
  const isAgreed = writers.every(({ metadata }) => metadata.maintenance === maintainerMetadata.maintenance);
  if (place < 0 || !isAgreed) return rendezvous(`${tenant}/${table}`, writers, idOf);
  const left = new Set(writers);
  for (let i = 0; i < place % writers.length; i++) left.delete(rendezvous(tenant, [...left], idOf)!);
  return rendezvous(tenant, [...left], idOf);
}

/**
 * Whether all writers are newer than version 0.6. Two features wait for that. Dividing a table's hours does, because a
 * writer of 0.6 maintains all hours of its tables. Retiring columns does, because such a writer wouldn't notice that a
 * column was retired while it was committing values for it.
 */
export const areUpgraded = (writers: readonly ServiceEntry[]): boolean =>
  writers.every(({ metadata }) => metadata.maintained_hours === maintainerMetadata.maintained_hours);

/** Of the hours of a large table, a writer has each `count`th. Merged days go round in the same way. */
export interface Turn {
  readonly place: number;
  readonly count: number;
}

/** Which hours of a table a writer compacts and rolls up. Undefined if one writer does all of them. */
export function turnOf(writers: readonly ServiceEntry[], serviceId: string, table: string): Turn | undefined {
  const ids = writers.map((writer) => writer.serviceId).sort();
  const [own, offset] = [ids.indexOf(serviceId), largeTables.indexOf(table)];
  if (!areUpgraded(writers) || ids.length < 2 || own < 0 || offset < 0) return undefined;
  // The offset gives the tables' current hours to different writers.
  return { place: (own + offset) % ids.length, count: ids.length };
}
