import type { X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import http2, {
  type Http2ServerRequest,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { GrpcLimits } from '../limits.ts';
import type { GrpcLogger } from '../logger.ts';
import { EagerSocket } from './eager-socket.ts';
import { keepReading } from './keep-reading.ts';
import { PingGuard } from './ping-guard.ts';
import { requestQueue } from './request-queue.ts';
import { RequestRate } from './request-rate.ts';

/** Settings for checking and ending connections. */
export interface KeepAlive {
  /** How often clients are pinged. Default one minute. */
  readonly pingIntervalMs: number;
  /** How long the answer to a ping may take before the connection is closed. Default 20 s. */
  readonly pingTimeoutMs: number;
  /** A connection without calls for this time is closed gracefully. Default half an hour. */
  readonly connectionIdleMsMax: number;
  /**
   * The age at which a connection is closed gracefully (plus or minus a tenth), so that clients are distributed again.
   * Default never.
   */
  readonly connectionAgeMsMax: number;
}

/** The log message about a client that begins and cancels hundreds of requests. */
export const tooManyRequests = 'A client begins too many requests at once; it is ignored';

/**
 * The frame GOAWAY with ENHANCE_YOUR_CALM. Node's HTTP/2 doesn't send it if the session ends while it receives data.
 * @param lastStreamId requests with higher ids weren't processed, so the client may repeat them
 */
export function calmDown(lastStreamId: number, reason = ''): Buffer {
  const frame = Buffer.alloc(17 + reason.length);
  frame.writeUIntBE(8 + reason.length, 0, 3);
  frame[3] = 7;
  frame.writeUInt32BE(lastStreamId, 9);
  frame.writeUInt32BE(http2.constants.NGHTTP2_ENHANCE_YOUR_CALM, 13);
  frame.write(reason, 17, 'latin1');
  return frame;
}

/** The highest possible id: some of the client's requests may have been processed. */
const anyStream = 2 ** 31 - 1;

/** How long a client may take to read the last bytes. */
const lingerMs = 1000;

export const defaultKeepAlive: KeepAlive = {
  pingIntervalMs: 60_000,
  pingTimeoutMs: 20_000,
  connectionIdleMsMax: 1_800_000,
  connectionAgeMsMax: Number.POSITIVE_INFINITY,
};

export interface ConnectionOptions {
  readonly limits: GrpcLimits;
  readonly keepAlive: KeepAlive;
  readonly logger: GrpcLogger;
  readonly onStream: (
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
    connection: Connection,
  ) => void;
  /** Called when a client was told that it sends too much. The listener ignores and closes its connection. */
  readonly onFlood: (socket: Socket) => void;
}

const connections = new WeakMap<ServerHttp2Session, Connection>();

/** An HTTP/2 connection, with its limits, pings and end. */
export class Connection {
  /** The client's address and port, or `unix` if it uses a Unix socket. */
  readonly peer: string;
  /** The client's certificate, if it was verified. */
  readonly peerCertificate: X509Certificate | undefined;
  /** Called when the last call has ended. */
  onIdle: () => void = () => {};
  readonly #session: ServerHttp2Session;
  readonly #options: ConnectionOptions;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #socket: Socket;
  /** The stream that the HTTP/2 session reads from and writes to. */
  readonly #transport: Duplex;
  readonly #pingGuard: PingGuard;
  readonly #requestRate: RequestRate;
  #streams = 0;
  #reading: { release(): void } | undefined;
  #isTrusted = false;
  #maySendAhead = false;
  #idle: NodeJS.Timeout | undefined;
  #unanswered: NodeJS.Timeout | undefined;

  constructor(socket: Socket, options: ConnectionOptions) {
    const { limits, keepAlive, logger } = options;
    this.#options = options;
    this.#socket = socket;
    this.#pingGuard = new PingGuard(limits.idlePingsMax);
    this.peer = peerOf(socket);
    this.peerCertificate =
      socket instanceof TLSSocket && socket.authorized ? socket.getPeerX509Certificate() : undefined;
    // A Unix socket buffers so little that checking for waiting writes at intervals would be slow.
    this.#transport = socket.remoteAddress === undefined ? new EagerSocket(socket) : socket;
    this.#requestRate = new RequestRate(this.#transport, limits.unknownClientRequestsPerSecondMax);
    const session = http2.performServerHandshake(this.#transport, sessionOptions(limits));
    this.#session = session;
    connections.set(session, this);
    session.setLocalWindowSize(limits.connectionWindowBytes);
    const onStreamError = (error: Error) => logger.debug({ err: error, peer: this.peer }, 'An HTTP/2 stream broke');
    session.on(
      'stream',
      (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, _flags: number, rawHeaders: readonly string[]) => {
        // Without a listener, an error would end the process, even on a stream that is no longer served.
        stream.on('error', onStreamError);
        // An attacker may begin and cancel hundreds of requests at once. So nothing else is done before their turn.
        const start = () => {
          if (stream.closed) return false;
          this.#onStream(stream);
          options.onStream(stream, headers, rawHeaders, this);
          return true;
        };
        if (this.#isTrusted) {
          start();
          return;
        }
        if (this.#requestRate.count() <= limits.unknownClientStreamsMax) requestQueue.take(this, start);
        else this.#calm(tooManyRequests);
      },
    );
    session.on('ping', () => this.#onPing());
    session.on('error', (error) => logger.debug({ err: error, peer: this.peer }, 'An HTTP/2 connection broke'));
    session.on('close', () => this.#release());
    // Our side is closed now. A client that never closes its own side would keep the socket open.
    socket.once('finish', () => setTimeout(() => socket.destroy(), lingerMs).unref());
    this.#awaitSettings();
    this.#startTimers(keepAlive);
  }

  /** Whether the connection has no calls, and no requests that wait for their turn. */
  get isIdle(): boolean {
    return this.#streams === 0 && !requestQueue.isWaiting(this);
  }

  /**
   * Called when a request is accepted that needs credentials. From then on, requests of this connection start without
   * waiting for their turn, also those that wait already, and their number isn't limited.
   */
  trust(): void {
    if (this.#isTrusted) return;
    this.#isTrusted = true;
    this.#requestRate.lift();
    this.#maySendAhead = true;
    const { streamWindowBytes, streamsPerConnectionMax } = this.#options.limits;
    if (!this.#session.destroyed)
      this.#session.settings({ initialWindowSize: streamWindowBytes, maxConcurrentStreams: streamsPerConnectionMax });
    // The accepted request comes first.
    process.nextTick(() => requestQueue.startAll(this));
  }

  /**
   * Lets the client send up to `streamWindowBytes` ahead. Before that, bytes have to be held unread while credentials
   * are checked, so only a few are allowed.
   */
  allowSendingAhead(): void {
    if (this.#maySendAhead || this.#session.destroyed) return;
    this.#maySendAhead = true;
    this.#session.settings({ initialWindowSize: this.#options.limits.streamWindowBytes });
  }

  onClose(listener: () => void): void {
    this.#session.once('close', listener);
  }

  // Every HTTP/2 client begins with its settings. One that doesn't isn't speaking HTTP/2.
  #awaitSettings(): void {
    const timer = setTimeout(() => this.destroy(), this.#options.limits.handshakeTimeoutMs).unref();
    this.#timers.push(timer);
    this.#session.once('remoteSettings', () => clearTimeout(timer));
  }

  #onStream(stream: ServerHttp2Stream): void {
    if (++this.#streams === 1) this.#reading = keepReading(this.#transport);
    stream.on('close', () => {
      if (--this.#streams === 0) {
        this.#reading?.release();
        this.onIdle();
      }
      this.#idle?.refresh();
    });
  }

  #startTimers(keepAlive: KeepAlive): void {
    if (Number.isFinite(keepAlive.connectionIdleMsMax)) {
      this.#idle = setInterval(() => this.isIdle && this.close(), keepAlive.connectionIdleMsMax).unref();
      this.#timers.push(this.#idle);
    }
    if (Number.isFinite(keepAlive.pingIntervalMs)) {
      this.#timers.push(setInterval(() => this.#ping(keepAlive.pingTimeoutMs), keepAlive.pingIntervalMs).unref());
    }
    if (Number.isFinite(keepAlive.connectionAgeMsMax)) {
      const ageMs = keepAlive.connectionAgeMsMax * (0.9 + Math.random() * 0.2);
      this.#timers.push(setTimeout(() => this.close(), ageMs).unref());
    }
  }

  #release(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    clearTimeout(this.#unanswered);
    requestQueue.cancelAll(this);
  }

  #ping(timeoutMs: number): void {
    if (this.#unanswered || this.#session.destroyed) return;
    this.#unanswered = setTimeout(() => {
      this.#options.logger.info({ peer: this.peer }, 'A client no longer answers; its connection is closed');
      this.destroy();
    }, timeoutMs).unref();
    this.#session.ping(() => {
      clearTimeout(this.#unanswered);
      this.#unanswered = undefined;
    });
  }

  #onPing(): void {
    const bytes = this.#socket.bytesRead + this.#socket.bytesWritten;
    if (!this.#pingGuard.ping(performance.now(), bytes)) return;
    this.#calm('A client pings too often; it is ignored', 'too_many_pings');
  }

  /** Tells a client that it sends too much, and serves it no longer. */
  #calm(message: string, reason?: string): void {
    if (this.#session.destroyed) return;
    this.#options.logger.debug({ peer: this.peer }, message);
    const socket = this.#socket;
    // HTTP/2 ends its socket. But `onFlood` keeps it open for some time.
    if (this.#transport === socket) socket.end = () => socket;
    this.#session.destroy(undefined, http2.constants.NGHTTP2_ENHANCE_YOUR_CALM);
    this.#release();
    if (socket.writable) socket.write(calmDown(anyStream, reason));
    this.#options.onFlood(socket);
  }

  /**
   * Closes the connection when its calls have ended. Calls that a client starts before it notices are refused in a way
   * that lets it repeat them on another connection.
   */
  close(): void {
    if (!this.#session.destroyed) this.#session.close();
  }

  /** Closes the connection at once. */
  destroy(): void {
    if (!this.#session.destroyed) this.#session.destroy();
  }
}

/**
 * Called when the credentials of an HTTP request were accepted. Further requests of its client start without waiting
 * for their turn. gRPC calls do the same by themselves.
 */
export function trustClient(request: IncomingMessage): void {
  const session = (request as unknown as Partial<Http2ServerRequest>).stream?.session;
  if (session) connections.get(session as ServerHttp2Session)?.trust();
}

function peerOf({ remoteAddress, remoteFamily, remotePort }: Socket): string {
  if (remoteAddress === undefined) return 'unix';
  return remoteFamily === 'IPv6' ? `[${remoteAddress}]:${remotePort}` : `${remoteAddress}:${remotePort}`;
}

function sessionOptions(limits: GrpcLimits): http2.ServerOptions {
  return {
    maxHeaderListPairs: limits.headersMax,
    maxSessionMemory: limits.sessionMemoryMbMax,
    maxSettings: 32,
    streamResetBurst: limits.streamResetsBurst,
    streamResetRate: 33,
    settings: {
      enablePush: false,
      // These two apply until `trust` or `allowSendingAhead`. The largest frame fits.
      initialWindowSize: Math.min(limits.streamWindowBytes, limits.frameBytesMax),
      maxConcurrentStreams: Math.min(limits.streamsPerConnectionMax, limits.unknownClientStreamsMax),
      maxFrameSize: limits.frameBytesMax,
      maxHeaderListSize: limits.headerBytesMax,
    },
  };
}
