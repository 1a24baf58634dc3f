import { rendezvous } from '@signaldb/cluster';
import type { ServiceEntry } from '@signaldb/protocol';

/** A WAL or a part of a sender's series, and the service that has it now. */
interface Placed {
  readonly id: string;
  readonly serviceId: string;
}

/** Gives each service about as many items, with as few moves as possible. The order of the arguments doesn't matter. */
export function balance(
  items: readonly Placed[],
  services: readonly ServiceEntry[],
): { service: ServiceEntry; ids: string[] }[] {
  const assignments = services
    .toSorted((a, b) => (a.serviceId < b.serviceId ? -1 : 1))
    .map((service) => ({ service, ids: [] as string[] }));
  const fewest = () => Math.min(...assignments.map(({ ids }) => ids.length));
  const fullest = () => assignments.reduce((a, b) => (b.ids.length > a.ids.length ? b : a));
  function place(id: string): void {
    const count = fewest();
    const emptiest = assignments.filter(({ ids }) => ids.length === count);
    rendezvous(id, emptiest, ({ service }) => service.serviceId)!.ids.push(id);
  }
  const unplaced: string[] = [];
  for (const { id, serviceId } of items.toSorted((a, b) => (a.id < b.id ? -1 : 1)))
    (assignments.find(({ service }) => service.serviceId === serviceId)?.ids ?? unplaced).push(id);
  unplaced.forEach(place);
  while (fullest().ids.length > fewest() + 1) place(fullest().ids.pop()!);
  return assignments;
}
