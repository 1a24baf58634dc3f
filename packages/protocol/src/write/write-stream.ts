// The write protocol (DoPut, DoExchange): clients and routers send batches to an acceptor, with a write request in `app_metadata`.
import { z } from 'zod';
import { idempotencyKeyBytesMax } from '../limits.ts';
import { answerMessage, type Content, clientMessage, fields } from '../message.ts';
import { count, text } from '../values.ts';
import { durabilityLevels } from './durability.ts';

/** What a client says about the batches that follow. What it leaves out stays as it was, except for the key. */
export const writeRequest = clientMessage(
  'write request in app_metadata',
  fields({
    tableName: text.optional(),
    /** Acknowledgements come for every level up to this. */
    requestedDurability: z.enum(durabilityLevels).optional(),
    /** A batch that comes again under the same key is stored once. */
    idempotencyKey: z
      .string()
      .refine(
        (key) => Buffer.byteLength(key) <= idempotencyKeyBytesMax,
        `must have at most ${idempotencyKeyBytesMax} bytes`,
      )
      .nullish(),
    /** The table's schema whose columns the batches have, if their names may mean others by now. */
    schemaId: count.optional(),
  }),
);
export type WriteRequest = Content<typeof writeRequest>;

/** An acceptor's answer about a batch: one for each level that it reaches, in the order of the batches. */
export const writeAck = answerMessage(
  'acknowledgement of a write',
  fields({
    lsn: count,
    durabilityLevel: z.enum(durabilityLevels),
    /** Microseconds since 1970. */
    timestampUs: count,
    /** Not empty: the batch could not be stored in its table, and will not reach a higher level. */
    error: z.string().default(''),
  }),
);
export type WriteAck = Content<typeof writeAck>;
