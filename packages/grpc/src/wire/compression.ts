import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { GrpcError } from './grpc-error.ts';
import { messageTooLarge, ofThisCall } from './message-decoder.ts';
import { gunzipSmall } from './small-gzip.ts';
import { Status } from './status.ts';

/** The encodings of requests that the server supports. gRPC's `deflate` is the zlib format (RFC 1950). */
export const acceptedEncodings = 'identity,deflate,gzip,zstd';

/** The encodings of answers. */
export type Encoding = 'gzip' | 'deflate';
export type RequestEncoding = Encoding | 'zstd';

// Messages up to this size are inflated synchronously, because the thread pool would cost more. With deflate's best
// ratio of about 1000, this blocks the event loop for a few milliseconds.
const syncBytesMax = 4 << 10;
const concurrentMax = 4;
// zlib returns its output in pieces, each of which takes an iteration of the event loop. With this assumed ratio, one piece
// usually suffices.
const usualRatio = 10;
const chunkBytesMin = 16 << 10;
const chunkBytesMax = 1 << 20;

const gunzip = promisify<Buffer, zlib.ZlibOptions, Buffer>(zlib.gunzip);
const inflate = promisify<Buffer, zlib.ZlibOptions, Buffer>(zlib.inflate);
const inflateRaw = promisify<Buffer, zlib.ZlibOptions, Buffer>(zlib.inflateRaw);
const readZstdFrame = promisify<Buffer, zlib.ZstdOptions, unknown>(zlib.zstdDecompress);
const gzip = promisify<Uint8Array, Buffer>(zlib.gzip);
const deflate = promisify<Uint8Array, Buffer>(zlib.deflate);

/** Node may ignore what follows a frame. Without this check, a part of a request could be lost without an error. */
async function zstdDecompress(body: Buffer, options: zlib.ZstdOptions): Promise<Buffer> {
  const frame = await readZstdFrame(body, { ...options, info: true });
  const { buffer, engine } = frame as { buffer: Buffer; engine: zlib.ZstdDecompress };
  if (engine.bytesWritten < body.length) throw new Error('there is more than one frame; compress it as a single one');
  return buffer;
}

const decoders = { gzip: gunzip, deflate: inflate, 'deflate-raw': inflateRaw, zstd: zstdDecompress };

/** The encoding in a `grpc-encoding` header; undefined for identity. Throws UNIMPLEMENTED for unknown encodings. */
export function parseEncoding(header: string | undefined): RequestEncoding | undefined {
  if (header === undefined || header === 'identity') return undefined;
  if (header === 'gzip' || header === 'deflate' || header === 'zstd') return header;
  throw new GrpcError(
    Status.UNIMPLEMENTED,
    `Messages in the encoding "${header}" are not supported; use one of ${acceptedEncodings}`,
  );
}

/** The encoding for answers: one that the client's `grpc-accept-encoding` header lists. */
export function chooseEncoding(header: string | undefined): Encoding | undefined {
  const accepted = header?.split(',').map((name) => name.trim()) ?? [];
  if (accepted.includes('gzip')) return 'gzip';
  return accepted.includes('deflate') ? 'deflate' : undefined;
}

/**
 * Decompresses messages, a few at a time, which also limits the memory that decompression bombs can use before they are
 * detected. Throws RESOURCE_EXHAUSTED if a message is too large, and INTERNAL if it is invalid.
 */
export class Decompressor {
  readonly #bytesMax: number;
  readonly #limitName: string | undefined;
  /** By sender. The first one has the next turn. */
  readonly #waiting = new Map<unknown, (() => void)[]>();
  #running = 0;

  /** @param limitName what errors call `bytesMax` */
  constructor(bytesMax: number, limitName?: string) {
    this.#bytesMax = bytesMax;
    this.#limitName = limitName;
  }

  /**
   * @param bytesMax the limit for this message, if it is lower than the server's
   * @param sender identifies a tenant or a connection. Senders take turns
   */
  async decompress(
    body: Buffer,
    encoding: RequestEncoding | 'deflate-raw',
    bytesMax = this.#bytesMax,
    sender?: unknown,
  ): Promise<Buffer> {
    // zlib requires at least 1, and Node can't create buffers that are larger than this.
    const maxOutputLength = Math.max(1, Math.min(bytesMax, this.#bytesMax, 2 ** 32));
    const small = encoding === 'gzip' && gunzipSmall(body, maxOutputLength);
    if (small) return small;
    try {
      if (encoding === 'deflate' && body.length <= syncBytesMax) return zlib.inflateSync(body, { maxOutputLength });
      await this.#enter(sender);
      try {
        const chunkSize = Math.min(Math.max(body.length * usualRatio, chunkBytesMin), chunkBytesMax);
        return await decoders[encoding](body, { maxOutputLength, chunkSize });
      } finally {
        this.#leave();
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE')
        throw messageTooLarge(undefined, maxOutputLength, bytesMax < this.#bytesMax ? ofThisCall : this.#limitName);
      const problem = `A message isn't valid ${encoding}: ${(error as Error).message}`;
      throw new GrpcError(Status.INTERNAL, problem, undefined, { cause: error });
    }
  }

  async #enter(sender: unknown): Promise<void> {
    if (this.#running < concurrentMax) {
      this.#running++;
      return;
    }
    const own = this.#waiting.get(sender) ?? [];
    this.#waiting.set(sender, own);
    await new Promise<void>((resolve) => own.push(resolve));
  }

  #leave(): void {
    const [next] = this.#waiting;
    if (!next) {
      this.#running--;
      return;
    }
    const [sender, own] = next;
    this.#waiting.delete(sender);
    if (own.length > 1) this.#waiting.set(sender, own);
    own.shift()!();
  }
}

/** Compresses one message. */
export function compress(message: Uint8Array, encoding: Encoding): Promise<Buffer> {
  return (encoding === 'gzip' ? gzip : deflate)(message);
}
