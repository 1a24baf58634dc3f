// A pooled stream is bidirectional, stays open and carries one call at a time, because opening a call costs five times as
// much as using an open stream. The client sends each call as one message. The server sends the call's responses
// unchanged, and then `endOfCall`. A call that fails ends its stream with its status. So a stream that ends with OK has
// finished every call that it started, and the client may repeat any other.
import { GrpcError } from './grpc-error.ts';
import { Status } from './status.ts';

/** The method that opens a pooled stream. The server accepts it by sending `endOfCall`. */
export const pooledStreamPath = '/signaldb.v1.Lanes/Open';

/** The greatest size of an encoded request. A larger one needs an ordinary call. */
export const pooledRequestBytesMax = 64 << 10;

/** No Protobuf message begins with a zero. */
export const endOfCall: Uint8Array = Uint8Array.of(0);

/** Whether a message from the server is `endOfCall`. */
export const isEndOfCall = (message: Uint8Array): boolean => message.length === 1 && message[0] === 0;

/** What an ordinary call has in its HTTP/2 headers. */
export interface PooledHeaders {
  readonly path: string;
  /** Alternating names and values. */
  readonly metadata: readonly string[];
  readonly timeoutMs?: number | undefined;
}

/** Encodes a call as a line of JSON, followed by its request. */
export function encodePooledRequest(headers: PooledHeaders, body: Uint8Array): readonly Uint8Array[] {
  return [Buffer.from(`${JSON.stringify(headers)}\n`), body];
}

/** A call as it arrives on a pooled stream. */
export interface PooledRequest extends PooledHeaders {
  readonly body: Buffer;
}

/** Throws if the message isn't one of `encodePooledRequest`. The body is a view of it. */
export function decodePooledRequest(message: Buffer): PooledRequest {
  const end = message.indexOf(0x0a);
  const { path, metadata, timeoutMs } = JSON.parse(message.toString('utf8', 0, end));
  const hasMetadata = Array.isArray(metadata) && metadata.every((text) => typeof text === 'string');
  if (typeof path !== 'string' || !hasMetadata || (timeoutMs !== undefined && typeof timeoutMs !== 'number'))
    throw new GrpcError(Status.INTERNAL, 'A call on a pooled stream has invalid headers');
  return { path, metadata, timeoutMs, body: message.subarray(end + 1) };
}
