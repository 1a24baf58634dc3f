// How acceptors enforce the limits of tenants together: docs/design/tenant-limits.md.
import { z } from 'zod';
import { type Action, defineAction } from '../action.ts';
import { answerMessage, type Content, emptyRequest, fields, requestMessage } from '../message.ts';
import { count, tenantName } from '../values.ts';

/** An acceptor that serves the actions below has this key in its metadata. The value is its start in Unix milliseconds. */
export const tenantLimitsKey = 'tenant_limits';

const cardinalityLimit = z.enum(['activeSeries', 'logStreams']);
/** A limit on the number of things that are active at one time. */
export type CardinalityLimit = z.output<typeof cardinalityLimit>;

/** What an acceptor has noticed of tenants. Hashes are 8 bytes, and all bytes are in base64. */
export const usageMessage = requestMessage(
  'usage of tenants',
  z.array(
    fields({
      tenant: tenantName,
      /** The bytes of requests that it has accepted since its last message. */
      bytes: count.optional(),
      /** For each series or stream its hash, and in 4 bytes the number of minutes since it was active. */
      active: fields({ limit: cardinalityLimit, entries: z.string() }).optional(),
      /** A request that was stored in part, and a bit for each of its entries that is set if that was rejected. */
      partial: fields({ request: z.string(), rejected: z.string() }).optional(),
    }),
  ),
);
export type UsageRecord = Content<typeof usageMessage>[number];

export const shareUsage: Action<readonly UsageRecord[], object> = {
  type: 'share_usage',
  description: 'takes note of what tenants have sent to another acceptor',
  request: usageMessage,
  result: emptyRequest,
};

/** The result has a byte for each hash, which is 1 if the series is active or has become so. */
export const admitSeries = defineAction({
  type: 'admit_series',
  description: 'decides which new series or log streams fit within the limit of a tenant',
  request: requestMessage(
    'request to admit series',
    fields({ tenant: tenantName, limit: cardinalityLimit, max: count, hashes: z.string() }),
  ),
  result: answerMessage('admitted series', fields({ admitted: z.string() })),
});
export type AdmitRequest = Content<typeof admitSeries.request>;
