import { z } from 'zod';
import { fields } from '../../message.ts';
import { nanoseconds, tenantName, text } from '../../values.ts';
import { limit } from '../ticket-fields.ts';

/** The lines that a ticket is about: those from `start` to `end`, which isn't included. */
const lines = {
  tenant: tenantName,
  /** Tenants whose lines are read together with those of `tenant`. */
  otherTenants: z.array(tenantName).optional(),
  start: nanoseconds,
  end: nanoseconds,
};

/** A stream selector. The empty text selects all lines. */
const selector = z.string();

/** A log query, of whose newest `lineLimit` lines the fields are parsed. */
const sample = { ...lines, q: z.string(), lineLimit: limit, limit };

/** The tickets of Loki's API, by their kinds. A querier reports an invalid or too large query with INVALID_ARGUMENT. */
export const logTickets = {
  /** Answer: `logEntryRows`, in the order of the direction. */
  log_search: fields({
    ...lines,
    q: z.string(),
    limit,
    direction: z.enum(['backward', 'forward']),
    /** The least time between two lines of the answer. */
    intervalNs: nanoseconds.optional(),
  }),
  /** Answer: `encodePromqlResult`. Here `start` and `end` are the times of the first and of the last sample. */
  log_metrics: fields({
    ...lines,
    q: z.string(),
    /** 0 for an instant query. */
    stepNs: nanoseconds,
    seriesMax: limit,
    /** Whether a result with too many series is cut, with a warning. Otherwise it is refused. */
    isPartialAllowed: z.boolean(),
  }),
  /** Answer: `logStreamRows`, for the streams that match one of the selectors. */
  log_streams: fields({ ...lines, match: z.array(selector) }),
  /** Answer: `logLabelRows`, sorted. The cardinalities are 0 unless `countsValues` is set. */
  log_labels: fields({ ...lines, q: selector, countsValues: z.boolean() }),
  /** Answer: `logValueRows`, sorted. */
  log_label_values: fields({ ...lines, q: selector, label: text }),
  /** Answer: one of `logStatsRows`. */
  log_stats: fields({ ...lines, q: selector }),
  /** Answer: `encodePromqlResult`, with the greatest volumes first. */
  log_volume: fields({
    ...lines,
    q: selector,
    /** Absent: one sample for all of the time. */
    stepNs: nanoseconds.optional(),
    /** Default: the labels of the selector. */
    targetLabels: z.array(text).optional(),
    aggregateBy: z.enum(['series', 'labels']),
    limit,
  }),
  /** Answer: `logFieldRows`, sorted. */
  log_fields: fields(sample),
  /** Answer: `logValueRows`, sorted. */
  log_field_values: fields({ ...sample, field: text }),
  /** Answer: `logPatternRows`, the most frequent first. Without a limit, there are up to 300. */
  log_patterns: fields({ ...lines, q: z.string(), stepNs: nanoseconds, limit: limit.optional() }),
  /**
   * Answer: `logEntryRows`, without an end. The first batch has the newest `limit` lines since `start`, and may be empty.
   * The others have the lines that arrive later, whatever their times are.
   */
  log_tail: fields({ tenant: tenantName, q: z.string(), start: nanoseconds, limit }),
};
