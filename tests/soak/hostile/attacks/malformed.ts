import { randomBytes, randomInt } from 'node:crypto';
import { type Attack, closed, keepUp, open, pour, times } from '../attack.ts';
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

const request = frame(frameTypes.headers, 1, requestHeaders(grpcPaths[0], grpcHeaders), endHeaders);

/** The bytes after a valid beginning. */
const messages: readonly (() => Iterable<Uint8Array>)[] = [
  () => [randomBytes(5000)],
  () => times(50, () => frame(randomInt(12), randomInt(9), randomBytes(randomInt(100)), randomInt(256))),
  () => times(5000, () => frame(frameTypes.settings, 0, Buffer.from('000400010000', 'hex'))),
  () => times(5000, () => frame(frameTypes.ping, 0, Buffer.alloc(8))),
  () => [request, ...times(5000, () => frame(frameTypes.data, 1))],
  () => times(5000, () => frame(frameTypes.priority, 3, Buffer.alloc(5, 1))),
  () => times(2, () => frame(frameTypes.windowUpdate, 0, Buffer.from('7fffffff', 'hex'))),
  () => [frame(frameTypes.headers, 1, randomBytes(200), endHeaders | endStream)],
  () => [request, frame(frameTypes.data, 1, Buffer.concat([Buffer.of(0, 0, 0, 0, 90), randomBytes(90)]), endStream)],
];

const requests = [
  'GET / HTTP/9.9\r\n\r\n',
  'POST /v1/traces HTTP/1.1\r\nhost: localhost\r\ncontent-length: 5\r\ntransfer-encoding: chunked\r\n\r\nzzz\r\n',
  'POST /v1/traces HTTP/1.1\r\nhost: localhost\r\ntransfer-encoding: chunked\r\n\r\nffffffffffffffff\r\n',
  'GET /%00%ff\x00 HTTP/1.1\r\nhost: localhost\r\n\r\n',
  `GET /api/traces/${'f'.repeat(9000)} HTTP/1.1\r\nhost: localhost\r\n\r\n`,
];

/** Sends bytes of no protocol, frames that violate HTTP/2, and floods of valid but useless frames. */
export const malformed: Attack = (port, signal) =>
  keepUp(signal, { tasks: 6, pauseMs: 200 }, async (number) => {
    const socket = open(port, signal);
    if (number % 3 === 0) socket.write(randomBytes(2000));
    else if (number % 3 === 1) socket.write(requests[randomInt(requests.length)]!);
    else {
      socket.write(greeting);
      await pour(socket, messages[randomInt(messages.length)]!());
    }
    await closed(socket, signal, 1000);
  });
