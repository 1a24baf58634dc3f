import { GrpcError } from './grpc-error.ts';
import { Status } from './status.ts';

const prefixBytes = 5;
// The buffer for a message may be this many times larger than the part that has arrived.
const growth = 16;
const firstBytesMin = 4 << 10;

/** Receives a message's bytes. Nobody else changes them. */
export type OnMessage = (body: Buffer, compressed: boolean) => void;

/** Returns how many bytes to leave free before a message in its buffer, based on the part that has arrived. */
export type PaddingOf = (head: Uint8Array) => number;

/**
 * Splits a stream of bytes into gRPC's length-prefixed messages, however it is divided into chunks.
 *
 * A message inside one chunk is returned as a view of it. A message that spans several chunks is copied once into its
 * own buffer. The buffer grows with the bytes that arrive, so a large announced length alone costs nothing.
 * Specification: PROTOCOL-HTTP2.md, Length-Prefixed-Message.
 */
export class MessageDecoder {
  readonly #bytesMax: number;
  readonly #onMessage: OnMessage;
  readonly #paddingOf: PaddingOf | undefined;
  readonly #limitName: string | undefined;
  readonly #prefix = Buffer.allocUnsafe(prefixBytes);
  #prefixFilled = 0;
  #length = 0;
  #compressed = false;
  #body: Buffer | undefined;
  #bodyFilled = 0;
  #padding = 0;

  /** @param limitName what errors call `bytesMax` */
  constructor(bytesMax: number, onMessage: OnMessage, paddingOf?: PaddingOf, limitName?: string) {
    this.#bytesMax = bytesMax;
    this.#onMessage = onMessage;
    this.#paddingOf = paddingOf;
    this.#limitName = limitName;
  }

  /** The number of bytes that are held for an incomplete message. */
  get partialBytes(): number {
    return this.#prefixFilled + this.#bodyFilled;
  }

  /** The announced length of the incomplete message; 0 if there is none. */
  get announcedBytes(): number {
    return this.#body ? this.#length : 0;
  }

  /**
   * Processes the next bytes. Throws a GrpcError for an invalid prefix and for a message that is too large. After an
   * error, it must not be called again.
   */
  push(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#body) {
        at = this.#fillBody(this.#body, chunk, at);
        continue;
      }
      at = this.#readPrefix(chunk, at);
      if (this.#prefixFilled < prefixBytes) return;
      if (this.#length <= chunk.length - at) {
        chunk = frugal(chunk);
        this.#finish(chunk.subarray(at, at + this.#length));
        at += this.#length;
      } else {
        const come = Math.max(chunk.length - at, firstBytesMin);
        this.#padding = this.#compressed ? 0 : (this.#paddingOf?.(chunk.subarray(at)) ?? 0);
        this.#body = this.#allocate(come);
      }
    }
  }

  #readPrefix(chunk: Buffer, at: number): number {
    if (this.#prefixFilled === 0 && chunk.length - at >= prefixBytes) {
      this.#prefixFilled = prefixBytes;
      this.#takePrefix(chunk, at);
      return at + prefixBytes;
    }
    const taken = chunk.copy(this.#prefix, this.#prefixFilled, at);
    this.#prefixFilled += taken;
    if (this.#prefixFilled === prefixBytes) this.#takePrefix(this.#prefix, 0);
    return at + taken;
  }

  #takePrefix(bytes: Buffer, at: number): void {
    const flag = bytes[at]!;
    if (flag > 1)
      throw new GrpcError(Status.INTERNAL, `A message begins with the flag ${flag}, which gRPC doesn't know`);
    this.#compressed = flag === 1;
    this.#length = bytes.readUInt32BE(at + 1);
    if (this.#length > this.#bytesMax) throw messageTooLarge(this.#length, this.#bytesMax, this.#limitName);
  }

  #fillBody(body: Buffer, chunk: Buffer, at: number): number {
    if (this.#bodyFilled === body.length) body = this.#body = this.#grown(body);
    const taken = chunk.copy(body, this.#bodyFilled, at);
    this.#bodyFilled += taken;
    if (this.#bodyFilled === this.#length) this.#finish(body);
    return at + taken;
  }

  #grown(body: Buffer): Buffer {
    const larger = this.#allocate(body.length);
    body.copy(larger);
    return larger;
  }

  #allocate(come: number): Buffer {
    const bytes = Math.min(this.#length, come * growth);
    return Buffer.allocUnsafeSlow(this.#padding + bytes).subarray(this.#padding);
  }

  #finish(body: Buffer): void {
    this.#prefixFilled = 0;
    this.#bodyFilled = 0;
    this.#body = undefined;
    this.#onMessage(body, this.#compressed);
  }
}

// Copies a message if the memory of its chunk is much larger. A view keeps all of that memory, up to 64 KiB, alive.
function frugal(chunk: Buffer): Buffer {
  return chunk.length * 4 < chunk.buffer.byteLength ? Buffer.from(chunk) : chunk;
}

/** The name of a limit that a method has for itself. */
export const ofThisCall = 'of this call';

export function messageTooLarge(
  bytes: number | undefined,
  bytesMax: number,
  limitName = 'receiveMessageBytesMax',
): GrpcError {
  const size = bytes === undefined ? 'A message is, decompressed,' : `A message of ${bytes} bytes is`;
  return new GrpcError(Status.RESOURCE_EXHAUSTED, `${size} over the limit ${limitName} (${bytesMax} bytes)`);
}
