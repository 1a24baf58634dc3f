import type { RecordBatch, Schema } from 'apache-arrow';
import type { FlightMessage } from '../flight-message.ts';
import type { IpcLimits } from '../ipc/limits.ts';
import { type IpcContent, IpcDecoder } from '../ipc/read/ipc-decoder.ts';
import { writeSchema } from '../ipc/write/write-schema.ts';
import { decodeFlightData } from '../wire/flight-data.ts';
import { decodeDescriptor } from '../wire/messages.ts';
import { decodingTimes } from './codec-costs.ts';

const EMPTY = new Uint8Array(0);

/** The IPC message from which a batch was decoded. */
export interface EncodedBatch {
  /** The flatbuffer of the message, which may be followed by zeros. */
  readonly header: Uint8Array;
  readonly body: Uint8Array;
  readonly isCompressed: boolean;
}

/** The messages that can be reused with the schema as this package writes it, so that forwarding needs no encoding. */
export const encodedForms = new WeakMap<RecordBatch, EncodedBatch>();

/**
 * Decodes the FlightData messages of one stream, in order. All values are checked before they are used. Batches are
 * views of the given bytes, which must not change afterwards. A new schema replaces the previous one and its
 * dictionaries. Throws IpcError, after which the stream can't be read any further.
 *
 * Each batch that this package's encoder wrote keeps a reference to its encoded message. If it is sent again, those
 * bytes are reused.
 */
export class FlightDataDecoder {
  readonly #ipc: IpcDecoder;
  #passesOn = false;

  constructor(limits: Partial<IpcLimits> = {}) {
    this.#ipc = new IpcDecoder(limits);
  }

  /** Returns undefined for a message without content for the application, such as a dictionary. */
  decode(bytes: Uint8Array): FlightMessage | undefined {
    const beganMs = performance.now();
    const { descriptor, header, appMetadata, body = EMPTY } = decodeFlightData(bytes);
    const {
      schema,
      batch,
      isCompressed = false,
    } = header && header.length > 0 ? this.#ipc.decode(header, body) : ({} as IpcContent);
    if (schema) this.#passesOn = isOurs(schema, header!);
    else if (batch && this.#passesOn) encodedForms.set(batch, { header: header!, body, isCompressed });
    if (batch) decodingTimes.set(batch, performance.now() - beganMs);
    const message: FlightMessage = {
      ...(descriptor && { descriptor: decodeDescriptor(descriptor) }),
      ...(schema && { schema }),
      ...(batch && { batch }),
      ...(appMetadata && appMetadata.length > 0 && { appMetadata }),
    };
    return Object.keys(message).length > 0 ? message : undefined;
  }
}

/**
 * Whether encoded batches with this schema can be reused: the schema will be encoded to the same bytes, and no
 * dictionaries have to precede the batches.
 */
function isOurs(schema: Schema, header: Uint8Array): boolean {
  return schema.dictionaries.size === 0 && Buffer.compare(writeSchema(schema), header) === 0;
}
