import http from 'node:http';
import type { Socket } from 'node:net';
import type { GrpcLimits } from '../limits.ts';
import { asksForWebSocket } from './browser-guard.ts';
import type { HttpHandler } from './http2-other.ts';
import { requestQueue } from './request-queue.ts';

/** How many requests of a connection may wait. Few clients send any before they have the answer to the one before. */
const waitingMax = 1000;

/**
 * How long a connection stays open without a request. If a load balancer sends a request while the server closes the
 * connection, its client gets an error. So this is longer than the 600 s for which Google's load balancers keep them.
 */
const keepAliveMs = 620_000;

/** How long a client may continue to send a URL that is too long. */
const lingerMs = 2000;

/** Responds to a request that can't be parsed or doesn't arrive in time. Node's own responses have no reason. */
function rejectUnparsed({ code }: NodeJS.ErrnoException, socket: Socket, headerBytesMax: number): void {
  const isTooLong = code === 'HPE_HEADER_OVERFLOW';
  // Each further piece of the request is reported again.
  if (isTooLong && socket.writableEnded) return;
  const { _httpMessage: current } = socket as { _httpMessage?: http.ServerResponse };
  if (!socket.writable || current?.headersSent) return void socket.destroy();
  let [status, reason] = [400, 'The request is not valid HTTP/1.1; percent-encode the parameters in its URL'];
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') [status, reason] = [408, 'The request did not arrive in time'];
  if (isTooLong)
    [status, reason] = [
      431,
      `The URL and the headers are larger than the limit of ${headerBytesMax} bytes; shorten them`,
    ];
  const headers = `Connection: close\r\nContent-Type: text/plain\r\nContent-Length: ${reason.length + 1}`;
  socket.end(`HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\n${headers}\r\n\r\n${reason}\n`);
  // Closing at once would reset the connection, and a client that is still sending would lose the response.
  if (isTooLong) setTimeout(() => socket.destroy(), lingerMs).unref();
  else socket.destroy();
}

/** An HTTP/1.1 server that doesn't listen. It serves connections that were accepted elsewhere. */
export class Http1Server {
  readonly #server: http.Server;
  /** How many requests each connection has. Those that have none are in the order in which they became idle. */
  readonly #requests = new Map<Socket, number>();

  constructor(handler: HttpHandler, limits: GrpcLimits, webSockets = false) {
    const maxHeaderSize = limits.http1HeaderBytesMax ?? limits.headerBytesMax;
    this.#server = http.createServer(
      {
        maxHeaderSize,
        headersTimeout: limits.handshakeTimeoutMs,
        requestTimeout: 300_000,
        keepAliveTimeout: keepAliveMs,
        connectionsCheckingInterval: Math.min(limits.handshakeTimeoutMs, 30_000),
        // Other upgrades are ignored. Java's client asks for HTTP/2 with every request.
        ...(webSockets && { shouldUpgradeCallback: ({ headers }: http.IncomingMessage) => asksForWebSocket(headers) }),
      },
      (request, response) => {
        const { socket } = request;
        // The parser continues to the end of the piece that it has received.
        if (socket.destroyed) return;
        this.#requests.set(socket, this.#requests.get(socket)! + 1);
        response.once('close', () => this.#onAnswered(socket));
        const start = () => {
          if (!socket.destroyed) handler(request, response);
        };
        // Clients may send requests without waiting for answers.
        if (requestQueue.take(socket, start) > waitingMax) socket.destroy();
      },
    );
    if (webSockets) this.#server.on('upgrade', (request, _, head) => this.#upgrade(handler, request, head));
    this.#server.on('clientError', (error, socket) => rejectUnparsed(error, socket as Socket, maxHeaderSize));
    this.#server.maxHeadersCount = limits.headersMax;
    // Node starts to check for slow connections when a server emits this event.
    this.#server.emit('listening');
  }

  /** Serves a connection, including bytes that were put back into it. */
  serve(socket: Socket): void {
    this.#requests.set(socket, 0);
    socket.once('close', () => {
      this.#requests.delete(socket);
      requestQueue.cancelAll(socket);
    });
    this.#server.emit('connection', socket);
    socket.resume();
  }

  /** Node has let go of the socket. The handler gets a response all the same, so that it can refuse as usual. */
  #upgrade(handler: HttpHandler, request: http.IncomingMessage, head: Buffer): void {
    const { socket } = request;
    socket.on('error', () => socket.destroy());
    // An answer to an earlier request is still being written.
    if (this.#requests.get(socket) !== 0) return void socket.destroy();
    this.#requests.set(socket, 1);
    if (head.length > 0) socket.unshift(head);
    const response = new http.ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.once('finish', () => socket.destroySoon());
    handler(request, response);
  }

  #onAnswered(socket: Socket): void {
    const requests = this.#requests.get(socket);
    if (requests === undefined) return;
    this.#requests.delete(socket);
    this.#requests.set(socket, requests - 1);
  }

  /** Closes the connection that has had no request for the longest time. Returns false if there is none. */
  closeOneIdle(): boolean {
    for (const [socket, requests] of this.#requests) {
      if (requests > 0 || socket.destroyed) continue;
      socket.destroy();
      return true;
    }
    return false;
  }

  /** Closes connections without a current request. */
  closeIdle(): void {
    this.#server.closeIdleConnections();
  }

  /** Closes each connection as soon as it has no current request. */
  close(): void {
    this.#server.close();
    this.closeIdle();
  }

  /** Closes all connections at once. */
  destroy(): void {
    for (const socket of this.#requests.keys()) socket.destroy();
  }
}
