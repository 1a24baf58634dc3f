import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { Call, type CallContext } from './calls/call.ts';
import { MethodTable, type ServiceOptions } from './calls/method.ts';
import { type PooledStreamOptions, PooledStreams } from './calls/pooled-streams.ts';
import { RequestMemory } from './calls/request-memory.ts';
import { baseHeaders, trailersOnly } from './calls/responses.ts';
import type { CallReport, Interceptor } from './calls/server-call.ts';
import type { ServiceDefinition, ServiceImplementation } from './calls/service-definition.ts';
import { type BrowserGuard, browserRefusal } from './connections/browser-guard.ts';
import { type Connection, defaultKeepAlive, type KeepAlive } from './connections/connection.ts';
import {
  grpcSubtype,
  type Http2Other,
  type HttpHandler,
  isGrpc,
  refuse,
  serveByHttp1,
} from './connections/http2-other.ts';
import { Listener, type TlsOptions } from './connections/listener.ts';
import { stopClient } from './connections/stop-client.ts';
import { pacerOf } from './connections/young-garbage.ts';
import { defaultLimits, type GrpcLimits } from './limits.ts';
import { type GrpcLogger, silentLogger } from './logger.ts';
import { type Health, HealthRegistry, healthService } from './services/health.ts';
import { reflectionServices } from './services/reflection.ts';
import { statusTrailers } from './wire/call-status.ts';
import { Decompressor } from './wire/compression.ts';
import { GrpcError } from './wire/grpc-error.ts';
import { Metadata } from './wire/metadata.ts';
import { pooledStreamPath } from './wire/pooled-calls.ts';
import { Status } from './wire/status.ts';

export interface GrpcServerOptions {
  /** Serves HTTP/1.1 requests on the same port. Without it, they are refused. */
  readonly http1?: HttpHandler;
  /**
   * Whether `http1` may take over the socket of a request that asks for a WebSocket. If it answers such a request in the
   * usual way, the connection is closed afterwards.
   */
  readonly webSockets?: boolean;
  /** Serves HTTP/2 requests that aren't gRPC. Without it, `http1` serves them through Node's compatibility layer. */
  readonly http2Other?: Http2Other;
  /** Refuses HTTP requests of foreign web pages with 403, before they reach `http1` or `http2Other`. */
  readonly browserGuard?: BrowserGuard | undefined;
  /** TLS options. ALPN selects the protocol. Without them, the server doesn't encrypt. */
  readonly tls?: TlsOptions;
  readonly limits?: Partial<GrpcLimits>;
  readonly keepAlive?: Partial<KeepAlive>;
  readonly logger?: GrpcLogger;
  /**
   * Called after each 4 MiB of received data, to free its memory early, and after each 256 new connections, so that each
   * collection is short. Servers with the same function count together. See `youngGarbageCollector`.
   */
  readonly collectGarbage?: () => void;
  /**
   * Sent with an error that only means that there are too many requests at the moment (`requestBytesMax`, `callsMax`).
   * OTLP clients need a `google.rpc.RetryInfo` in `grpc-status-details-bin`: without it, they discard the refused data.
   * Default: `grpc-retry-pushback-ms` with one second.
   */
  readonly retryHint?: Metadata;
  /** Called before each call, when its headers have arrived. No message is read before they have accepted the call. */
  readonly interceptors?: readonly Interceptor[];
  /** Lets clients of `@signaldb/flight` make one call after another on an open stream. Default: they can't. */
  readonly lanes?: PooledStreamOptions | undefined;
  /** Called when a call has ended. */
  readonly onCallEnd?: (report: CallReport) => void;
}

export interface TcpAddress {
  readonly host: string;
  readonly port: number;
}

export interface UnixAddress {
  readonly path: string;
}

/** A gRPC server. Services can be added before and after it listens. It can listen only once. */
export interface GrpcServer {
  /** The memory of the requests that are arriving or being handled, in bytes. */
  readonly requestBytes: number;
  /** Adds a service. Methods without an implementation return UNIMPLEMENTED. Throws if a path already has a handler. */
  addService<D extends ServiceDefinition>(
    definition: D,
    implementation: ServiceImplementation<D>,
    options?: ServiceOptions,
  ): this;
  /**
   * Serves `grpc.health.v1.Health`. Returns the same object every time. All services are NOT_SERVING once the server
   * begins to close.
   */
  addHealth(): Health;
  /** Serves server reflection (v1 and v1alpha) from a serialized `google.protobuf.FileDescriptorSet` with its imports. */
  addReflection(fileDescriptorSet: Uint8Array): this;
  /** Listens on a TCP port; 0 means any free port. Rejects if the address can't be used. */
  listen(address: TcpAddress): Promise<{ host: string; port: number }>;
  /** Listens on a Unix socket. Replaces a socket that a process has left behind. Closing the server removes it. */
  listen(address: UnixAddress): Promise<{ path: string }>;
  /**
   * Stops accepting connections and calls, and waits up to `graceMs` (default 5000) for running calls. Then cancels
   * them. With `graceAfter`, this time begins when that promise has settled. May be called again.
   */
  close(options?: { readonly graceMs?: number; readonly graceAfter?: Promise<unknown> | undefined }): Promise<void>;
  /** Aborted when the server begins to close. Streams that have no end of their own should end then. */
  readonly closing: AbortSignal;
  /** Sets new certificates for future connections. */
  updateTls(tls: TlsOptions): void;
}

/** Creates a gRPC server on node:http2. It doesn't listen until `listen` is called. */
export function createGrpcServer(options: GrpcServerOptions = {}): GrpcServer {
  return new Http2GrpcServer(options);
}

const warnEveryMs = 60_000;
const defaultRetryHint = new Metadata({ 'grpc-retry-pushback-ms': '1000' });

class Http2GrpcServer implements GrpcServer {
  readonly #options: GrpcServerOptions & { readonly retryHint: Metadata };
  readonly #methods: MethodTable;
  readonly #context: CallContext;
  readonly #listener: Listener;
  readonly #pooledStreams: PooledStreams | undefined;
  readonly #calls = new Set<Call>();
  readonly #closing = new AbortController();
  #isOnLoopback = false;
  #warnedAtMs = Number.NEGATIVE_INFINITY;
  #health: HealthRegistry | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: GrpcServerOptions) {
    const limits = { ...defaultLimits, ...options.limits };
    const logger = options.logger ?? silentLogger;
    this.#options = { retryHint: defaultRetryHint, ...options };
    this.#methods = new MethodTable(options.interceptors);
    this.#context = {
      limits,
      logger,
      memory: new RequestMemory({
        bytesMax: limits.requestBytesMax,
        limitName: limits.names.requestBytesMax,
        stallMsMax: limits.requestStallMsMax,
        retryHint: this.#options.retryHint,
      }),
      pacer: options.collectGarbage && pacerOf(options.collectGarbage),
      decompressor: new Decompressor(limits.receiveMessageBytesMax, limits.names.receiveMessageBytesMax),
      onCallEnd: options.onCallEnd,
    };
    this.#pooledStreams = options.lanes && new PooledStreams(options.lanes, this.#methods, this.#context);
    this.#listener = new Listener({
      limits,
      logger,
      pacer: this.#context.pacer,
      http1: options.http1 && this.#guarded(options.http1),
      webSockets: options.webSockets,
      tls: options.tls,
      keepAlive: { ...defaultKeepAlive, ...options.keepAlive },
      onStream: (stream, headers, rawHeaders, connection) => this.#onStream(stream, headers, rawHeaders, connection),
    });
  }

  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  addService<D extends ServiceDefinition>(
    definition: D,
    implementation: ServiceImplementation<D>,
    options?: ServiceOptions,
  ): this {
    this.#methods.add(definition, implementation, options);
    return this;
  }

  get requestBytes(): number {
    return this.#context.memory.bytes;
  }

  addHealth(): Health {
    if (!this.#health) {
      this.#health = new HealthRegistry();
      this.#methods.add(healthService, this.#health.implementation);
    }
    return this.#health;
  }

  addReflection(fileDescriptorSet: Uint8Array): this {
    const services = reflectionServices(fileDescriptorSet, () => this.#methods.services);
    for (const { definition, implementation } of services) this.#methods.add(definition, implementation);
    return this;
  }

  listen(address: TcpAddress): Promise<{ host: string; port: number }>;
  listen(address: UnixAddress): Promise<{ path: string }>;
  async listen(address: TcpAddress | UnixAddress): Promise<{ host: string; port: number } | { path: string }> {
    const taken = await this.#listener.listen(address);
    this.#isOnLoopback = typeof taken !== 'string' && /^(::1$|(::ffff:)?127\.)/.test(taken.address);
    return typeof taken === 'string' ? { path: taken } : { host: taken.address, port: taken.port };
  }

  updateTls(tls: TlsOptions): void {
    this.#listener.updateTls(tls);
  }

  close(options: Parameters<GrpcServer['close']>[0] = {}): Promise<void> {
    this.#closed ??= this.#close(options.graceMs ?? 5000, options.graceAfter);
    return this.#closed;
  }

  async #close(graceMs: number, graceAfter: Promise<unknown> | undefined): Promise<void> {
    this.#closing.abort(new GrpcError(Status.UNAVAILABLE, 'The server is closing'));
    this.#health?.close();
    this.#pooledStreams?.close();
    const done = this.#listener.close();
    if (graceAfter) await Promise.race([done, graceAfter.catch(() => {})]);
    const timer = setTimeout(() => {
      for (const call of this.#calls) call.cancel(new GrpcError(Status.UNAVAILABLE, 'The server is closing'));
      // Writing the statuses takes one or two iterations of the event loop.
      setTimeout(() => this.#listener.destroy(), 50);
    }, graceMs);
    await done;
    clearTimeout(timer);
  }

  #onStream(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
    connection: Connection,
  ): void {
    // The client may have disconnected or cancelled before its request is processed.
    if (stream.destroyed || stream.closed) return;
    try {
      if (isGrpc(headers['content-type'])) this.#serveGrpc(stream, headers, rawHeaders, connection);
      else {
        if (Number(headers['content-length']) > this.#context.limits.frameBytesMax) connection.allowSendingAhead();
        this.#serveOther(stream, headers, rawHeaders);
      }
    } catch (error) {
      this.#context.logger.error({ err: error }, 'A request failed');
      stream.destroy();
    }
  }

  #serveGrpc(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
    connection: Connection,
  ): void {
    if (headers[':method'] !== 'POST') {
      refuse(stream, 405, 'gRPC calls are POST requests.');
      return;
    }
    const path = headers[':path'] as string;
    const method = path === pooledStreamPath ? this.#pooledStreams?.method : this.#methods.get(path);
    const refusal = method
      ? this.#refusal(headers['content-type'] as string)
      : unimplemented(this.#methods.missing(path));
    if (!method || refusal) {
      refuseCall(stream, refusal as GrpcError);
      return;
    }
    const call = new Call(this.#context, stream, method, connection, headers, rawHeaders);
    this.#calls.add(call);
    stream.on('close', () => this.#calls.delete(call));
    call.start();
  }

  #refusal(contentType: string): GrpcError | undefined {
    const subtype = contentType === 'application/grpc' ? 'proto' : grpcSubtype(contentType);
    if (subtype !== 'proto') return unimplemented(`Messages in the encoding "${subtype}" are not supported; use proto`);
    const { callsMax } = this.#context.limits;
    if (this.#calls.size < callsMax || this.#context.memory.endSlow()) return undefined;
    return new GrpcError(
      Status.RESOURCE_EXHAUSTED,
      `The limit callsMax (${callsMax}) is reached; try again later`,
      this.#options.retryHint,
    );
  }

  #guarded(handler: HttpHandler): HttpHandler {
    return (request, response) => {
      const refusal = this.#browserRefusal(request.method, request.url, request.headers);
      if (refusal === undefined) return handler(request, response);
      response.writeHead(403, { 'content-type': 'text/plain; charset=utf-8' }).end(`${refusal}\n`);
    };
  }

  /** Logs refusals too, because many clients show only the status of an answer. */
  #browserRefusal(method = '', url = '', headers: IncomingHttpHeaders): string | undefined {
    const guard = this.#options.browserGuard;
    const reason = guard && browserRefusal(guard, { method, url, headers, isOnLoopback: this.#isOnLoopback });
    if (reason !== undefined && performance.now() - this.#warnedAtMs > warnEveryMs) {
      this.#warnedAtMs = performance.now();
      this.#context.logger.warn({ reason }, 'An HTTP request was rejected');
    }
    return reason;
  }

  #serveOther(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, rawHeaders: readonly string[]): void {
    const { http1, http2Other } = this.#options;
    if (!http1 && !http2Other) {
      refuse(stream, 415, 'This server speaks gRPC: the content type has to be application/grpc.');
      return;
    }
    const refusal = this.#browserRefusal(headers[':method'], headers[':path'], headers);
    if (refusal !== undefined) refuse(stream, 403, refusal);
    else if (http2Other) http2Other(stream, headers);
    else if (http1) serveByHttp1(http1, stream, headers, rawHeaders);
  }
}

function unimplemented(details: string): GrpcError {
  return new GrpcError(Status.UNIMPLEMENTED, details);
}

function refuseCall(stream: ServerHttp2Stream, error: GrpcError): void {
  stream.respond({ ...baseHeaders(), ...statusTrailers(error, undefined) }, trailersOnly);
  if (stream.readableEnded) return;
  stream.resume();
  stopClient(stream);
}
