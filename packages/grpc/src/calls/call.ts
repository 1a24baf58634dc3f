import type { X509Certificate } from 'node:crypto';
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { Connection } from '../connections/connection.ts';
import { stopClient } from '../connections/stop-client.ts';
import type { BytePacer } from '../connections/young-garbage.ts';
import type { GrpcLimits } from '../limits.ts';
import type { GrpcLogger } from '../logger.ts';
import { statusTrailers, toGrpcError } from '../wire/call-status.ts';
import { chooseEncoding, type Decompressor, parseEncoding, type RequestEncoding } from '../wire/compression.ts';
import { GrpcError } from '../wire/grpc-error.ts';
import { Metadata } from '../wire/metadata.ts';
import { pooledStreamPath } from '../wire/pooled-calls.ts';
import { Status } from '../wire/status.ts';
import { parseTimeoutMs } from '../wire/timeout.ts';
import type { BoundMethod } from './method.ts';
import type { HeldRequest, RequestMemory } from './request-memory.ts';
import { Requests, type WaitingRequest } from './requests.ts';
import { Responses } from './responses.ts';
import type { CallReport, ServerCall } from './server-call.ts';

/** The parts that all calls of a server share. */
export interface CallContext {
  readonly limits: GrpcLimits;
  readonly memory: RequestMemory;
  readonly pacer: BytePacer | undefined;
  readonly decompressor: Decompressor;
  readonly logger: GrpcLogger;
  readonly onCallEnd: ((report: CallReport) => void) | undefined;
}

/** The longest time of a Node timer. */
export const timerMsMax = 2 ** 31 - 1;
/** How long a client may continue to send after its call was refused, before it gets the status. */
const refusalMsMax = 100;
const recheckMs = 1000;

/** One call of any of the four kinds, from its headers to its status. */
export class Call implements ServerCall {
  readonly path: string;
  readonly peer: string;
  readonly peerCertificate: X509Certificate | undefined;
  readonly deadline: Date | undefined;
  compress = false;
  /** That of the method. A pooled stream has that of the call that it carries. */
  errorMetadata: BoundMethod['errorMetadata'] | undefined;
  readonly #context: CallContext;
  readonly #stream: ServerHttp2Stream;
  readonly #method: BoundMethod;
  readonly #headers: IncomingHttpHeaders;
  readonly #rawHeaders: readonly string[];
  readonly #connection: Connection;
  #tenant: string | undefined;
  readonly #held: HeldRequest;
  readonly #requests: Requests;
  readonly #responses: Responses;
  readonly #startedMs: number;
  #encoding: RequestEncoding | undefined;
  #timer: NodeJS.Timeout | undefined;
  #recheckTimer: NodeJS.Timeout | undefined;
  #metadata: Metadata | undefined;
  #responseHeaders: Metadata | undefined;
  #trailers: Metadata | undefined;
  #abort: AbortController | undefined;
  #aborted: GrpcError | undefined;
  #iterator: AsyncIterator<unknown> | undefined;
  #isReceiving = false;
  #finished = false;

  constructor(
    context: CallContext,
    stream: ServerHttp2Stream,
    method: BoundMethod,
    connection: Connection,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
  ) {
    this.path = method.definition.path;
    this.peer = connection.peer;
    this.peerCertificate = connection.peerCertificate;
    this.#context = context;
    this.#connection = connection;
    this.#stream = stream;
    this.#method = method;
    this.errorMetadata = method.errorMetadata;
    this.#headers = headers;
    this.#rawHeaders = rawHeaders;
    this.#startedMs = context.onCallEnd ? performance.now() : 0;
    const { limits, memory, pacer } = context;
    const { requestStream } = method.definition;
    const bufferBytes = requestStream ? limits.receiveBufferBytes : Number.POSITIVE_INFINITY;
    const onFailure = (error: unknown) => this.#fail(error);
    this.#held = memory.open(connection, {
      isArriving: () => this.#isReceiving && (requestStream ? this.#requests.isWithinMessage : !this.#requests.ended),
      hasUnreadAnswers: () => stream.writableLength > 0,
      announcedBytes: () => this.#requests.announcedBytes,
      onEnded: onFailure,
    });
    this.#requests = new Requests(stream, limits, this.#held, pacer, bufferBytes, onFailure, method.definition);
    this.#responses = new Responses(stream, limits.sendBufferBytes, this.path === pooledStreamPath);
    const timeoutMs =
      headers['grpc-timeout'] === undefined ? undefined : parseTimeoutMs(headers['grpc-timeout'] as string);
    if (timeoutMs !== undefined) this.deadline = new Date(Date.now() + Math.min(timeoutMs, 8e14));
  }

  get metadata(): Metadata {
    this.#metadata ??= Metadata.fromWire(this.#rawHeaders);
    return this.#metadata;
  }

  get responseHeaders(): Metadata {
    this.#responseHeaders ??= new Metadata();
    return this.#responseHeaders;
  }

  get trailers(): Metadata {
    this.#trailers ??= new Metadata();
    return this.#trailers;
  }

  get signal(): AbortSignal {
    if (!this.#abort) {
      this.#abort = new AbortController();
      if (this.#aborted) this.#abort.abort(this.#aborted);
    }
    return this.#abort.signal;
  }

  sendHeaders(): void {
    if (this.#finished) return;
    const encoding = this.compress
      ? chooseEncoding(this.#headers['grpc-accept-encoding'] as string | undefined)
      : undefined;
    this.#responses.sendHeaders(this.#responseHeaders, encoding);
  }

  setTenant(tenant: string): void {
    this.#tenant ??= tenant;
    this.#held.setTenant(tenant);
  }

  trust(): void {
    this.#connection.trust();
  }

  recheck(check: () => void): void {
    clearInterval(this.#recheckTimer);
    if (this.#finished) return;
    this.#recheckTimer = setInterval(() => {
      try {
        check();
      } catch (error) {
        this.cancel(toGrpcError(error, this.path, this.#context.logger));
      }
    }, recheckMs).unref();
  }

  /** Ends the handler's stream of requests, without those that it hasn't read. */
  discardRequests(): void {
    this.#requests.discard();
  }

  /** Starts the call. Its messages are read once the interceptors have accepted it. */
  start(): void {
    const stream = this.#stream;
    stream.on('aborted', () => this.#lost('The client cancelled the call'));
    stream.on('close', () => this.#lost('The connection was lost'));
    try {
      this.#startTimer();
      this.#encoding = parseEncoding(this.#headers['grpc-encoding'] as string | undefined);
      const admitted = this.#intercept();
      if (admitted) admitted.then(() => this.#receive()).catch((error) => this.#refuse(error));
      else this.#receive();
    } catch (error) {
      this.#refuse(error);
    }
  }

  /**
   * Ends a call that was refused. A client that streams first gets a moment to finish if it has little to send, because
   * Go's clients report "EOF" if the status arrives while they are still sending.
   */
  #refuse(error: unknown): void {
    if (!this.#method.definition.requestStream || this.#isReceiving) {
      this.#fail(error);
      return;
    }
    const timer = setTimeout(() => this.#fail(error), refusalMsMax);
    this.#stream.once('end', () => {
      clearTimeout(timer);
      this.#fail(error);
    });
    this.#stream.resume();
  }

  #receive(): void {
    if (this.#finished) return;
    const { requestStream, isOpen } = this.#method.definition;
    if (!isOpen) this.#connection.trust();
    this.#isReceiving = true;
    this.#stream.on('end', () => {
      this.#requests.end();
      if (!requestStream) void this.#serve();
    });
    this.#requests.receive();
    if (requestStream) void this.#serve();
  }

  #startTimer(): void {
    const timeout = this.#headers['grpc-timeout'];
    if (timeout === undefined) return;
    if (!this.deadline) throw new GrpcError(Status.INTERNAL, `"${timeout}" isn't a grpc-timeout`);
    const waitMs = this.deadline.getTime() - Date.now();
    // Node's timers can't be this long, and nobody will wait until then.
    if (waitMs > timerMsMax) return;
    this.#timer = setTimeout(() => this.cancel(new GrpcError(Status.DEADLINE_EXCEEDED, 'The deadline passed')), waitMs);
  }

  #intercept(): Promise<void> | undefined {
    const { interceptors } = this.#method;
    for (let i = 0; i < interceptors.length; i++) {
      const waiting = interceptors[i]!(this);
      if (!waiting) continue;
      const rest = interceptors.slice(i + 1);
      return waiting.then(async () => {
        for (const interceptor of rest) await interceptor(this);
      });
    }
    return undefined;
  }

  async #serve(): Promise<void> {
    try {
      if (this.#finished) return;
      const { definition, handler } = this.#method;
      let request: unknown;
      if (definition.requestStream) {
        request = this.#requestStream();
      } else {
        const only = this.#decoded(this.#onlyRequest());
        request = only instanceof Promise ? await only : only;
        if (this.#finished) return;
      }
      const answer = handler(request, this);
      if (definition.responseStream) await this.#sendAll(answer as AsyncIterable<unknown>);
      else this.#sendOne(answer instanceof Promise ? await answer : answer);
    } catch (error) {
      this.#fail(error);
    }
  }

  #onlyRequest(): WaitingRequest {
    const request = this.#requests.take();
    if (!request || this.#requests.messages > 1) {
      throw new GrpcError(
        Status.UNIMPLEMENTED,
        `${this.path} takes one request, not ${request ? this.#requests.messages : 'none'}`,
      );
    }
    return request;
  }

  // Yields the messages that the client streams. If the handler stops reading early, the rest is discarded.
  async *#requestStream(): AsyncGenerator<unknown> {
    try {
      for (;;) {
        const waiting = await this.#requests.next();
        if (!waiting) return;
        const request = await this.#decoded(waiting);
        this.#requests.release(waiting);
        yield request;
      }
    } finally {
      this.#requests.discard();
    }
  }

  #decoded(waiting: WaitingRequest): unknown {
    if (!waiting.compressed) return this.#deserialize(waiting.body);
    const { requestBytesMax } = this.#method.definition;
    if (!this.#encoding)
      throw new GrpcError(Status.INTERNAL, 'A message is compressed, but grpc-encoding names no encoding');
    const sender = this.#tenant ?? this.#connection;
    return this.#context.decompressor.decompress(waiting.body, this.#encoding, requestBytesMax, sender).then((body) => {
      if (!this.#method.definition.requestStream) this.#requests.hold(body.length);
      return this.#deserialize(body);
    });
  }

  #deserialize(body: Buffer): unknown {
    try {
      return this.#method.definition.requestDeserialize(body);
    } catch (error) {
      if (error instanceof GrpcError) throw error;
      throw new GrpcError(Status.INTERNAL, `The request can't be read: ${(error as Error)?.message}`, undefined, {
        cause: error,
      });
    }
  }

  #sendOne(response: unknown): void {
    if (this.#finished) return;
    const message = this.#method.definition.responseSerialize(response);
    this.sendHeaders();
    const sent = this.#responses.send(message, this.compress);
    // Uncompressed messages are written before the trailers in any case. Only compression has to be awaited.
    if (sent && this.compress) sent.then(() => this.#finish(undefined)).catch((error) => this.#fail(error));
    else this.#finish(undefined);
  }

  async #sendAll(responses: AsyncIterable<unknown>): Promise<void> {
    const iterator = responses[Symbol.asyncIterator]();
    this.#iterator = iterator;
    for (;;) {
      const step = await iterator.next();
      if (this.#finished) return;
      if (step.done) break;
      const message = this.#method.definition.responseSerialize(step.value);
      this.sendHeaders();
      const sent = this.#responses.send(message, this.compress);
      if (sent) await sent;
      if (this.#finished) return;
    }
    this.#iterator = undefined;
    this.sendHeaders();
    this.#finish(undefined);
  }

  // Most streams are closed after their call has ended.
  #lost(details: string): void {
    if (!this.#finished) this.cancel(new GrpcError(Status.CANCELLED, details));
  }

  /**
   * Ends the call from outside. The signal informs the handler, and the status informs the client if it can still be
   * reached.
   */
  cancel(reason: GrpcError): void {
    if (this.#finished) return;
    this.#aborted = reason;
    this.#finish(reason);
    this.#abort?.abort(reason);
  }

  #fail(thrown: unknown): void {
    if (this.#finished) {
      if (!this.#aborted)
        this.#context.logger.debug({ err: thrown, path: this.path }, 'A gRPC handler failed after its call had ended');
      return;
    }
    this.#finish(toGrpcError(thrown, this.path, this.#context.logger));
  }

  #finish(error: GrpcError | undefined): void {
    if (this.#finished) return;
    this.#finished = true;
    clearTimeout(this.#timer);
    clearInterval(this.#recheckTimer);
    this.#requests.discard(error);
    if (this.#iterator) void this.#stopHandler();
    const stream = this.#stream;
    try {
      // If the client doesn't read the earlier messages, it won't get the status either.
      if (error && error === this.#aborted && stream.writableLength > 0) stream.close(constants.NGHTTP2_CANCEL);
      const errorMetadata = error && this.errorMetadata?.(error);
      this.#responses.end(statusTrailers(error, this.#trailers, errorMetadata), error !== undefined, () =>
        this.#stopClient(),
      );
    } catch (failure) {
      this.#context.logger.error({ err: failure, path: this.path }, 'The status of a gRPC call could not be sent');
      stream.close(constants.NGHTTP2_INTERNAL_ERROR);
    }
    this.#report(error?.code ?? Status.OK, error?.details ?? '');
  }

  // Tells the client, after the status, that the rest of its messages isn't needed.
  #stopClient(): void {
    if (!this.#requests.ended) stopClient(this.#stream);
  }

  async #stopHandler(): Promise<void> {
    const iterator = this.#iterator;
    this.#iterator = undefined;
    try {
      await iterator?.return?.();
    } catch (error) {
      this.#context.logger.debug({ err: error, path: this.path }, 'A gRPC handler failed while it was stopped');
    }
  }

  #report(code: number, details: string): void {
    // The calls on a pooled stream are reported instead of the stream.
    if (!this.#context.onCallEnd || this.path === pooledStreamPath) return;
    const { path, peer } = this;
    const { messages: requestMessages, bytes: requestBytes } = this.#requests;
    const { messages: responseMessages, bytes: responseBytes } = this.#responses;
    const durationMs = performance.now() - this.#startedMs;
    reportCall(this.#context, {
      path,
      peer,
      code,
      details,
      durationMs,
      requestMessages,
      requestBytes,
      responseMessages,
      responseBytes,
    });
  }
}

/** Calls `onCallEnd`, and logs what it throws. */
export function reportCall({ onCallEnd, logger }: CallContext, report: CallReport): void {
  try {
    onCallEnd?.(report);
  } catch (error) {
    logger.error({ err: error, path: report.path }, 'onCallEnd failed');
  }
}
