import { z } from 'zod';
import { fields } from '../../message.ts';
import { count, nanoseconds, tenantName, text } from '../../values.ts';
import { limit, times } from '../ticket-fields.ts';

/** The tickets of Tempo's API, by their kinds. */
export const traceTickets = {
  trace: fields({
    tenant: tenantName,
    traceId: z.string().regex(/^[0-9a-fA-F]{1,32}$/, 'must be 1 to 32 hexadecimal digits'),
    ...times,
    /** The most memory that the rows may take, in bytes. Of a larger trace, the answer has only the first spans. */
    bytesMax: limit.optional(),
    /** Only these spans are wanted. Queriers of 0.7 ignore it. */
    spanIds: z.array(z.string()).optional(),
    /**
     * Of a trace with more spans, only `span_id`, `parent_span_id`, `start_time`, `duration_ns` and `status_code` are
     * wanted. Queriers of 0.7 ignore it.
     */
    outlineAbove: limit.optional(),
  }),
  search: fields({
    tenant: tenantName,
    /** Tenants whose spans are searched together with those of `tenant`. */
    otherTenants: z.array(tenantName).optional(),
    /** TraceQL, or tags with texts that their values contain. */
    q: z.string().optional(),
    tags: z.record(z.string(), z.string()).optional(),
    ...times,
    /** The greatest number of traces. */
    limit,
    /** The greatest number of spans for each trace. */
    spss: limit,
    minDurationNs: nanoseconds.optional(),
    maxDurationNs: nanoseconds.optional(),
    /**
     * Of the matching spans within the range, only those count that start within these times. The part without a start
     * also has the matching spans outside of the range. The outcome then has `ranks`.
     */
    part: fields(times).optional(),
  }),
  /** The series of a TraceQL metrics query. */
  metrics: fields({
    tenant: tenantName,
    /** Tenants whose spans are measured together with those of `tenant`. */
    otherTenants: z.array(tenantName).optional(),
    q: z.string(),
    start: nanoseconds,
    end: nanoseconds,
    /** Nanoseconds between samples. Absent: one sample for all of the time. */
    step: nanoseconds.optional(),
    /** Of more series, the answer has the first ones, and its outcome says that it is cut. */
    limit,
    /** The most exemplars of a series. */
    exemplars: count,
    /** For `compare()`: only the attributes whose hash leaves the remainder `index` when it is divided by `count`. */
    share: fields({ index: count, count: limit }).optional(),
  }),
  tags: fields({
    tenant: tenantName,
    scope: z
      .enum(['resource', 'span', 'scope', 'instrumentation', 'event', 'link', 'intrinsic', '', 'none'])
      .optional(),
    q: z.string().optional(),
    ...times,
    limit,
  }),
  tag_values: fields({
    tenant: tenantName,
    tag: text,
    q: z.string().optional(),
    ...times,
    limit,
  }),
};
