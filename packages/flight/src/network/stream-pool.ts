// A pool of streams that stay open and carry one call at a time. See `pooledStreamPath` of @signaldb/grpc.
//
// A call never waits for a stream. Without an idle one, it is an ordinary call, and its success opens a stream for later
// calls. A stream is used only while new calls use its connection too. So a server that has restarted, hangs or doesn't
// support the pool does to a call what it would do without it.
import { EventEmitter } from 'node:events';
import {
  encodePooledRequest,
  GrpcError,
  isEndOfCall,
  pooledRequestBytesMax,
  pooledStreamPath,
  Status,
  serializedBytes,
} from '@signaldb/grpc';
import { cancelled, deadlineExceeded } from '../call-failure.ts';
import { requestMetadata } from '../call-metadata.ts';
import type { CallOptions } from '../client.ts';
import type { EncodedMessage } from '../stream/encode.ts';
import { startTimer } from '../timer.ts';
import { type CallEvents, Http2Call, type Http2CallSettings, type RunningCall } from './http2-call.ts';
import type { Http2Link } from './http2-link.ts';

/** Lets calls reuse open streams, if the server has the option `lanes` of `createGrpcServer`. */
export interface StreamPoolSettings {
  readonly calls: readonly ('doGet' | 'doAction')[];
  /** The headers with which a pooled stream is opened. Each call has its own too. */
  readonly headers?: () => Readonly<Record<string, string>>;
}

const idleStreamsMax = 16;
/** Longer than the usual interval between a dashboard's refreshes. */
const idleMsMax = 70_000;
/** How long no pooled stream is opened after the server has rejected one. */
const rejectedMs = 10_000;

interface PooledStream {
  readonly stream: Http2Call;
  readonly idleTimer: NodeJS.Timeout;
  call: PooledCall | undefined;
}

/** The open streams to one server. They end with the link's connections, and idle ones don't keep the process running. */
export class StreamPool {
  readonly #link: Http2Link;
  readonly #settings: StreamPoolSettings & Http2CallSettings;
  /** The last one is used first, so that spare ones expire. */
  readonly #idle: PooledStream[] = [];
  readonly #opening = new Set<PooledStream>();
  #rejectedUntilMs = 0;

  constructor(link: Http2Link, settings: StreamPoolSettings & Http2CallSettings) {
    this.#link = link;
    this.#settings = settings;
  }

  /** Starts a call with one request. Throws a TypeError for metadata that can't be sent. */
  start(path: string, request: Buffer, options: CallOptions): RunningCall {
    const ordinary = (limits?: CallOptions): Http2Call => {
      const call = new Http2Call(this.#link, path, { ...options, ...limits }, this.#settings);
      call.write([request], () => {});
      call.end();
      return call;
    };
    const message = encodeCall(path, request, options);
    if (options.onHeaders || serializedBytes(message) > pooledRequestBytesMax) return ordinary();
    const pooled = this.#take();
    if (!pooled) return ordinary().on('end', (error) => error || this.#open());
    pooled.call = new PooledCall(pooled.stream, options.timeoutMs ?? Infinity, ordinary);
    pooled.stream.setIdle(false);
    pooled.stream.write(message, () => {});
    return pooled.call;
  }

  #take(): PooledStream | undefined {
    for (;;) {
      const pooled = this.#idle.pop();
      if (!pooled || pooled.stream.isReusable) return pooled;
      pooled.stream.end();
    }
  }

  #open(): void {
    const isFull = this.#idle.length + this.#opening.size >= idleStreamsMax;
    if (isFull || !this.#link.isConnected || performance.now() < this.#rejectedUntilMs) return;
    const stream = new Http2Call(
      this.#link,
      pooledStreamPath,
      { metadata: this.#settings.headers?.() ?? {} },
      this.#settings,
    );
    const idleTimer = setTimeout(() => this.#removeIdle(pooled) && stream.end(), idleMsMax).unref();
    const pooled: PooledStream = { stream, idleTimer, call: undefined };
    this.#opening.add(pooled);
    stream.setIdle(true);
    // The server accepts a pooled stream by sending `endOfCall`.
    stream.on('data', (message) => {
      if (isEndOfCall(message)) this.#release(pooled);
      else pooled.call?.receive(message);
    });
    stream.on('end', (error) => {
      clearTimeout(idleTimer);
      this.#removeIdle(pooled);
      if (this.#opening.delete(pooled)) this.#rejectedUntilMs = performance.now() + rejectedMs;
      pooled.call?.streamEnded(error);
      pooled.call = undefined;
    });
  }

  #release(pooled: PooledStream): void {
    const { stream, call } = pooled;
    pooled.call = undefined;
    this.#opening.delete(pooled);
    stream.setIdle(true);
    stream.resume();
    if (stream.isReusable && this.#idle.length < idleStreamsMax) {
      this.#idle.push(pooled);
      pooled.idleTimer.refresh();
    } else stream.end();
    call?.finish(undefined);
  }

  #removeIdle(pooled: PooledStream): boolean {
    const index = this.#idle.indexOf(pooled);
    if (index >= 0) this.#idle.splice(index, 1);
    return index >= 0;
  }
}

function encodeCall(path: string, request: Buffer, options: CallOptions): EncodedMessage {
  const headers: Record<string, string> = {};
  requestMetadata(options).addTo(headers);
  const timeoutMs = Number.isFinite(options.timeoutMs) ? Math.max(0, Math.ceil(options.timeoutMs!)) : undefined;
  return encodePooledRequest({ path, metadata: Object.entries(headers).flat(), timeoutMs }, request);
}

/** A call on a pooled stream. Ending it early cancels the stream. */
class PooledCall extends EventEmitter<CallEvents> implements RunningCall {
  readonly #timeoutMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout | undefined;
  /** Undefined after the call's end, when the pooled stream may have another call. */
  #stream: Http2Call | undefined;
  /** Makes the same call without a pooled stream. Undefined once a response has arrived. */
  #repeat: ((limits: CallOptions) => Http2Call) | undefined;

  constructor(stream: Http2Call, timeoutMs: number, repeat: (limits: CallOptions) => Http2Call) {
    super();
    this.#stream = stream;
    this.#timeoutMs = timeoutMs;
    this.#repeat = repeat;
    this.#timer = startTimer(timeoutMs, () => this.#stop(deadlineExceeded(timeoutMs)));
  }

  get #remainingMs(): number {
    return this.#startMs + this.#timeoutMs - performance.now();
  }

  receive(message: Buffer): void {
    this.#repeat = undefined;
    this.emit('data', message);
  }

  /** Without an error, the server has closed the pooled stream before it read this call. */
  streamEnded(error: GrpcError | undefined): void {
    if (!this.#stream) return;
    if (error || !this.#repeat) {
      this.finish(error ?? new GrpcError(Status.UNAVAILABLE, 'Connection dropped: the stream ended within a call'));
      return;
    }
    this.#stream = this.#repeat(this.#timer ? { timeoutMs: this.#remainingMs } : {})
      .on('data', (message) => this.receive(message))
      .on('end', (failure) => this.finish(failure));
  }

  finish(error: GrpcError | undefined): void {
    if (!this.#stream) return;
    this.#stream = undefined;
    clearTimeout(this.#timer);
    // Timers count whole milliseconds, so the server's may fire first.
    const isLate = this.#remainingMs < (error?.code === Status.DEADLINE_EXCEEDED ? 1 : 0);
    this.emit('end', isLate ? deadlineExceeded(this.#timeoutMs) : error);
  }

  #stop(error: GrpcError): void {
    const stream = this.#stream;
    this.finish(error);
    stream?.cancel();
  }

  cancel(): void {
    this.#stop(cancelled());
  }

  pause(): void {
    this.#stream?.pause();
  }

  resume(): void {
    this.#stream?.resume();
  }
}
