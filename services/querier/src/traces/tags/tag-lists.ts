import type { TicketOf } from '@signaldb/protocol';
import { tagRows, tagValueBytesMax, tagValueRows } from '@signaldb/protocol';
import type { AttributePlace } from '@signaldb/trace-engine';
import { attributeNames, fieldValues, needsOf } from '@signaldb/trace-engine';
import { parseUnfinished } from '@signaldb/traceql';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../../query/answers.ts';
import type { QueryContext } from '../context.ts';
import { type SpansInUse, useSpans } from '../use-spans.ts';
import { attributePlaces, fieldOfTag } from './tag.ts';

/** Opens the spans that match the complete conditions of a ticket's query. */
function useTagged(
  context: QueryContext,
  ticket: TicketOf<'tags' | 'tag_values'>,
  run: QueryRun,
  list: (spans: Parameters<typeof fieldValues>[1] & SpansInUse) => Promise<RecordBatch>,
): Promise<RecordBatch> {
  const condition = ticket.q === undefined ? undefined : parseUnfinished(ticket.q);
  const times = { min: ticket.start, max: ticket.end };
  const limit = Math.min(ticket.limit, context.config.tagsLimitMax);
  const field = ticket.kind === 'tag_values' ? fieldOfTag(ticket.tag) : undefined;
  const rolledUp = needsOf([field, condition]) && { times };
  return useSpans(context, { ticket, times, rolledUp }, run, (spans) =>
    list({ ...spans, ...run, condition, times, limit }),
  );
}

/** Finds the names of the attributes that spans have. Returns at most `limit` names for each scope. */
export const tagNames = (context: QueryContext, ticket: TicketOf<'tags'>, run: QueryRun): Promise<RecordBatch> =>
  useTagged(context, ticket, run, async (spans) => {
    const tableColumns = spans.table.columns.map(({ name }) => name);
    const { names, inspected } = await attributeNames(wantedPlaces(ticket.scope), {
      ...spans,
      tableColumns,
      hasHiddenSpans: ticket.restrictions !== undefined,
    });
    run.outcome.addGroups(inspected);
    const first = (found: Set<string>) => [...found].sort().slice(0, spans.limit);
    return tagRows.encode([...names].flatMap(([scope, found]) => first(found).map((name) => ({ scope, name }))));
  });

function wantedPlaces(scope: TicketOf<'tags'>['scope']): readonly AttributePlace[] {
  if (scope === undefined || scope === '' || scope === 'none') return attributePlaces;
  if (scope === 'scope') return ['instrumentation'];
  return attributePlaces.filter((known) => known === scope);
}

/** Finds the values of a tag. Returns the first `limit` values in ascending order. */
export async function tagValues(
  context: QueryContext,
  ticket: TicketOf<'tag_values'>,
  run: QueryRun,
): Promise<RecordBatch> {
  const field = fieldOfTag(ticket.tag);
  if (field === undefined) return tagValueRows.encode([]);
  return useTagged(context, ticket, run, async (spans) => {
    const { values, inspected } = await fieldValues(field, { ...spans, bytesMax: tagValueBytesMax });
    run.outcome.addGroups(inspected);
    // The parts of a divided query are merged up to the same limit.
    run.outcome.isCut = spans.limit < ticket.limit && values.length === spans.limit;
    return tagValueRows.encode(values.map(({ type, text }) => ({ type, value: text })));
  });
}
