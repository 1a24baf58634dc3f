import { once } from 'node:events';
import http2, { type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { stopClient } from './stop-client.ts';

it('stopClient resets a stream, but not within the read that is running', async () => {
  const server = http2.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const session = http2.connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const request = session.request({ ':method': 'POST' }).resume();
  request.on('error', () => {});
  const [stream] = (await once(server, 'stream')) as [ServerHttp2Stream];
  request.write('more');
  await once(stream, 'data');
  stream.respond({}, { endStream: true });
  stopClient(stream);
  await new Promise(process.nextTick);
  expect(stream.closed).toBe(false);
  await once(stream, 'close');
  expect(stream.rstCode).toBe(http2.constants.NGHTTP2_NO_ERROR);
  session.destroy();
  server.close();
});
