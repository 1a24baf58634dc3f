// The call (DoExchange) by which an acceptor passes a request with metrics to the acceptor of its sender. The caller sends
// a `relayedRequest` and then the body, and gets one `relayResponse`.
import { z } from 'zod';
import { answerMessage, type Content, fields, requestMessage } from '../message.ts';
import { count, tenantName } from '../values.ts';

/** A header of the call, which tells it from a client's write. */
export const relayHeader = 'x-signaldb-relay';
/** In the metadata of an acceptor that takes such calls. */
export const relayKey = 'takes_relays';

const source = { tenant: tenantName, origin: z.string().optional() };

/** What the listener knew of a request of OTLP or remote write. */
export const relayedRequest = requestMessage(
  'relayed request',
  z.union([
    fields({ ...source, encoding: z.enum(['protobuf', 'json']), protocol: z.enum(['grpc', 'http']) }),
    fields({ ...source, encoding: z.enum(['remote-write-1', 'remote-write-2']), isSnappy: z.boolean() }),
  ]),
);
export type RelayedRequest = Content<typeof relayedRequest>;

const result = z.object({
  rows: count,
  tables: z.array(z.object({ table: z.string(), rows: count })),
  rejected: z.object({ count, reason: z.string() }).optional(),
  written: z.object({ samples: count, histograms: count, exemplars: count }).optional(),
});

/** What was stored, or why the request was rejected. */
export const relayResponse = answerMessage(
  'response to a relayed request',
  z.union([z.object({ result }), fields({ reason: z.string(), message: z.string(), retryAfterMs: z.number() })]),
);
