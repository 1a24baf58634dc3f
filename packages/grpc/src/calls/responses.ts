import { constants, type OutgoingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { acceptedEncodings, compress, type Encoding } from '../wire/compression.ts';
import { joined, type Serialized, serializedBytes, writeMessage } from '../wire/message-encoder.ts';
import type { Metadata } from '../wire/metadata.ts';

// `sendDate` is missing in Node's types. gRPC doesn't use the Date header.
const withTrailers = { waitForTrailers: true, sendDate: false };
export const trailersOnly = { endStream: true, sendDate: false };

/** The responses of one call: headers, messages, and trailers with the status. */
export class Responses {
  readonly #stream: ServerHttp2Stream;
  readonly #bufferBytes: number;
  readonly #joinsWrites: boolean;
  #encoding: Encoding | undefined;
  #wake: (() => void) | undefined;
  headersSent = false;
  messages = 0;
  bytes = 0;

  /**
   * @param bufferBytes how much may wait to be sent before `send` returns a promise
   * @param joinsWrites whether the messages of one tick leave together. Otherwise the first has a packet of its own
   */
  constructor(stream: ServerHttp2Stream, bufferBytes: number, joinsWrites = false) {
    this.#joinsWrites = joinsWrites;
    this.#stream = stream;
    this.#bufferBytes = bufferBytes;
  }

  /** Sends the headers, unless they were sent before. `encoding` is the compression of the messages. */
  sendHeaders(metadata: Metadata | undefined, encoding: Encoding | undefined): void {
    if (this.headersSent) return;
    this.headersSent = true;
    this.#encoding = encoding;
    const headers = baseHeaders();
    if (encoding) headers['grpc-encoding'] = encoding;
    metadata?.addTo(headers as Record<string, string>);
    this.#stream.respond(headers, withTrailers);
  }

  /**
   * Sends a message. If too much is waiting, returns a promise that resolves when there is room again or nothing more
   * can be sent.
   */
  send(message: Serialized, compressed: boolean): Promise<void> | undefined {
    if (compressed && this.#encoding) return this.#sendCompressed(message, this.#encoding);
    return this.#write(message, false);
  }

  async #sendCompressed(message: Serialized, encoding: Encoding): Promise<void> {
    const whole =
      message instanceof Uint8Array ? message : joined(message, serializedBytes(message), false).subarray(5);
    await this.#write(await compress(whole, encoding), true);
  }

  #write(message: Serialized, compressed: boolean): Promise<void> | undefined {
    const stream = this.#stream;
    if (stream.destroyed || stream.closed || stream.writableEnded) return undefined;
    const bytes = serializedBytes(message);
    this.messages++;
    this.bytes += bytes + 5;
    if (this.#joinsWrites && !stream.writableCorked) {
      stream.cork();
      process.nextTick(() => stream.uncork());
    }
    writeMessage(stream, message, bytes, compressed);
    if (stream.writableLength < this.#bufferBytes) return undefined;
    return new Promise((resolve) => {
      this.#wake = resolve;
      stream.once('drain', resolve);
    });
  }

  /**
   * Ends the call with its status and then calls `onSent`. A failure before the headers is sent in the headers, any
   * other status in trailers.
   */
  end(status: OutgoingHttpHeaders, failed: boolean, onSent: () => void): void {
    this.#wake?.(); // A caller may wait in `send`.
    const stream = this.#stream;
    if (stream.destroyed || stream.closed) return;
    if (!this.headersSent && failed) {
      this.headersSent = true;
      stream.respond({ ...baseHeaders(), ...status }, trailersOnly);
      onSent();
      return;
    }
    stream.once('wantTrailers', () => this.#sendTrailers(status, onSent));
    stream.end();
  }

  #sendTrailers(status: OutgoingHttpHeaders, onSent: () => void): void {
    try {
      this.#stream.sendTrailers(status);
      // Node sends the trailers in a separate `setImmediate`.
      setImmediate(onSent);
    } catch {
      this.#stream.close(constants.NGHTTP2_INTERNAL_ERROR);
    }
  }
}

export function baseHeaders(): OutgoingHttpHeaders {
  return { ':status': 200, 'content-type': 'application/grpc', 'grpc-accept-encoding': acceptedEncodings };
}
