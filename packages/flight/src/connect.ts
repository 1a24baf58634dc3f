import type { LookupFunction, Socket } from 'node:net';
import { withCallHeaders } from './client/call-headers.ts';
import type { FlightClient } from './client.ts';
import { type AskedCompression, COMPRESSION_HEADER } from './compression-header.ts';
import { inprocClient } from './inproc/inproc-client.ts';
import { type InprocNetwork, LocalNetwork } from './inproc/inproc-network.ts';
import { parseLocation } from './location.ts';
import type { ClientTls } from './network/client-tls.ts';
import { type GrpcClientSettings, grpcClient } from './network/grpc-client.ts';
import { Http2Link } from './network/http2-link.ts';

export interface ConnectOptions extends GrpcClientSettings {
  readonly tls?: ClientTls;
  /** The time limit for connecting and for the first HTTP/2 frame of the server. Default 10 s. */
  readonly connectTimeoutMs?: number;
  /**
   * Pings the server at this interval while calls are running, and closes the connection if no answer comes within the
   * same time. This detects a server that has disappeared. By default, no pings are sent, because other servers may
   * take them for an attack.
   */
  readonly keepAliveMs?: number;
  /** Resolves the location's host name, as in `net.connect`. */
  readonly lookup?: LookupFunction;
  /** Called with each new TCP socket, before it is connected. Not called if a proxy is used. */
  readonly onSocket?: (socket: Socket, host: string) => void;
  /** Resolves `inproc://` locations. */
  readonly inproc?: InprocNetwork | undefined;
  /** Headers for every call. Headers of a single call take precedence. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A bearer token to send with every call. */
  readonly bearer?: string;
  /** The compression that the server is asked to use for its answers. By default, the server decides. */
  readonly answerCompression?: AskedCompression;
  /**
   * Called regularly while batches are received, to free their memory early. Use `youngGarbageCollector()` of
   * `@signaldb/grpc`, which halves the CPU time of a client that receives much data.
   */
  readonly collectGarbage?: () => void;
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
    const { keepAliveMs, connectTimeoutMs = 10_000, collectGarbage, lookup, onSocket } = options;
    const tls = parsed.tls ? (options.tls ?? {}) : undefined;
    const settings = { target: parsed.target, tls, keepAliveMs, connectTimeoutMs, collectGarbage, lookup, onSocket };
    return grpcClient(location, new Http2Link(settings), options);
  }
  if (!(options.inproc instanceof LocalNetwork)) {
    throw new TypeError(`location "${location}" needs the option inproc, with the network that serves it`);
  }
  return inprocClient(options.inproc, parsed.name);
}
