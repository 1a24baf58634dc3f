import type { Schema } from 'apache-arrow';
import type { FlightMessage } from '../flight-message.ts';
import type { IpcLimits } from '../ipc/limits.ts';
import { type IpcContent, IpcDecoder } from '../ipc/read/ipc-decoder.ts';
import { writeSchema } from '../ipc/write/write-schema.ts';
import { decodeFlightData } from '../wire/flight-data.ts';
import { decodeDescriptor } from '../wire/messages.ts';
import { decodingTimes } from './codec-costs.ts';
import { rememberEncoded } from './encoded-batch.ts';

const EMPTY = new Uint8Array(0);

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
    else if (batch && this.#passesOn) rememberEncoded(batch, { header: header!, body, isCompressed });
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
