import type { AskedCompression } from '../compression-header.ts';
import type { FlightMessage } from '../flight-message.ts';
import { IpcEncoder } from '../ipc/write/ipc-encoder.ts';
import { encodeFlightData, type FlightFrame } from '../wire/flight-data.ts';
import { encodeDescriptor } from '../wire/messages.ts';
import { encodingListeners } from './codec-costs.ts';
import { type EncodedBatch, encodedForms } from './decode.ts';
import { SchemaTracker } from './schema-tracker.ts';
import { splitMessage } from './split-message.ts';

/** One FlightData message as parts that are written one after another. */
export type EncodedMessage = readonly Uint8Array[];

export interface EncodeOptions {
  /**
   * Compresses the bodies, which readers of all implementations support. By default, bodies aren't compressed, but
   * batches that arrived compressed may be forwarded unchanged. `none` prevents that.
   */
  readonly compression?: AskedCompression | undefined;
  /** The position of each message's first byte in the receiver's buffer, modulo 8: see encodeFlightData. Default 0. */
  readonly messageStart?: number | undefined;
}

/**
 * Encodes the messages of one stream, in order. The parts refer to the memory of the batches, which must not change
 * until they are written.
 */
export class FlightDataEncoder {
  readonly #ipc: IpcEncoder;
  readonly #schemas = new SchemaTracker();
  readonly #messageStart: number;
  readonly #compression: AskedCompression | undefined;

  constructor(options: EncodeOptions = {}) {
    const { compression } = options;
    this.#ipc = new IpcEncoder(compression === 'none' ? undefined : compression);
    this.#messageStart = options.messageStart ?? 0;
    this.#compression = compression;
  }

  encode(message: FlightMessage): EncodedMessage[] {
    const listener = message.batch && encodingListeners.get(message.batch);
    const beganMs = listener ? performance.now() : 0;
    const encoded = splitMessage(message, this.#schemas).flatMap((part) => this.#encodePart(part));
    listener?.({
      durationMs: performance.now() - beganMs,
      bytes: encoded.flat().reduce((sum, part) => sum + part.length, 0),
    });
    return encoded;
  }

  #encodePart(message: FlightMessage): EncodedMessage[] {
    const frame: Omit<FlightFrame, 'body'> = {
      descriptor: message.descriptor && encodeDescriptor(message.descriptor),
      appMetadata: message.appMetadata,
    };
    if (message.schema) return [encodeFlightData({ ...frame, header: this.#ipc.schema(message.schema).header })];
    if (!message.batch) return [encodeFlightData(frame)];
    const form = encodedForms.get(message.batch);
    if (form && this.#mayPassOn(form))
      return [encodeFlightData({ ...frame, header: form.header }, [form.body], this.#messageStart)];
    const units = this.#ipc.batch(message.batch);
    return units.map(({ header, body }, i) =>
      encodeFlightData(i === units.length - 1 ? { ...frame, header } : { header }, body?.parts, this.#messageStart),
    );
  }

  #mayPassOn({ isCompressed }: EncodedBatch): boolean {
    return this.#compression === undefined || (this.#compression === 'none' && !isCompressed);
  }
}

/** Encodes a stream with a `FlightDataEncoder`. */
export async function* encodeMessages(
  messages: AsyncIterable<FlightMessage>,
  options: EncodeOptions,
): AsyncGenerator<EncodedMessage> {
  const encoder = new FlightDataEncoder(options);
  for await (const message of messages) yield* encoder.encode(message);
}
