import { unlink } from 'node:fs/promises';
import net, { type AddressInfo, type Socket } from 'node:net';
import tls from 'node:tls';
import { Connection, type ConnectionOptions, calmDown, tooManyRequests } from './connection.ts';
import { Http1Server } from './http1-server.ts';
import type { HttpHandler } from './http2-other.ts';
import { stopReading } from './keep-reading.ts';
import { cancellationsIn, detectProtocol, type Protocol } from './protocol-detection.ts';
import { answers, refuseSocket } from './refused-socket.ts';
import { queueRead } from './request-queue.ts';
import { type BytePacer, connectionBytes } from './young-garbage.ts';

/** Certificates and other options of node:tls. The server itself sets the protocols. */
export interface TlsOptions extends Omit<tls.TlsOptions, 'ALPNProtocols' | 'ALPNCallback'> {
  /**
   * Supports certificates that are renewed. The server adds a listener. When it is called, new connections use the new
   * values of these options. Returns a function that removes the listener.
   */
  onChange?(listener: () => void): () => void;
}

export interface ListenerOptions extends ConnectionOptions {
  readonly pacer: BytePacer | undefined;
  readonly http1: HttpHandler | undefined;
  readonly webSockets?: boolean | undefined;
  readonly tls: TlsOptions | undefined;
}

const warnEveryMs = 10_000;
/**
 * The number of connections that may wait to be accepted. Beyond it, the system drops them, and their clients try again
 * after a second.
 */
const backlog = 4096;
/**
 * The system checks a connection after each idle minute. Otherwise, NATs and load balancers would forget idle connections,
 * and their clients would notice it only by a timeout. Without `noDelay`, the end of a response that is written in pieces
 * waits 40 ms for the client's acknowledgement.
 */
const tcpOptions = { keepAlive: true, keepAliveInitialDelay: 60_000, noDelay: true };
/** A connection over HTTP/2 whose first bytes are more than this waits for its turn, see `queueRead`. */
const firstBytesMax = 4096;
/** The frame with which a server begins, here without any settings. */
const emptySettings = Buffer.from('000000040000000000', 'hex');
/** How long the connection of a client that sends too much stays open, see `#ignore`. */
const ignoredMs = 5000;

/**
 * A listening port. It accepts connections, distinguishes HTTP/2 from HTTP/1.1, and keeps track of open connections
 * until they are closed.
 */
export class Listener {
  readonly #options: ListenerOptions;
  readonly #server: net.Server;
  readonly #http1: Http1Server | undefined;
  readonly #sockets = new Set<Socket>();
  /** Connections whose protocol isn't known yet, and those that are ignored. They are the first to be closed. */
  readonly #unserved = new Set<Socket>();
  /** Those over HTTP/2. The idle ones are in the order in which they became idle. */
  readonly #connections = new Set<Connection>();
  #closing = false;
  #unwatchTls = () => {};
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: Omit<ListenerOptions, 'onFlood'>) {
    this.#options = { ...options, onFlood: (socket) => this.#ignore(socket) };
    this.#http1 = options.http1 && new Http1Server(options.http1, options.limits, options.webSockets);
    this.#server = options.tls
      ? this.#tlsServer(options.tls)
      : net.createServer(tcpOptions, (socket) => this.#detect(socket));
    this.#server.on('connection', (socket: Socket) => this.#keep(socket));
  }

  #tlsServer(options: TlsOptions): tls.Server {
    const { limits, logger } = this.#options;
    const server = tls.createServer({
      ...tcpOptions,
      handshakeTimeout: limits.handshakeTimeoutMs,
      ...options,
      ALPNProtocols: ['h2', 'http/1.1'],
    });
    this.#unwatchTls = options.onChange?.(() => server.setSecureContext(options)) ?? this.#unwatchTls;
    server.on('secureConnection', (socket) => {
      socket.on('error', (error) => logger.debug({ err: error }, 'A connection broke'));
      if (socket.alpnProtocol === 'h2') this.#serve(socket, 'http2');
      else if (socket.alpnProtocol === 'http/1.1') this.#serve(socket, 'http1');
      else this.#detect(socket);
    });
    server.on('tlsClientError', (error, socket) => {
      logger.debug({ err: error }, 'A TLS handshake failed');
      socket.destroy();
    });
    return server;
  }

  #keep(socket: Socket): void {
    if (this.#sockets.size >= this.#options.limits.connectionsMax) this.#closeOne(socket);
    this.#sockets.add(socket);
    this.#options.pacer?.count(connectionBytes);
    socket.on('close', () => this.#sockets.delete(socket));
    socket.on('error', (error) => this.#options.logger.debug({ err: error }, 'A connection broke'));
  }

  /**
   * Closes an idle connection to make room for a new one. Otherwise a flood of idle connections would keep all other
   * clients out.
   */
  #closeOne(newest: Socket): void {
    const { limits, logger } = this.#options;
    const nowMs = performance.now();
    if (nowMs - this.#warnedAtMs > warnEveryMs) {
      this.#warnedAtMs = nowMs;
      const { connectionsMax } = limits;
      logger.warn({ connectionsMax }, 'Too many connections: idle ones are closed, or new ones if there are none');
    }
    for (const unserved of this.#unserved) {
      if (unserved === newest) continue;
      this.#unserved.delete(unserved);
      unserved.destroy();
      return;
    }
    for (const connection of this.#connections) {
      if (!connection.isIdle) continue;
      this.#connections.delete(connection);
      connection.close();
      return;
    }
    if (!this.#http1?.closeOneIdle()) newest.destroy();
  }

  #detect(socket: Socket): void {
    this.#unserved.add(socket);
    socket.once('close', () => this.#unserved.delete(socket));
    const { limits, logger } = this.#options;
    const { handshakeTimeoutMs, unknownClientStreamsMax } = limits;
    detectProtocol(socket, handshakeTimeoutMs, (protocol, bytes) => {
      this.#unserved.delete(socket);
      // Parsing hundreds of cancelled requests would take many milliseconds. Others don't matter: Envoy may begin hundreds
      // before it knows the limit. HTTP/2 refuses those above it at little cost, and Envoy can repeat them.
      if (protocol === 'http2' && cancellationsIn(bytes) > unknownClientStreamsMax) {
        logger.debug({ peer: socket.remoteAddress }, tooManyRequests);
        // Frees its bytes.
        socket.read(socket.readableLength);
        socket.write(Buffer.concat([emptySettings, calmDown(0)]));
        this.#ignore(socket);
      } else this.#serve(socket, protocol);
    });
  }

  /**
   * Stops reading from a client that sends too much and was told so. Its connection is closed after some seconds. If it
   * was closed now, an attacker would connect again at once, and begin anew.
   */
  #ignore(socket: Socket): void {
    if (this.#closing) {
      socket.destroy();
      return;
    }
    stopReading(socket);
    // Node reads again when HTTP/2 has written its last bytes.
    setImmediate(() => stopReading(socket));
    this.#unserved.add(socket);
    const timer = setTimeout(() => socket.destroy(), ignoredMs).unref();
    socket.once('close', () => {
      clearTimeout(timer);
      this.#unserved.delete(socket);
    });
  }

  #serve(socket: Socket, protocol: Protocol): void {
    if (this.#closing) {
      socket.destroy();
      return;
    }
    if (protocol === 'unknown') {
      refuseSocket(socket, answers.notHttp);
      return;
    }
    if (protocol === 'http1') {
      if (this.#http1) this.#http1.serve(socket);
      else refuseSocket(socket, answers.grpcOnly);
      return;
    }
    if (socket.readableLength > firstBytesMax) queueRead(() => this.#serveHttp2(socket));
    else this.#serveHttp2(socket);
  }

  #serveHttp2(socket: Socket): void {
    if (socket.destroyed) return;
    const connection = new Connection(socket, this.#options);
    this.#connections.add(connection);
    connection.onIdle = () => {
      if (this.#connections.delete(connection)) this.#connections.add(connection);
    };
    connection.onClose(() => this.#connections.delete(connection));
    if (this.#closing) connection.close();
  }

  /** Starts to listen. Returns the address; for a Unix socket, this is its path. */
  async listen(
    address: { readonly host: string; readonly port: number } | { readonly path: string },
  ): Promise<AddressInfo | string> {
    try {
      await this.#listenOnce(address);
    } catch (error) {
      if (!('path' in address) || (error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      if (!(await isAbandoned(address.path))) throw error;
      await unlink(address.path);
      await this.#listenOnce(address);
    }
    this.#server.on('error', (error) => this.#options.logger.error({ err: error }, 'A port failed'));
    return this.#server.address() as AddressInfo | string;
  }

  #listenOnce(address: object): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ ...address, backlog }, () => {
        this.#server.off('error', reject);
        resolve();
      });
    });
  }

  updateTls(options: TlsOptions): void {
    if (!(this.#server instanceof tls.Server)) throw new Error('The server was created without TLS');
    this.#server.setSecureContext(options);
  }

  /** Stops accepting connections and closes the open ones when their calls have ended. Resolves when all are closed. */
  async close(): Promise<void> {
    this.#closing = true;
    this.#unwatchTls();
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#http1?.close();
    for (const socket of this.#unserved) socket.destroy();
    for (const connection of this.#connections) connection.close();
    await closed;
  }

  /** Closes all connections at once. */
  destroy(): void {
    for (const connection of this.#connections) connection.destroy();
    this.#http1?.destroy();
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Whether a Unix socket was left behind by a process that has ended. */
function isAbandoned(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(path);
    socket.once('connect', () => {
      socket.destroy();
      resolve(false);
    });
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
  });
}
