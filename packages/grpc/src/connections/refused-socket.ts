import type { Socket } from 'node:net';

/** How long a client may take to read the answer and to close the connection. */
const lingerMs = 1000;
/** How much is read meanwhile. Reading costs memory, and few clients send more before they notice the answer. */
const readBytesMax = 256 << 10;

/** An answer over HTTP/1.1 that is the same for all requests. */
function prepare(status: string, text: string): Buffer {
  const headers = `connection: close\r\ncontent-type: text/plain; charset=utf-8\r\ncontent-length: ${text.length}`;
  return Buffer.from(`HTTP/1.1 ${status}\r\n${headers}\r\n\r\n${text}`);
}

export const answers = {
  grpcOnly: prepare('505 HTTP Version Not Supported', 'This port speaks gRPC, which needs HTTP/2.\n'),
  notHttp: prepare('400 Bad Request', 'These bytes are no HTTP request.\n'),
};

/** Answers a client without reading its request, and closes the connection. */
export function refuseSocket(socket: Socket, answer: Uint8Array): void {
  const timer = setTimeout(() => socket.destroy(), lingerMs).unref();
  socket.once('close', () => clearTimeout(timer));
  // If a connection is closed before it was read to its end, the system resets it, and the client may lose the answer.
  let bytes = 0;
  socket.on('data', (chunk) => {
    bytes += chunk.length;
    if (bytes > readBytesMax) socket.pause();
  });
  socket.resume();
  socket.end(answer);
}
