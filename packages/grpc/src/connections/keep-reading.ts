import type { Duplex } from 'node:stream';

/** How often connections are checked, and how often if one of them is waiting to write. */
const intervalMs = { idle: 20, waiting: 2 };

/** The part of Node's internal socket handle that is used here. */
interface Handle {
  /** The bytes that the kernel hasn't accepted yet. */
  readonly writeQueueSize: number;
  readStart(): void;
  readStop(): void;
}

// Node has no public interface to stop or start reading from a socket that an HTTP/2 session uses.
const handleOf = (socket: Duplex) => (socket as { _handle?: Handle | null })._handle;

const connections = new Set<Duplex>();
const stopped = new WeakSet<Duplex>();
let isLooking = false;

/**
 * Makes an HTTP/2 connection read even while it is waiting to write, until `release` is called.
 *
 * Node's HTTP/2 stops reading while the kernel doesn't accept its writes. Two Node processes that both send more than
 * their sockets can buffer would block each other for ever. HTTP/2's flow control limits what may arrive, so it is safe
 * to continue reading.
 *
 * @param socket the socket of the HTTP/2 session; streams that aren't Node's own sockets are ignored
 */
export function keepReading(socket: Duplex): { release(): void } {
  connections.add(socket);
  if (!isLooking) lookAfter(intervalMs.idle);
  return { release: () => void connections.delete(socket) };
}

/**
 * Stops reading from an HTTP/2 connection. What its client sends waits in the buffers of the system. It must be called
 * again whenever something arrives, because Node may start to read again after a write.
 */
export function stopReading(socket: Duplex): void {
  stopped.add(socket);
  handleOf(socket)?.readStop();
}

/** Continues to read after `stopReading`. */
export function startReading(socket: Duplex): void {
  if (stopped.delete(socket)) handleOf(socket)?.readStart();
}

function lookAfter(ms: number): void {
  isLooking = true;
  setTimeout(look, ms).unref();
}

function look(): void {
  isLooking = false;
  let isWaiting = false;
  for (const socket of connections) {
    const handle = handleOf(socket);
    if (!handle || !(handle.writeQueueSize > 0) || stopped.has(socket)) continue;
    isWaiting = true;
    handle.readStart();
  }
  if (connections.size > 0) lookAfter(isWaiting ? intervalMs.waiting : intervalMs.idle);
}
