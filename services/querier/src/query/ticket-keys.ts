import type { DescribedTicket } from '@signaldb/protocol';
import type { TaskPath } from '@signaldb/runtime/scheduler';

/** A key that is equal for all refreshes of a panel. It includes the range only as its length, as a power of two. */
export function panelKeyOf(ticket: DescribedTicket, simplify = (text: string): string => text): string {
  const { start, end, startMs, endMs, q, match, tag, label } = ticket as unknown as Record<string, unknown>;
  const length = Math.round(Math.log2(Number(end ?? endMs) - Number(start ?? startMs)));
  return `${ticket.kind} ${ticket.tenant} ${length} ${tag ?? label} ${simplify(String(q ?? match))}`;
}

/** Whom a query's work is charged to. */
export function taskPathOf({ tenant, origin }: DescribedTicket): TaskPath {
  const source = origin?.share || (origin?.owner ?? '');
  return origin?.rule === undefined ? ['queries', tenant, source] : ['rules', tenant, source, origin.rule];
}
