import type { Socket } from 'node:net';

export type Protocol = 'http1' | 'http2' | 'unknown';

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');

/** The protocol that a connection's first bytes belong to, or undefined if more bytes are needed. */
export function protocolOf(bytes: Buffer): Protocol | undefined {
  const length = Math.min(bytes.length, preface.length);
  if (preface.compare(bytes, 0, length, 0, length) !== 0) return beginsRequest(bytes[0]!) ? 'http1' : 'unknown';
  return length === preface.length ? 'http2' : undefined;
}

/** A request over HTTP/1.1 begins with a method in capital letters. There may be an empty line before it. */
function beginsRequest(byte: number): boolean {
  return (byte >= 0x41 && byte <= 0x5a) || byte === 0x0d || byte === 0x0a;
}

const frameHeadBytes = 9;
const resetFrame = 3;

/** How many requests are cancelled in the first bytes of a connection over HTTP/2. */
export function cancellationsIn(bytes: Buffer): number {
  let cancellations = 0;
  for (let at = preface.length; at + frameHeadBytes <= bytes.length; at += frameHeadBytes + bytes.readUIntBE(at, 3))
    if (bytes[at + 3] === resetFrame) cancellations++;
  return cancellations;
}

/**
 * Waits for the first bytes of a connection, determines the protocol and puts the bytes back. The connection is
 * returned paused. It is closed if its protocol isn't clear within the time limit.
 */
export function detectProtocol(
  socket: Socket,
  timeoutMs: number,
  onDetected: (protocol: Protocol, bytes: Buffer) => void,
): void {
  const chunks: Buffer[] = [];
  const timer = setTimeout(() => socket.destroy(), timeoutMs);
  const stop = (): void => {
    clearTimeout(timer);
    socket.off('data', onData);
    socket.off('error', stop);
    socket.off('close', stop);
  };
  const onData = (chunk: Buffer): void => {
    chunks.push(chunk);
    const bytes = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    const protocol = protocolOf(bytes);
    if (!protocol) return;
    stop();
    socket.pause();
    socket.unshift(bytes);
    onDetected(protocol, bytes);
  };
  socket.on('data', onData);
  socket.on('error', stop);
  socket.on('close', stop);
}
