import { EventEmitter } from 'node:events';
import { type ClientHttp2Stream, constants, type Http2Session, type IncomingHttpHeaders } from 'node:http2';
import {
  GrpcError,
  MessageDecoder,
  Metadata,
  type PaddingOf,
  percentDecode,
  Status,
  serializedBytes,
  writeMessage,
} from '@signaldb/grpc';
import { withArrowCode } from '../arrow-status.ts';
import { cancelled, deadlineExceeded } from '../call-failure.ts';
import { requestMetadata } from '../call-metadata.ts';
import type { CallOptions } from '../client.ts';
import type { EncodedMessage } from '../stream/encode.ts';
import { startTimer } from '../timer.ts';
import type { Http2Link } from './http2-link.ts';

/** How often a refused call is repeated. */
const refusalsMax = 3;
/** Larger requests aren't kept, so they can't be sent again. */
const sentBytesMax = 1 << 20;
/** `grpc-timeout` has at most eight digits. */
const timeoutDigitsMax = 99_999_999;

/** What a call emits. */
export interface CallEvents {
  metadata: [Metadata];
  data: [Buffer];
  /** The call has ended. Without an error, all messages have arrived. */
  end: [GrpcError | undefined];
}

/** A call, as the reader of its responses sees it. */
export interface RunningCall extends EventEmitter<CallEvents> {
  cancel(): void;
  pause(): void;
  resume(): void;
}

/** The properties of a call, apart from its options. */
export interface Http2CallSettings {
  /** The greatest size of a received message. Default: unlimited. */
  readonly maxMessageBytes?: number | undefined;
  /** Aligns the bodies of FlightData answers in memory. */
  readonly paddingOf?: PaddingOf | undefined;
}

/**
 * One call over HTTP/2, with messages as bytes. If the server refuses a call unread, for example because it is closing
 * the connection, the call is repeated on a new connection. Specification: gRPC over HTTP2,
 * https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
 */
export class Http2Call extends EventEmitter<CallEvents> {
  readonly #link: Http2Link;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #decoder: MessageDecoder;
  readonly #timeoutMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout | undefined;
  #stream: ClientHttp2Stream;
  /** The messages that the call has sent, as long as they are small. They have to be sent again if it is refused. */
  #sent: { messages: EncodedMessage[]; bytes: number } | undefined = { messages: [], bytes: 0 };
  #isSent = false;
  #refusals = 0;
  #status: IncomingHttpHeaders | undefined;
  #allRead = false;
  #isOver = false;

  /** Throws a TypeError for metadata that can't be sent. */
  constructor(link: Http2Link, path: string, options: CallOptions, settings: Http2CallSettings = {}) {
    super();
    this.#decoder = new MessageDecoder(
      settings.maxMessageBytes ?? Number.POSITIVE_INFINITY,
      (body, compressed) => this.#onMessage(body, compressed),
      settings.paddingOf,
      'maxMessageBytes',
    );
    this.#link = link;
    this.#headers = headersOf(path, options);
    this.#stream = this.#open();
    this.#timeoutMs = options.timeoutMs ?? Number.POSITIVE_INFINITY;
    this.#timer = startTimer(this.#timeoutMs, () => this.#stop(deadlineExceeded(this.#timeoutMs)));
  }

  #open(): ClientHttp2Stream {
    const stream = this.#link.request(this.#headers);
    const { session } = stream;
    stream.on('response', (headers, _flags, raw?: readonly string[]) => this.#onHeaders(headers, raw));
    stream.on('trailers', (headers) => this.#onTrailers(headers));
    stream.on('data', (chunk: Buffer) => this.#onData(chunk));
    stream.on('end', () => {
      this.#allRead = true;
      this.#settle();
    });
    stream.on('error', (error) => this.#ended(stream, session, error));
    stream.on('close', () => this.#ended(stream, session));
    return stream;
  }

  /** The stream has ended, possibly too early. */
  #ended(stream: ClientHttp2Stream, session: Http2Session | undefined, error?: Error): void {
    if (this.#isOver || stream !== this.#stream) return;
    // The status OK with unread bytes means that the end of the response was lost.
    if (this.#status)
      this.#over(failureOf(this.#status) ?? (stream.readableLength > 0 ? lost(stream, session, error) : undefined));
    else if (!this.#openAgain(stream, session)) this.#over(lost(stream, session, error));
  }

  /** Repeats the call if the server hasn't started to serve it and all sent messages are still available. */
  #openAgain(stream: ClientHttp2Stream, session: Http2Session | undefined): boolean {
    const sent = this.#sent;
    if (this.#link.isClosed) return false;
    if (!sent || stream.rstCode !== constants.NGHTTP2_REFUSED_STREAM || ++this.#refusals > refusalsMax) return false;
    this.#link.forget(session);
    this.#allRead = false;
    this.#stream = this.#open();
    for (const message of sent.messages) writeMessage(this.#stream, message, serializedBytes(message), false);
    if (this.#isSent) this.#stream.end();
    return true;
  }

  #onHeaders(headers: IncomingHttpHeaders, raw: readonly string[] | undefined): void {
    this.#sent = undefined;
    const problem = refusal(headers);
    if (problem) this.#stop(problem);
    else this.#announce(metadataOf(headers, raw));
    if (headers['grpc-status'] !== undefined) this.#onTrailers(headers);
  }

  /** An exception in the listener ends its call, not the process. */
  #announce(metadata: Metadata): void {
    try {
      this.emit('metadata', metadata);
    } catch (error) {
      const details = `onHeaders failed: ${(error as Error)?.message}`;
      this.#stop(new GrpcError(Status.UNKNOWN, details, undefined, { cause: error }));
    }
  }

  #onTrailers(headers: IncomingHttpHeaders): void {
    this.#status = headers;
    // All messages have arrived. Read them now, because Node discards a stream's buffer if its connection closes.
    this.#stream.resume();
    this.#settle();
  }

  #onData(chunk: Buffer): void {
    if (this.#isOver) return;
    try {
      this.#decoder.push(chunk);
      this.#link.received(chunk.length);
    } catch (error) {
      this.#stop(error as GrpcError);
    }
  }

  #onMessage(body: Buffer, compressed: boolean): void {
    if (compressed)
      throw new GrpcError(Status.INTERNAL, 'The server compressed a message, although the client didn’t allow it');
    this.emit('data', body);
  }

  /** The status counts once all messages before it were read. */
  #settle(): void {
    if (this.#allRead && this.#status) this.#over(this.#failure(this.#status));
  }

  /** The error of a call that the server has ended, or undefined if it succeeded. */
  #failure(status: IncomingHttpHeaders): GrpcError | undefined {
    // The timer counts whole milliseconds, so the answer may arrive before it fires.
    if (performance.now() - this.#startMs > this.#timeoutMs) return deadlineExceeded(this.#timeoutMs);
    const failure = failureOf(status);
    if (failure || this.#decoder.partialBytes === 0) return failure;
    return new GrpcError(Status.INTERNAL, 'The stream ended within a message');
  }

  #over(error: GrpcError | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#timer);
    // The remaining messages are no longer needed.
    if (!this.#stream.writableFinished) this.#stream.close(constants.NGHTTP2_CANCEL);
    this.emit('end', error);
  }

  /** Ends the call from this side. */
  #stop(error: GrpcError): void {
    if (this.#isOver) return;
    this.#stream.close(constants.NGHTTP2_CANCEL);
    this.#over(error);
  }

  /** Whether the call is open in both directions, on a connection that new calls use too. */
  get isReusable(): boolean {
    const { closed, session } = this.#stream;
    return !this.#isOver && !this.#isSent && !this.#status && !closed && this.#link.uses(session);
  }

  /** An idle call doesn't keep the process running. */
  setIdle(isIdle: boolean): void {
    this.#link.setIdle(this.#stream, isIdle);
  }

  cancel(): void {
    this.#stop(cancelled());
  }

  pause(): void {
    if (!this.#status) this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  /** Sends a message. `onSent` is called when the connection has accepted it, or can't any more. */
  write(message: EncodedMessage, onSent: () => void): void {
    const stream = this.#stream;
    const bytes = serializedBytes(message);
    if (this.#sent) {
      this.#sent.messages.push(message);
      this.#sent.bytes += bytes;
      if (this.#sent.bytes > sentBytesMax) this.#sent = undefined;
    }
    if (this.#isOver || stream.destroyed || stream.writableEnded) onSent();
    else writeMessage(stream, message, bytes, false, () => onSent());
  }

  end(): void {
    this.#isSent = true;
    if (!this.#stream.destroyed) this.#stream.end();
  }
}

/** Explains why a stream ended without a status. */
function lost(stream: ClientHttp2Stream, session: Http2Session | undefined, error: Error | undefined): GrpcError {
  const { rstCode = constants.NGHTTP2_NO_ERROR } = stream;
  const isConnected = session && !session.destroyed && !session.connecting;
  // If the connection was lost, that is the reason, whatever code its streams got.
  if (!isConnected || rstCode === constants.NGHTTP2_NO_ERROR) {
    // The error of a call that waited for the connection has the reason as its cause.
    const details =
      error?.cause instanceof Error
        ? `The server can't be reached: ${reasonOf(error.cause)}`
        : `The connection to the server is lost: ${error?.message ?? 'it was closed'}`;
    return new GrpcError(Status.UNAVAILABLE, details, undefined, { cause: error });
  }
  const code = resetStatuses[rstCode] ?? Status.INTERNAL;
  return new GrpcError(code, `The server reset the call (HTTP/2 code ${rstCode})`, undefined, { cause: error });
}

/** If a name has several addresses, Node's error has no message, but an error for each address. */
function reasonOf(error: Error): string {
  return error instanceof AggregateError ? error.errors.map(({ message }) => message).join('; ') : error.message;
}

function headersOf(path: string, options: CallOptions): Record<string, string> {
  const headers: Record<string, string> = {
    ':method': 'POST',
    ':path': path,
    te: 'trailers',
    'content-type': 'application/grpc',
    'user-agent': 'signaldb-flight/2',
  };
  requestMetadata(options).addTo(headers);
  if (options.timeoutMs !== undefined) headers['grpc-timeout'] = timeoutText(options.timeoutMs);
  return headers;
}

function timeoutText(timeoutMs: number): string {
  const ms = Math.max(0, Math.ceil(timeoutMs));
  return ms <= timeoutDigitsMax ? `${ms}m` : `${Math.min(timeoutDigitsMax, Math.ceil(ms / 1000))}S`;
}

/**
 * The error for an answer that isn't gRPC, usually of a proxy. Specification: HTTP to gRPC Status Code Mapping. In
 * addition, 413 is RESOURCE_EXHAUSTED, which is also what gRPC servers answer to a request that is too large.
 */
function refusal(headers: IncomingHttpHeaders): GrpcError | undefined {
  const status = Number(headers[':status']);
  if (status !== 200) {
    const advice = status === 413 ? `: ${tooLarge}` : '';
    return new GrpcError(httpStatuses[status] ?? Status.UNKNOWN, `The server answered HTTP ${status}${advice}`);
  }
  const type = headers['content-type'] ?? '';
  if (type.startsWith('application/grpc')) return undefined;
  return new GrpcError(
    Status.UNKNOWN,
    `The server doesn't speak gRPC: its response has ${type ? `the content type ${type}` : 'no content type'}`,
  );
}

const tooLarge =
  'a proxy limits the size of requests. Turn its limit off (client_max_body_size 0 in nginx), because it may apply to a whole stream';

const httpStatuses: Readonly<Record<number, number>> = {
  400: Status.INTERNAL,
  401: Status.UNAUTHENTICATED,
  403: Status.PERMISSION_DENIED,
  404: Status.UNIMPLEMENTED,
  413: Status.RESOURCE_EXHAUSTED,
  429: Status.UNAVAILABLE,
  502: Status.UNAVAILABLE,
  503: Status.UNAVAILABLE,
  504: Status.UNAVAILABLE,
};

function failureOf(headers: IncomingHttpHeaders): GrpcError | undefined {
  const code = Number(headers['grpc-status']);
  if (code === Status.OK) return undefined;
  const details = percentDecode(String(headers['grpc-message'] ?? ''));
  if (!Number.isInteger(code)) return new GrpcError(Status.UNKNOWN, 'The server sent no status');
  return withArrowCode(new GrpcError(code, details, metadataOf(headers, undefined)));
}

function metadataOf(headers: IncomingHttpHeaders, raw: readonly string[] | undefined): Metadata {
  if (raw) return Metadata.fromWire(raw);
  return Metadata.fromWire(
    Object.entries(headers).flatMap(([key, value]) => [value].flat().flatMap((text) => [key, String(text ?? '')])),
  );
}

const resetStatuses: Readonly<Record<number, number>> = {
  [constants.NGHTTP2_REFUSED_STREAM]: Status.UNAVAILABLE,
  [constants.NGHTTP2_CANCEL]: Status.CANCELLED,
  [constants.NGHTTP2_ENHANCE_YOUR_CALM]: Status.RESOURCE_EXHAUSTED,
  [constants.NGHTTP2_INADEQUATE_SECURITY]: Status.PERMISSION_DENIED,
};
