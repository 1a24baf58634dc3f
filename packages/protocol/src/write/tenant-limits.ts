// How acceptors enforce the limits of tenants together: services/acceptor/docs/tenant-limits.md.
import { z } from 'zod';
import { type Action, defineAction } from '../action.ts';
import { answerMessage, type Content, emptyRequest, fields, requestMessage } from '../message.ts';
import { count, tenantName } from '../values.ts';
import { writeKeys } from './retries.ts';

/** An acceptor that serves the actions below has this key in its metadata. The value is its start in Unix milliseconds. */
export const tenantLimitsKey = 'tenant_limits';

const cardinalityLimit = z.enum(['activeSeries', 'logStreams']);
/** A limit on the number of things that are active at one time. */
export type CardinalityLimit = z.output<typeof cardinalityLimit>;

const quotaName = z.enum(['bytesPerSecond', 'bytesPerDay']);
/** The quotas that have cut a request. */
const quotas = z.array(fields({ namespace: z.string(), limit: quotaName })).optional();
/** For each series, a hash of its namespace and metric in 4 bytes. Release 0.5 sends none. */
const namespaces = z.string().optional();

/** What an acceptor has noticed of tenants. Hashes are 8 bytes, and all bytes are in base64. */
export const usageMessage = requestMessage(
  'usage of tenants',
  z.array(
    fields({
      tenant: tenantName,
      /** The bytes of requests that it has accepted since its last message. */
      bytes: count.optional(),
      /** For each series or stream its hash, and in 4 bytes the number of minutes since it was active. */
      active: fields({ limit: cardinalityLimit, entries: z.string(), namespaces }).optional(),
      /** The bytes that a namespace has tried to send near its tenant's limit, and an estimate of all that it has sent. */
      rate: fields({ signal: z.string().optional(), namespace: z.string(), offered: count, sampled: count }).optional(),
      /** What a namespace has taken of a quota since the last message, or with `isTotal` what is missing from it. */
      quota: fields({ namespace: z.string(), limit: quotaName, bytes: count, isTotal: z.boolean() }).optional(),
      /** A request that was stored in part, and a bit for each of its entries that is set if that was rejected. */
      partial: fields({ request: z.string(), rejected: z.string(), quotas }).optional(),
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
    fields({
      tenant: tenantName,
      limit: cardinalityLimit,
      max: count,
      hashes: z.string(),
      namespaces,
      /** Encoded like `namespaces`: a hash that the series of one histogram share, or 0. Version 0.7 ignores it. */
      histograms: z.string().optional(),
    }),
  ),
  result: answerMessage('admitted series', fields({ admitted: z.string() })),
});
export type AdmitRequest = Content<typeof admitSeries.request>;

/** For each pass over a request, the positions of the fields that it removes. Empty if the request stays whole. */
const cut = z.array(z.array(count));

/** Proposes which series of a request the limit of live series rejects. The result has those that the other acceptor rejects. */
export const agreeOnRejection = defineAction({
  type: 'agree_on_cut',
  description: 'decides which deltas of a request all acceptors reject',
  request: requestMessage(
    'proposed cut',
    // `earlier` is the digest of what a tenant's limit has removed before.
    fields({ tenant: tenantName, key: z.string(), earlier: z.string().optional(), keys: writeKeys.optional(), cut }),
  ),
  result: answerMessage('agreed cut', fields({ cut, isLogged: z.boolean() })),
});
export type ProposedRejection = Content<typeof agreeOnRejection.request>;
