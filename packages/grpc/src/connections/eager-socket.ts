import { Duplex } from 'node:stream';

/** More than the flow-control windows of the peer allow. */
const WAITING_BYTES_MAX = 16 << 20;

/**
 * Wraps a socket, accepts writes immediately and buffers what the kernel doesn't take yet. Node's HTTP/2 doesn't read
 * while a write is waiting for the kernel. So two Node processes that both write more than their sockets can buffer
 * would block each other for ever. `keepReading` prevents this for TCP, but it checks connections at intervals. That would
 * be slow for a Unix socket, which buffers only about 200 KB.
 */
export class EagerSocket extends Duplex {
  readonly #socket: Duplex;
  #waiting: ((error?: Error) => void) | undefined;

  constructor(socket: Duplex) {
    super();
    this.#socket = socket;
    socket.on('data', (chunk) => {
      if (!this.push(chunk)) socket.pause();
    });
    socket.on('end', () => this.push(null));
    socket.on('drain', () => this.#proceed());
    socket.on('error', (error) => this.destroy(error));
    socket.on('close', () => this.destroy());
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _writev(chunks: { chunk: Buffer }[], callback: (error?: Error) => void): void {
    this.#socket.cork();
    for (const { chunk } of chunks) this.#socket.write(chunk);
    this.#socket.uncork();
    this.#whenTaken(callback);
  }

  override _write(chunk: Buffer, _encoding: string, callback: (error?: Error) => void): void {
    this.#socket.write(chunk);
    this.#whenTaken(callback);
  }

  override _final(callback: () => void): void {
    this.#socket.end(callback);
  }

  override _destroy(error: Error | null, callback: (error: Error | null) => void): void {
    this.#socket.destroy();
    this.#proceed(error ?? new Error('The connection was closed'));
    callback(error);
  }

  #whenTaken(callback: (error?: Error) => void): void {
    if (this.#socket.writableLength <= WAITING_BYTES_MAX) callback();
    else this.#waiting = callback;
  }

  #proceed(error?: Error): void {
    const proceed = this.#waiting;
    this.#waiting = undefined;
    proceed?.(error);
  }
}
