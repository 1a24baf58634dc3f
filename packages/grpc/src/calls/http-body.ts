import type { IncomingMessage } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';
import { GrpcError } from '../wire/grpc-error.ts';
import { Status } from '../wire/status.ts';
import type { HeldRequest, RequestMemory } from './request-memory.ts';

interface BodyLimit {
  readonly bytesMax: number;
  /** What errors call `bytesMax`, such as the name of the setting. */
  readonly limitName?: string | undefined;
}

export interface ReadBodyOptions extends BodyLimit {
  /** Shared by all requests whose memory is limited together. */
  readonly memory: RequestMemory;
  /** The tenant of the request, if it is known. */
  readonly tenant?: string;
}

/**
 * Reads the body of an HTTP request and passes it to `use`. Its memory counts until `use` has settled; `held` counts
 * additional memory. Never ends the request, because it still has to be answered.
 * @throws GrpcError OUT_OF_RANGE if the body is larger than `bytesMax`, DEADLINE_EXCEEDED if it stalls,
 * RESOURCE_EXHAUSTED if there is no memory for it now, CANCELLED if the client disconnects
 */
export async function readBody<T>(
  request: IncomingMessage,
  { memory, tenant, ...limit }: ReadBodyOptions,
  use: (body: Buffer, held: HeldRequest) => Promise<T>,
): Promise<T> {
  const announced = Number(request.headers['content-length'] ?? 0);
  if (announced > limit.bytesMax) throw tooLarge(limit);
  const ended = Promise.withResolvers<never>();
  const held = memory.open(connectionOf(request), {
    isArriving: () => !request.complete,
    announcedBytes: () => announced,
    onEnded: ended.reject,
  });
  if (tenant !== undefined) held.setTenant(tenant);
  try {
    return await use(await receive(request, held, limit, ended.promise), held);
  } finally {
    held.close();
  }
}

function receive(
  request: IncomingMessage,
  held: HeldRequest,
  limit: BodyLimit,
  ended: Promise<never>,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let parts: Buffer[] = [];
    let length = 0;
    const stop = (error: unknown) => {
      request.off('data', take);
      parts = [];
      reject(error);
    };
    const take = (part: Buffer) => {
      length += part.length;
      parts.push(part);
      try {
        if (length > limit.bytesMax) throw tooLarge(limit);
        held.take(part.length);
      } catch (error) {
        stop(error);
      }
    };
    const gone = (cause?: unknown) =>
      stop(new GrpcError(Status.CANCELLED, 'The client closed the connection', undefined, { cause }));
    ended.catch(stop);
    // If the client has left already, the listeners below would never be called.
    if (request.destroyed || request.aborted || request.readableEnded) return gone();
    request.on('data', take);
    const closed = () => gone();
    request.once('end', () => {
      // Every request closes, and creating an error for each would take 1 % of the CPU time of ingest.
      request.off('close', closed);
      resolve(parts.length === 1 ? parts[0]! : Buffer.concat(parts));
      parts = [];
    });
    request.once('error', gone);
    request.once('close', closed);
  });
}

/** Over HTTP/2, each request has its own socket object, so the session identifies the connection. */
function connectionOf(request: IncomingMessage): object {
  return (request as unknown as Partial<Http2ServerRequest>).stream?.session ?? request.socket;
}

function tooLarge({ bytesMax, limitName = 'the limit here' }: BodyLimit): GrpcError {
  return new GrpcError(Status.OUT_OF_RANGE, `The request is larger than ${limitName} (${bytesMax} bytes)`);
}
