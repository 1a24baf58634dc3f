import type { Answers } from '../query/answers.ts';
import type { QueryContext } from './context.ts';
import { queryMetrics } from './metrics.ts';
import { searchTraces } from './search.ts';
import { tagNames, tagValues } from './tags/tag-lists.ts';
import { traceById } from './trace-by-id.ts';

/** Answers the tickets of Tempo's API. */
export function traceAnswers(context: QueryContext): Answers<'trace' | 'search' | 'metrics' | 'tags' | 'tag_values'> {
  return {
    trace: (ticket, run) => traceById(context, ticket, run),
    search: async (ticket, run) => [await searchTraces(context, ticket, run)],
    metrics: async (ticket, run) => [await queryMetrics(context, ticket, run)],
    tags: async (ticket, run) => [await tagNames(context, ticket, run)],
    tag_values: async (ticket, run) => [await tagValues(context, ticket, run)],
  };
}
