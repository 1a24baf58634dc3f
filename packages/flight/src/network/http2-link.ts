import http2, {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type Http2Session,
  type OutgoingHttpHeaders,
} from 'node:http2';
import net, { type LookupFunction, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';
import { BytePacer, EagerSocket, keepReading } from '@signaldb/grpc';
import { startTimer } from '../timer.ts';
import { type ClientTls, tlsOptions } from './client-tls.ts';
import { ProxyTunnel, proxyFor } from './proxy.ts';

export interface LinkOptions {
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
  /**
   * Called regularly while batches are received, to free their memory early. Use `youngGarbageCollector()` of
   * `@signaldb/grpc`, which halves the CPU time of a client that receives much data.
   */
  readonly collectGarbage?: () => void;
}

type GivenOptions = { readonly [Name in keyof LinkOptions]?: LinkOptions[Name] | undefined };

interface LinkSettings extends GivenOptions {
  /** `host:port` or `unix:/path`. */
  readonly target: string;
  /** Set if the connection uses TLS. */
  readonly tls: ClientTls | undefined;
}

/** How much a server may send before the client allows more, for one call and for all calls together. */
const windowBytes = { call: 8 << 20, session: 16 << 20 };
/** Each frame costs a turn of JavaScript, whatever its size. Servers that support large frames then send fewer. */
const frameBytesMax = 1 << 20;

/**
 * A connection is renewed after this many calls that the client ended early. Servers protect themselves from clients that start and end
 * calls in quick succession: Node's close a connection after 1000 of them.
 */
const endedEarlyMax = 500;

/**
 * Buffers that survive two young collections become old. Collecting less often frees less memory, and collecting more
 * often costs more than it frees.
 */
const collectEveryBytes = 8 << 20;

/**
 * How many calls a connection gets before the server has said how many it allows. Those above the server's limit would wait
 * until others end, which may take hours. RFC 9113 recommends that servers allow at least this many.
 */
const countMaxAtFirst = 100;

/** If none of this many connections has room for another call, the call waits. */
const connectionsMax = 32;

/**
 * The HTTP/2 connection to a server. It is opened by the first call, and again by the next call after it was lost.
 * Servers and proxies limit the concurrent calls of a connection. If there are more calls, which may last for hours,
 * further connections are opened.
 */
export class Http2Link {
  readonly #settings: LinkSettings;
  readonly #pacer: BytePacer | undefined;
  /** The connections for new calls. */
  readonly #sessions = new Set<ClientHttp2Session>();
  #isClosed = false;

  constructor(settings: LinkSettings) {
    this.#settings = settings;
    const { collectGarbage } = settings;
    this.#pacer = collectGarbage && new BytePacer(collectEveryBytes, collectGarbage);
  }

  /** Called with the number of bytes that calls have received. */
  received(bytes: number): void {
    this.#pacer?.count(bytes);
  }

  /** Starts a request. If there is no connection, the stream emits the reason as its error. */
  request(headers: OutgoingHttpHeaders): ClientHttp2Stream {
    if (this.#isClosed) throw new Error('The client is closed');
    const session = this.#sessionWithRoom();
    const stream = session.request(headers);
    const open = streams.get(session)!;
    open.count++;
    setBusy(session, stream, true);
    stream.once('close', () => {
      if (stream.rstCode === http2.constants.NGHTTP2_CANCEL && ++open.endedEarly === endedEarlyMax)
        this.forget(session);
      open.count--;
      setBusy(session, stream, false);
    });
    return stream;
  }

  /** Marks a stream that waits for its next call, so that it doesn't keep the process running. */
  setIdle(stream: ClientHttp2Stream, isIdle: boolean): void {
    if (stream.session) setBusy(stream.session as ClientHttp2Session, stream, !isIdle);
  }

  /** Whether new calls may use this connection. */
  uses(session: Http2Session | undefined): boolean {
    return !!session && !session.closed && !session.destroyed && this.#sessions.has(session as ClientHttp2Session);
  }

  get isConnected(): boolean {
    return [...this.#sessions].some((session) => this.uses(session));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  #sessionWithRoom(): ClientHttp2Session {
    let full: ClientHttp2Session | undefined;
    for (const session of this.#sessions) {
      const { count, countMax } = streams.get(session)!;
      if (session.closed || session.destroyed) this.#sessions.delete(session);
      else if (count < countMax) return session;
      else full = session;
    }
    return full && this.#sessions.size >= connectionsMax ? full : this.#dial();
  }

  #dial(): ClientHttp2Session {
    const { target, tls: security, keepAliveMs, connectTimeoutMs = 10_000 } = this.#settings;
    const host = security?.serverName ?? (target.startsWith('unix:') ? 'localhost' : target);
    const socket = connectTo(this.#settings);
    const session = http2.connect(`${security ? 'https' : 'http'}://${host}`, {
      createConnection: () => socket as Socket,
      // The windows and the buffers of each call already limit the memory. Node's own limit would break connections.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
      settings: { initialWindowSize: windowBytes.call, maxFrameSize: frameBytesMax, enablePush: false },
    });
    const forget = () => this.forget(session);
    session.on('connect', () => {
      // The connection may have been closed before it was established.
      if (!session.destroyed) session.setLocalWindowSize(windowBytes.session);
    });
    session.on('remoteSettings', ({ maxConcurrentStreams = Number.POSITIVE_INFINITY }) => {
      streams.get(session)!.countMax = maxConcurrentStreams;
    });
    session.on('goaway', forget);
    session.on('close', forget);
    // Each call gets the error through its own stream.
    session.on('error', forget);
    session.unref();
    streams.set(session, { count: 0, busy: new Set(), countMax: countMaxAtFirst, endedEarly: 0, socket });
    this.#sessions.add(session);
    awaitSettings(session, connectTimeoutMs);
    if (keepAliveMs !== undefined) keepAlive(session, keepAliveMs);
    return session;
  }

  /** Uses another connection for later calls. Running calls continue on this one. */
  forget(session: Http2Session | undefined): void {
    if (!session || !this.#sessions.delete(session as ClientHttp2Session)) return;
    if (!session.closed && !session.destroyed) session.close();
  }

  /** Closes the connections. Running calls fail. May be called twice. */
  close(): void {
    this.#isClosed = true;
    for (const session of this.#sessions) session.destroy();
    this.#sessions.clear();
  }
}

/** The running calls of a connection. */
interface OpenStreams {
  count: number;
  /** Those that aren't idle. */
  readonly busy: Set<ClientHttp2Stream>;
  /** How many the server allows, which it says in its settings. */
  countMax: number;
  /** Calls so far that the client ended before the server did. */
  endedEarly: number;
  readonly socket: Duplex;
  reading?: { release(): void };
}

const streams = new WeakMap<ClientHttp2Session, OpenStreams>();

/** A connection keeps the process running as long as it has busy streams. */
function setBusy(session: ClientHttp2Session, stream: ClientHttp2Stream, isBusy: boolean): void {
  const open = streams.get(session)!;
  if (isBusy) {
    if (open.busy.add(stream).size > 1) return;
    session.ref();
    open.reading = keepReading(open.socket);
  } else if (open.busy.delete(stream) && open.busy.size === 0) {
    session.unref();
    open.reading?.release();
  }
}

/** Pings the server while calls are running. If an answer takes longer than the interval, the connection is closed. */
function keepAlive(session: ClientHttp2Session, everyMs: number): void {
  let isWaiting = false;
  const timer = setInterval(() => {
    if (streams.get(session)!.busy.size === 0 || session.connecting || session.destroyed) return;
    if (isWaiting) session.destroy(new Error(`The server has not answered for ${everyMs} ms`));
    else {
      isWaiting = true;
      session.ping(() => {
        isWaiting = false;
      });
    }
  }, everyMs).unref();
  session.once('close', () => clearInterval(timer));
}

/**
 * Every HTTP/2 server begins with its settings. If they don't arrive, there is no server, or it doesn't speak HTTP/2.
 */
function awaitSettings(session: ClientHttp2Session, timeoutMs: number): void {
  const timer = startTimer(timeoutMs, () =>
    session.destroy(new Error(`The server did not answer within ${timeoutMs} ms`)),
  )?.unref();
  session.once('remoteSettings', () => clearTimeout(timer));
  session.once('close', () => clearTimeout(timer));
}

function connectTo({ target, tls: security, lookup, onSocket }: LinkSettings): Duplex {
  if (target.startsWith('unix:')) return net.connect({ path: target.slice('unix:'.length) });
  const colon = target.lastIndexOf(':');
  const address = { host: target.slice(0, colon).replace(/^\[(.*)\]$/, '$1'), port: Number(target.slice(colon + 1)) };
  const proxy = proxyFor(address.host, process.env);
  const tunnel = proxy && new EagerSocket(new ProxyTunnel(proxy, address));
  const options = security && tlsOptions(address.host, security);
  if (tunnel) return options ? tls.connect({ ...options, socket: tunnel }).setNoDelay(true) : tunnel;
  const direct = { ...address, ...(lookup && { lookup }) };
  const socket = options ? tls.connect({ ...options, ...direct }) : net.connect(direct);
  onSocket?.(socket, address.host);
  return socket.setNoDelay(true);
}
