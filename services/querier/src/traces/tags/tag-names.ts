import { type TicketOf, tagRows } from '@signaldb/protocol';
import { type AttributePlace, attributeNames } from '@signaldb/trace-engine';
import { parseUnfinished } from '@signaldb/traceql';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../../query/answers.ts';
import type { QueryContext } from '../context.ts';
import { useSpans } from '../use-spans.ts';
import { attributePlaces } from './tag.ts';

/**
 * Finds the names of the attributes that spans have, if they match the complete conditions of a query. Returns at most
 * `limit` names for each scope.
 */
export async function tagNames(context: QueryContext, ticket: TicketOf<'tags'>, run: QueryRun): Promise<RecordBatch> {
  const condition = ticket.q === undefined ? undefined : parseUnfinished(ticket.q);
  const times = { min: ticket.start, max: ticket.end };
  return useSpans(context, { ticket, times, withLongSpans: true }, run, async (inUse) => {
    const options = { ...inUse, condition, times, signal: run.signal };
    const { names, inspected } = await attributeNames(wantedPlaces(ticket.scope), options);
    run.outcome.addGroups(inspected);
    return tagRows.encode(
      [...names].flatMap(([scope, found]) =>
        [...found]
          .sort()
          .slice(0, Math.min(ticket.limit, context.config.tagsLimitMax))
          .map((name) => ({ scope, name })),
      ),
    );
  });
}

function wantedPlaces(scope: TicketOf<'tags'>['scope']): readonly AttributePlace[] {
  if (scope === undefined || scope === '' || scope === 'none') return attributePlaces;
  if (scope === 'scope') return ['instrumentation'];
  return attributePlaces.filter((known) => known === scope);
}
