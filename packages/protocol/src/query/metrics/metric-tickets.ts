import { z } from 'zod';
import { fields } from '../../message.ts';
import { tenantName, text } from '../../values.ts';
import { limit } from '../ticket-fields.ts';

/** Whole milliseconds since 1970. */
const timeMs = z.number().int();

/** Both ends are included. An absent one means no limit. */
const timeRange = { startMs: timeMs.optional(), endMs: timeMs.optional() };

/** `otherTenants` are read together with `tenant`. Each series then has the label `__tenant_id__`. */
const tenants = { tenant: tenantName, otherTenants: z.array(tenantName).optional() };

/** A list about the series that have samples in a time range. Of more than `limit` rows, the first are sent, with `isCut`. */
const listing = {
  ...tenants,
  /** Selectors, of which a series has to match one. Without any, all series count. */
  match: z.array(z.string()),
  ...timeRange,
  limit: limit.optional(),
};

/**
 * The tickets of Prometheus' API, by their kinds. A querier refuses an invalid query with INVALID_ARGUMENT. It reports
 * one that the data doesn't allow with FAILED_PRECONDITION, and one that exceeds a limit with RESOURCE_EXHAUSTED.
 */
export const metricTickets = {
  /** Answer: `encodePromqlResult`. */
  promql: fields({
    ...tenants,
    q: z.string(),
    startMs: timeMs,
    endMs: timeMs,
    /** Absent for an instant query, whose time is `endMs`. */
    stepMs: limit.optional(),
    /** How far back an instant selector looks. Default: 5 minutes. */
    lookbackMs: limit.optional(),
    /** If there are more series, the response has only the first ones, and its outcome sets `isCut`. */
    limit: limit.optional(),
    /** Whether this instant query is a rule's, and is worth keeping parsed. */
    isRepeated: z.boolean().optional(),
    /** Whether selectors that don't name `signaldb_team` leave out the series that teams' rules have recorded. */
    hidesTeams: z.boolean().optional(),
    /** Whether an instant query that is only a selector returns its samples' own times. */
    keepsSampleTimes: z.boolean().optional(),
    /** A random id. The query may lack what was acknowledged after the first query with this id began. */
    view: z.string().max(64).optional(),
  }),
  /** Answer: `metricSeriesRows`, sorted by labels. */
  metric_series: fields(listing),
  /** Answer: `metricLabelRows`, sorted. */
  metric_labels: fields(listing),
  /** Answer: `metricLabelRows`, sorted. */
  metric_label_values: fields({ ...listing, label: text }),
  /** Answer: `metricMetadataRows`, sorted by name. `limit` counts names. */
  metric_metadata: fields({ tenant: tenantName, metric: text.optional(), limit: limit.optional() }),
  /** Answer: `metricExemplarRows`, for the series that match one of the selectors. */
  metric_exemplars: fields({ ...tenants, match: z.array(z.string()), ...timeRange }),
};
