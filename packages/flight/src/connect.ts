import { withCallHeaders } from './client/call-headers.ts';
import type { FlightClient } from './client.ts';
import { type AskedCompression, COMPRESSION_HEADER } from './compression-header.ts';
import { inprocClient } from './inproc/inproc-client.ts';
import { type InprocNetwork, LocalNetwork } from './inproc/inproc-network.ts';
import { parseLocation } from './location.ts';
import { type GrpcClientSettings, grpcClient } from './network/grpc-client.ts';
import { Http2Link, type LinkOptions } from './network/http2-link.ts';

export interface ConnectOptions extends GrpcClientSettings, LinkOptions {
  /** Resolves `inproc://` locations. */
  readonly inproc?: InprocNetwork | undefined;
  /** Headers for every call. Headers of a single call take precedence. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A bearer token to send with every call. */
  readonly bearer?: string;
  /** The compression that the server is asked to use for its answers. By default, the server decides. */
  readonly answerCompression?: AskedCompression;
}

/**
 * Creates a client for a location: `inproc://name`, `grpc://host:port`, `grpc+tcp://…`, `grpc+tls://…`,
 * `grpc+unix:///path`. It connects with the first call, and connects again with the next call if the connection was
 * lost. Throws a TypeError for an invalid location.
 */
export function connectFlight(location: string, options: ConnectOptions = {}): FlightClient {
  const { headers, bearer, answerCompression } = options;
  const client = connect(location, options);
  if (!headers && bearer === undefined && !answerCompression) return client;
  return withCallHeaders(client, {
    ...(bearer !== undefined && { authorization: `Bearer ${bearer}` }),
    ...(answerCompression && { [COMPRESSION_HEADER]: answerCompression }),
    ...headers,
  });
}

function connect(location: string, options: ConnectOptions): FlightClient {
  const parsed = parseLocation(location);
  if (parsed.transport === 'grpc') {
    // By name, because the options may be inherited.
    const { keepAliveMs, connectTimeoutMs, collectGarbage, lookup, onSocket } = options;
    const tls = parsed.tls ? (options.tls ?? {}) : undefined;
    const settings = { target: parsed.target, tls, keepAliveMs, connectTimeoutMs, collectGarbage, lookup, onSocket };
    return grpcClient(location, new Http2Link(settings), options);
  }
  if (!(options.inproc instanceof LocalNetwork)) {
    throw new TypeError(`location "${location}" needs the option inproc, with the network that serves it`);
  }
  return inprocClient(options.inproc, parsed.name);
}
