import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import { connect, createServer as createHttp2Server, type Http2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { Status } from '../wire/status.ts';
import { readBody } from './http-body.ts';
import { RequestMemory } from './request-memory.ts';

/** Each sends the beginning of a body, and returns a function that disconnects. */
const protocols: [string, () => Server | Http2Server, (url: string) => () => void][] = [
  [
    'HTTP/1.1',
    createServer,
    (url) => {
      const call = request(url, { method: 'POST' }).on('error', () => {});
      call.write('half');
      return () => call.destroy();
    },
  ],
  [
    'HTTP/2',
    createHttp2Server,
    (url) => {
      const session = connect(url).on('error', () => {});
      const call = session.request({ ':method': 'POST' }).on('error', () => {});
      call.write('half');
      return () => session.destroy();
    },
  ],
];

it.each(protocols)('ends if a client of %s has left before its body is read', async (_, serverOf, send) => {
  const server = serverOf().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const leave = send(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [received] = await once(server, 'request');
  leave();
  await new Promise((resolve) => received.on('error', () => {}).on('close', resolve));
  await new Promise((resolve) => server.close(resolve));
  const memory = new RequestMemory({ bytesMax: 1 << 20, stallMsMax: 600_000 });
  const read = readBody(received, { memory, bytesMax: 1000 }, async (body) => String(body));
  await expect(read).rejects.toMatchObject({ code: Status.CANCELLED });
});
