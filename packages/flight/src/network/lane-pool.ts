// The client's side of lanes: streams that stay open and carry one call at a time. See `lanePath` of @signaldb/grpc.
//
// A call never waits for a lane. Without an idle one, it is an ordinary call, and its success opens a lane for later
// calls. A lane is used only while new calls use its connection too. So a server that has restarted, hangs or knows no
// lanes does to a call what it would do without them.
import { EventEmitter } from 'node:events';
import {
  encodeLaneRequest,
  GrpcError,
  isEndOfCall,
  lanePath,
  laneRequestBytesMax,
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
export interface LaneSettings {
  readonly calls: readonly ('doGet' | 'doAction')[];
  /** The headers with which a lane is opened. Each call has its own too. */
  readonly headers?: () => Readonly<Record<string, string>>;
}

const idleLanesMax = 16;
/** Longer than the usual interval between a dashboard's refreshes. */
const idleMsMax = 70_000;
/** How long no lane is opened after the server has rejected one. */
const rejectedMs = 10_000;

interface Lane {
  readonly stream: Http2Call;
  readonly idleTimer: NodeJS.Timeout;
  call: LaneCall | undefined;
}

/** The lanes to one server. They end with the link's connections, and idle ones don't keep the process running. */
export class LanePool {
  readonly #link: Http2Link;
  readonly #settings: LaneSettings & Http2CallSettings;
  /** The last one is used first, so that spare ones expire. */
  readonly #idle: Lane[] = [];
  readonly #opening = new Set<Lane>();
  #rejectedUntilMs = 0;

  constructor(link: Http2Link, settings: LaneSettings & Http2CallSettings) {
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
    if (options.onHeaders || serializedBytes(message) > laneRequestBytesMax) return ordinary();
    const lane = this.#take();
    if (!lane) return ordinary().on('end', (error) => error || this.#open());
    lane.call = new LaneCall(lane.stream, options.timeoutMs ?? Infinity, ordinary);
    lane.stream.setIdle(false);
    lane.stream.write(message, () => {});
    return lane.call;
  }

  #take(): Lane | undefined {
    for (;;) {
      const lane = this.#idle.pop();
      if (!lane || lane.stream.isReusable) return lane;
      lane.stream.end();
    }
  }

  #open(): void {
    const isFull = this.#idle.length + this.#opening.size >= idleLanesMax;
    if (isFull || !this.#link.isConnected || performance.now() < this.#rejectedUntilMs) return;
    const stream = new Http2Call(this.#link, lanePath, { metadata: this.#settings.headers?.() ?? {} }, this.#settings);
    const idleTimer = setTimeout(() => this.#removeIdle(lane) && stream.end(), idleMsMax).unref();
    const lane: Lane = { stream, idleTimer, call: undefined };
    this.#opening.add(lane);
    stream.setIdle(true);
    // The server accepts a lane by sending `endOfCall`.
    stream.on('data', (message) => {
      if (isEndOfCall(message)) this.#release(lane);
      else lane.call?.receive(message);
    });
    stream.on('end', (error) => {
      clearTimeout(idleTimer);
      this.#removeIdle(lane);
      if (this.#opening.delete(lane)) this.#rejectedUntilMs = performance.now() + rejectedMs;
      lane.call?.laneEnded(error);
      lane.call = undefined;
    });
  }

  #release(lane: Lane): void {
    const { stream, call } = lane;
    lane.call = undefined;
    this.#opening.delete(lane);
    stream.setIdle(true);
    stream.resume();
    if (stream.isReusable && this.#idle.length < idleLanesMax) {
      this.#idle.push(lane);
      lane.idleTimer.refresh();
    } else stream.end();
    call?.finish(undefined);
  }

  #removeIdle(lane: Lane): boolean {
    const index = this.#idle.indexOf(lane);
    if (index >= 0) this.#idle.splice(index, 1);
    return index >= 0;
  }
}

function encodeCall(path: string, request: Buffer, options: CallOptions): EncodedMessage {
  const headers: Record<string, string> = {};
  requestMetadata(options).addTo(headers);
  const timeoutMs = Number.isFinite(options.timeoutMs) ? Math.max(0, Math.ceil(options.timeoutMs!)) : undefined;
  return encodeLaneRequest({ path, metadata: Object.entries(headers).flat(), timeoutMs }, request);
}

/** A call on a lane. Ending it early cancels the lane. */
class LaneCall extends EventEmitter<CallEvents> implements RunningCall {
  readonly #timeoutMs: number;
  readonly #startMs = performance.now();
  readonly #timer: NodeJS.Timeout | undefined;
  /** Undefined after the call's end, when the lane may have another call. */
  #stream: Http2Call | undefined;
  /** Makes the same call without a lane. Undefined once a response has arrived. */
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

  /** Without an error, the server has closed the lane before it read this call. */
  laneEnded(error: GrpcError | undefined): void {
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
