// What services ask of the metrics in a writer's memory.
import { z } from 'zod';
import { defineAction } from '../action.ts';
import { answerMessage, bytesMessage, type Content, fields } from '../message.ts';
import { tenantName, text } from '../values.ts';

/** A querier reads only heads of its own version. It changes with their bytes, and with the translation of labels. */
export const headVersion = 1;

/**
 * Reads the series of one selector. The results are the parts that `decodeHeadParts` reads. NOT_FOUND: a generation is no
 * longer in memory, so the rows have to be listed again.
 */
export const headAction = defineAction({
  type: 'read_head',
  description: 'returns the series of a selector from generations that hot_files has listed',
  request: fields({
    tenant: tenantName,
    /** As `hot_files` has listed them. */
    generations: z.array(text),
    /** The other fields are those of `HeadRequest` in @signaldb/metric-engine. */
    matchers: z.array(z.tuple([z.string(), z.enum(['=', '!=', '=~', '!~']), z.string()])),
    startMs: z.number().optional(),
    endMs: z.number().optional(),
    wanted: z.enum(['samples', 'exemplars', 'series', 'names', 'values', 'metadata']),
    usesLastOnly: z.boolean().optional(),
    readsStreams: z.boolean().optional(),
    readsNativeStreams: z.boolean().optional(),
    usedLabels: z.array(z.string()).optional(),
    label: z.string().optional(),
    resourceLabels: z.array(z.string()).optional(),
    hasScopeLabel: z.boolean().optional(),
    /** The rule that reads. */
    rule: z.string().optional(),
    /** Only with `restrictedHeadAction`. */
    selectors: z.array(z.string()).optional(),
    replicaLabels: z.array(z.string()).optional(),
  }),
  result: bytesMessage,
});
export type HeadQuery = Content<typeof headAction.request>;

/** For a request with `selectors`. A writer of an earlier release would ignore them, but it rejects this action. */
export const restrictedHeadAction = { ...headAction, type: 'read_head_restricted' };

/** Ends when the metrics that a writer has received from a WAL are committed, and other rows that it lets wait. */
export const commitMetrics = defineAction({
  type: 'commit_metrics',
  description: 'commits the metrics of a write-ahead log now: {"log_id", "all_tables"?}',
  request: fields({
    logId: text,
    /** Commits the WAL's rows of all tables, because the WAL ends or moves. Earlier writers ignore it. */
    allTables: z.boolean().optional(),
  }),
  result: answerMessage('response to commit_metrics', z.never()),
});
