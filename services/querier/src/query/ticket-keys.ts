import type { DescribedTicket } from '@signaldb/protocol';
import type { TaskPath } from '@signaldb/runtime/scheduler';

/** Equal for all queries of a panel, whatever its range and its variables are. */
export function panelOf(ticket: DescribedTicket): string {
  const { q, match, tag, label } = ticket as unknown as Record<string, unknown>;
  return `${ticket.kind} ${tag ?? label} ${q ?? match}`.replace(/"[^"]*"|\d+/g, '');
}

/** Whom a query's work is charged to. */
export function taskPathOf({ tenant, origin }: DescribedTicket): TaskPath {
  const source = origin?.share || (origin?.owner ?? '');
  return origin?.rule === undefined ? ['queries', tenant, source] : ['rules', tenant, source, origin.rule];
}
