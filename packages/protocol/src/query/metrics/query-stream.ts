// Several tickets of PromQL in one `DoExchange`, so that the rules of a group pay for one call and one seal.
//
// The caller sends a sealed `queryStream`, and the querier confirms it with a message. Then the caller sends one plain
// ticket at a time, in `app_metadata`, and gets what `DoGet` would return. An error ends the call.
import { z } from 'zod';
import { fields, requestMessage } from '../../message.ts';
import { tenantName } from '../../values.ts';

/** All tickets of the stream read this tenant alone. `streamOf` keeps a client's sealed ticket from passing as this. */
export const queryStream = requestMessage(
  'stream of queries',
  fields({ tenant: tenantName, streamOf: z.literal('promql') }),
);
