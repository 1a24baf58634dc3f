// The server's side of pooled streams; see wire/pooled-calls.ts. Each call passes the interceptors of its method, and has
// its own deadline, signal and report. Flow control, request memory and cancellation are those of the stream.
import { toGrpcError } from '../wire/call-status.ts';
import { GrpcError } from '../wire/grpc-error.ts';
import { messageTooLarge, ofThisCall } from '../wire/message-decoder.ts';
import { type Serialized, serializedBytes } from '../wire/message-encoder.ts';
import { Metadata } from '../wire/metadata.ts';
import {
  decodePooledRequest,
  endOfCall,
  type PooledRequest,
  pooledRequestBytesMax,
  pooledStreamPath,
} from '../wire/pooled-calls.ts';
import { Status } from '../wire/status.ts';
import { type Call, type CallContext, reportCall, timerMsMax } from './call.ts';
import type { BoundMethod, MethodTable } from './method.ts';
import type { Interceptor, ServerCall } from './server-call.ts';

/** Which calls may use pooled streams, and who may open one. */
export interface PooledStreamOptions {
  /** Methods with one request and a stream of Protobuf responses. Their response headers and trailers aren't sent. */
  readonly paths: readonly string[];
  /** Called before a stream is opened. Accept only trusted clients: a request on it is read before it is checked. */
  readonly admit: Interceptor;
}

/** The pooled streams of a server. */
export class PooledStreams {
  /** The method that opens a pooled stream. */
  readonly method: BoundMethod;
  readonly #paths: readonly string[];
  readonly #methods: MethodTable;
  readonly #context: CallContext;
  readonly #open = new Set<Call>();
  #isClosed = false;

  constructor({ paths, admit }: PooledStreamOptions, methods: MethodTable, context: CallContext) {
    this.#paths = paths;
    this.#methods = methods;
    this.#context = context;
    this.method = {
      definition: {
        path: pooledStreamPath,
        requestStream: true,
        responseStream: true,
        requestBytesMax: pooledRequestBytesMax,
        requestDeserialize: decodePooledRequest,
        responseSerialize: (message: Serialized) => message,
      },
      interceptors: [admit],
      handler: (requests, pooled) => this.#serve(requests as AsyncIterable<PooledRequest>, pooled as Call),
    };
  }

  /** Ends idle pooled streams at once, and the others after their running call. */
  close(): void {
    this.#isClosed = true;
    for (const pooled of this.#open) pooled.discardRequests();
  }

  async *#serve(requests: AsyncIterable<PooledRequest>, pooled: Call): AsyncGenerator<Serialized> {
    if (this.#isClosed) return;
    this.#open.add(pooled);
    try {
      yield endOfCall;
      for await (const request of requests) {
        if (pooled.signal.aborted) return;
        yield* this.#call(request, pooled);
        yield endOfCall;
      }
    } finally {
      this.#open.delete(pooled);
    }
  }

  async *#call(request: PooledRequest, pooled: Call): AsyncGenerator<Serialized> {
    const { path, body } = request;
    const method = this.#paths.includes(path) ? this.#methods.get(path) : undefined;
    if (!method) throw new GrpcError(Status.UNIMPLEMENTED, `Method ${path} isn't served on pooled streams`);
    const { definition, interceptors, handler } = method;
    const { call, count, end } = beginCall(request, pooled, this.#context);
    pooled.errorMetadata = method.errorMetadata;
    try {
      for (const interceptor of interceptors) await interceptor(call);
      if (pooled.signal.aborted) return;
      const { requestBytesMax = pooledRequestBytesMax } = definition;
      if (body.length > requestBytesMax) throw messageTooLarge(body.length, requestBytesMax, ofThisCall);
      for await (const response of handler(definition.requestDeserialize(body), call) as AsyncIterable<unknown>)
        yield count(definition.responseSerialize(response));
    } catch (thrown) {
      if (pooled.signal.aborted) throw thrown;
      const error = toGrpcError(thrown, path, this.#context.logger);
      end(error);
      throw error;
    } finally {
      end();
    }
  }
}

/** The call as its handler sees it. It is reported at the first `end`, or when its pooled stream is cancelled. */
function beginCall({ path, metadata, timeoutMs = Infinity, body }: PooledRequest, pooled: Call, context: CallContext) {
  const startedMs = performance.now();
  const sizes = { requestMessages: 1, requestBytes: body.length + 5, responseMessages: 0, responseBytes: 0 };
  const abort = new AbortController();
  const expire = () => pooled.cancel(new GrpcError(Status.DEADLINE_EXCEEDED, 'The deadline passed'));
  const timer = timeoutMs <= timerMsMax ? setTimeout(expire, timeoutMs) : undefined;
  let isOver = false;
  function cancel(): void {
    end(pooled.signal.reason);
    abort.abort(pooled.signal.reason);
  }
  function end(error?: GrpcError): void {
    if (isOver) return;
    isOver = true;
    clearTimeout(timer);
    pooled.signal.removeEventListener('abort', cancel);
    const { code = Status.OK, details = '' } = error ?? {};
    const durationMs = performance.now() - startedMs;
    reportCall(context, { path, peer: pooled.peer, code, details, durationMs, ...sizes, isPooled: true });
  }
  function count(message: Serialized): Serialized {
    sizes.responseMessages++;
    sizes.responseBytes += serializedBytes(message) + 5;
    return message;
  }
  pooled.signal.addEventListener('abort', cancel);
  const call: ServerCall = {
    path,
    metadata: Metadata.fromWire(metadata),
    peer: pooled.peer,
    peerCertificate: pooled.peerCertificate,
    signal: abort.signal,
    deadline: timer && new Date(Date.now() + timeoutMs),
    responseHeaders: new Metadata(),
    trailers: new Metadata(),
    compress: false,
    recheck: (check) => pooled.recheck(() => isOver || check()),
    // The request has been read, the connection is trusted, and the pooled stream's headers are sent.
    setTenant() {},
    trust() {},
    sendHeaders() {},
  };
  return { call, count, end };
}
