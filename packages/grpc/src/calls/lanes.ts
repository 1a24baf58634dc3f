// The server's side of lanes; see wire/lane-messages.ts. Each call passes the interceptors of its method, and has its
// own deadline, signal and report. Flow control, request memory and cancellation are those of the lane's stream.
import { toGrpcError } from '../wire/call-status.ts';
import { GrpcError } from '../wire/grpc-error.ts';
import {
  decodeLaneRequest,
  endOfCall,
  type LaneRequest,
  lanePath,
  laneRequestBytesMax,
} from '../wire/lane-messages.ts';
import { messageTooLarge, ofThisCall } from '../wire/message-decoder.ts';
import { type Serialized, serializedBytes } from '../wire/message-encoder.ts';
import { Metadata } from '../wire/metadata.ts';
import { Status } from '../wire/status.ts';
import { type Call, type CallContext, reportCall, timerMsMax } from './call.ts';
import type { BoundMethod, MethodTable } from './method.ts';
import type { Interceptor, ServerCall } from './server-call.ts';

/** Which calls may use lanes, and who may open one. */
export interface LaneOptions {
  /** Methods with one request and a stream of Protobuf responses. Their response headers and trailers aren't sent. */
  readonly paths: readonly string[];
  /** Called before a lane is opened. Accept only trusted clients: a request on a lane is read before it is checked. */
  readonly admit: Interceptor;
}

/** The lanes of a server. */
export class Lanes {
  /** The method that opens a lane. */
  readonly method: BoundMethod;
  readonly #paths: readonly string[];
  readonly #methods: MethodTable;
  readonly #context: CallContext;
  readonly #open = new Set<Call>();
  #isClosed = false;

  constructor({ paths, admit }: LaneOptions, methods: MethodTable, context: CallContext) {
    this.#paths = paths;
    this.#methods = methods;
    this.#context = context;
    this.method = {
      definition: {
        path: lanePath,
        requestStream: true,
        responseStream: true,
        requestBytesMax: laneRequestBytesMax,
        requestDeserialize: decodeLaneRequest,
        responseSerialize: (message: Serialized) => message,
      },
      interceptors: [admit],
      handler: (requests, lane) => this.#serve(requests as AsyncIterable<LaneRequest>, lane as Call),
    };
  }

  /** Ends idle lanes at once, and the others after their running call. */
  close(): void {
    this.#isClosed = true;
    for (const lane of this.#open) lane.discardRequests();
  }

  async *#serve(requests: AsyncIterable<LaneRequest>, lane: Call): AsyncGenerator<Serialized> {
    if (this.#isClosed) return;
    this.#open.add(lane);
    try {
      yield endOfCall;
      for await (const request of requests) {
        if (lane.signal.aborted) return;
        yield* this.#call(request, lane);
        yield endOfCall;
      }
    } finally {
      this.#open.delete(lane);
    }
  }

  async *#call(request: LaneRequest, lane: Call): AsyncGenerator<Serialized> {
    const { path, body } = request;
    const method = this.#paths.includes(path) ? this.#methods.get(path) : undefined;
    if (!method) throw new GrpcError(Status.UNIMPLEMENTED, `Method ${path} isn't served on lanes`);
    const { definition, interceptors, handler } = method;
    const { call, count, end } = beginCall(request, lane, this.#context);
    lane.errorMetadata = method.errorMetadata;
    try {
      for (const interceptor of interceptors) await interceptor(call);
      if (lane.signal.aborted) return;
      const { requestBytesMax = laneRequestBytesMax } = definition;
      if (body.length > requestBytesMax) throw messageTooLarge(body.length, requestBytesMax, ofThisCall);
      for await (const response of handler(definition.requestDeserialize(body), call) as AsyncIterable<unknown>)
        yield count(definition.responseSerialize(response));
    } catch (thrown) {
      if (lane.signal.aborted) throw thrown;
      const error = toGrpcError(thrown, path, this.#context.logger);
      end(error);
      throw error;
    } finally {
      end();
    }
  }
}

/** The call as its handler sees it. It is reported at the first `end`, or when its lane is cancelled. */
function beginCall({ path, metadata, timeoutMs = Infinity, body }: LaneRequest, lane: Call, context: CallContext) {
  const startedMs = performance.now();
  const sizes = { requestMessages: 1, requestBytes: body.length + 5, responseMessages: 0, responseBytes: 0 };
  const abort = new AbortController();
  const expire = () => lane.cancel(new GrpcError(Status.DEADLINE_EXCEEDED, 'The deadline passed'));
  const timer = timeoutMs <= timerMsMax ? setTimeout(expire, timeoutMs) : undefined;
  let isOver = false;
  function cancel(): void {
    end(lane.signal.reason);
    abort.abort(lane.signal.reason);
  }
  function end(error?: GrpcError): void {
    if (isOver) return;
    isOver = true;
    clearTimeout(timer);
    lane.signal.removeEventListener('abort', cancel);
    const { code = Status.OK, details = '' } = error ?? {};
    const durationMs = performance.now() - startedMs;
    reportCall(context, { path, peer: lane.peer, code, details, durationMs, ...sizes, isOnLane: true });
  }
  function count(message: Serialized): Serialized {
    sizes.responseMessages++;
    sizes.responseBytes += serializedBytes(message) + 5;
    return message;
  }
  lane.signal.addEventListener('abort', cancel);
  const call: ServerCall = {
    path,
    metadata: Metadata.fromWire(metadata),
    peer: lane.peer,
    peerCertificate: lane.peerCertificate,
    signal: abort.signal,
    deadline: timer && new Date(Date.now() + timeoutMs),
    responseHeaders: new Metadata(),
    trailers: new Metadata(),
    compress: false,
    recheck: (check) => lane.recheck(() => isOver || check()),
    // The request has been read, the connection is trusted, and the lane's headers are sent.
    setTenant() {},
    trust() {},
    sendHeaders() {},
  };
  return { call, count, end };
}
