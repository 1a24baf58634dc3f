import { once } from 'node:events';
import http2 from 'node:http2';
import net from 'node:net';
import zlib from 'node:zlib';
import type { ServiceError } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { HttpHandler } from './index.ts';
import { bytesService, frame, rawCall, startServer, type TestServer, unary, until } from './testing/test-server.ts';
import { Metadata } from './wire/metadata.ts';

let test: TestServer;
afterEach(() => test?.stop());

const paths = [bytesService.unary.path, bytesService.upload.path];

describe('receiveMessageBytesMax', () => {
  it('rejects a message by its length, before it comes', async () => {
    test = await startServer({}, { limits: { receiveMessageBytesMax: 1000 } });
    for (const path of paths) {
      expect(await rawCall(test.port, [frame(Buffer.alloc(1000))], { ':path': path })).toMatchObject({ status: 0 });
      const refused = await rawCall(
        test.port,
        [frame(Buffer.alloc(1001)).subarray(0, 5)],
        { ':path': path },
        { end: false },
      );
      expect(refused).toMatchObject({
        status: 8,
        message: expect.stringContaining('receiveMessageBytesMax (1000 bytes)'),
      });
    }
  });

  it.each(['gzip', 'deflate'])('holds for %s after decompression', async (encoding) => {
    test = await startServer({}, { limits: { receiveMessageBytesMax: 1 << 20 } });
    const pack = encoding === 'gzip' ? zlib.gzipSync : zlib.deflateSync;
    const bombs = [(1 << 20) + 1, 50 << 20].map((bytes) => pack(Buffer.alloc(bytes), { level: 1 }));
    for (const path of paths) {
      const headers = { ':path': path, 'grpc-encoding': encoding };
      expect(await rawCall(test.port, [frame(pack(Buffer.alloc(1 << 20)), 1)], headers)).toMatchObject({ status: 0 });
      for (const bomb of bombs) {
        const refused = await rawCall(test.port, [frame(bomb, 1)], headers);
        expect(refused).toMatchObject({ status: 8, message: expect.stringContaining('receiveMessageBytesMax') });
      }
    }
  });

  it('may be lifted', async () => {
    test = await startServer(
      { unary: (request) => Buffer.from(String(request.length)) },
      { limits: { receiveMessageBytesMax: Number.POSITIVE_INFINITY } },
    );
    expect(await unary(test.client(), Buffer.alloc(80 << 20))).toBe(String(80 << 20));
  });
});

describe('requestBytesMax', () => {
  it('bounds what all calls hold together, and lets go what ends', async () => {
    test = await startServer({ unary: () => new Promise(() => {}) }, { limits: { requestBytesMax: 1 << 20 } });
    const client = test.client();
    const first = Promise.withResolvers<string>();
    const calls = Array.from({ length: 4 }, () =>
      client.unary(Buffer.alloc(300_000), (error: ServiceError) => first.resolve(error.message)),
    );
    expect(await first.promise).toMatch(/^8 .*requestBytesMax \(1048576 bytes\)/);
    for (const call of calls) call.cancel();
    await until(() => test.reports.length === 4, 'all calls have ended');
    expect(
      await rawCall(test.port, [frame(Buffer.alloc(900_000))], { ':path': bytesService.upload.path }),
    ).toMatchObject({ status: 0 });
  });

  it('tells rejected clients what it was given for them', async () => {
    const retryHint = new Metadata();
    retryHint.set('retry-hint', 'soon');
    test = await startServer({}, { limits: { requestBytesMax: 1000 }, retryHint });
    const { metadata } = await new Promise<ServiceError>((resolve) =>
      test.client().unary(Buffer.alloc(2000), (error: ServiceError | null) => resolve(error!)),
    );
    expect(metadata.get('retry-hint')).toEqual(['soon']);
  });

  it('counts nothing twice, however calls end', async () => {
    test = await startServer({}, { limits: { requestBytesMax: 200_000 } });
    const packed = frame(zlib.gzipSync(Buffer.alloc(50_000)), 1);
    for (let i = 0; i < 20; i++) {
      for (const path of Object.values(bytesService).map((method) => method.path)) {
        await rawCall(test.port, [packed], { ':path': path, 'grpc-encoding': 'gzip' });
        await rawCall(test.port, [frame(Buffer.alloc(50_000)).subarray(0, -1)], { ':path': path });
      }
    }
    expect(await rawCall(test.port, [frame(Buffer.alloc(180_000))])).toMatchObject({ status: 0 });
    expect(await rawCall(test.port, [frame(Buffer.alloc(210_000))])).toMatchObject({ status: 8 });
  });
});

describe('names', () => {
  it('are what errors call the limits', async () => {
    const names = { receiveMessageBytesMax: 'shop.orderBytesMax', requestBytesMax: 'shop.memoryBytesMax' };
    test = await startServer({}, { limits: { receiveMessageBytesMax: 2000, requestBytesMax: 1000, names } });
    const tooMuch = await rawCall(test.port, [frame(Buffer.alloc(1500))]);
    expect(tooMuch.message).toContain('take too much of shop.memoryBytesMax (1000 bytes)');
    const tooLarge = await rawCall(test.port, [frame(Buffer.alloc(3000)).subarray(0, 5)], {}, { end: false });
    expect(tooLarge.message).toBe('A message of 3000 bytes is over the limit shop.orderBytesMax (2000 bytes)');
  });
});

describe('callsMax', () => {
  it('rejects those beyond it, and counts those that ended', async () => {
    test = await startServer({ upload: () => new Promise(() => {}) }, { limits: { callsMax: 2 } });
    const client = test.client();
    const stuck = [client.upload(() => {}), client.upload(() => {})];
    for (const call of stuck) call.write(Buffer.from('x'));
    await until(() => test.reports.length === 0, 'nothing has ended');
    let refused = '';
    await until(() => {
      void unary(client, Buffer.from('x')).then((answer) => {
        refused = answer;
      });
      return refused.startsWith('8: ');
    }, 'a call is rejected');
    expect(refused).toContain('callsMax (2)');
    for (const call of stuck) call.cancel();
    await until(() => {
      void unary(client, Buffer.from('x')).then((answer) => {
        refused = answer;
      });
      return refused === 'x';
    }, 'a call is served again');
  });
});

describe('headers', () => {
  it.each([
    ['one of 100 KB', { big: 'x'.repeat(100_000) }],
    ['many of 1 KB', Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`h${i}`, 'x'.repeat(1000)]))],
    ['300 small ones', Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`h${i}`, 'x']))],
  ])('over the limits (%s) are rejected, and the server lives', async (_what, headers) => {
    test = await startServer();
    const answer = await rawCall(test.port, [frame('x')], headers).catch((error) => ({ status: error }));
    expect(answer.status).not.toBe(0);
    expect(await rawCall(test.port, [frame('x')])).toMatchObject({ status: 0 });
  });
});

describe('connectionsMax', () => {
  it('closes those beyond it', async () => {
    test = await startServer({}, { limits: { connectionsMax: 2 } });
    const sockets = Array.from({ length: 4 }, () => net.connect(test.port, '127.0.0.1'));
    let closed = 0;
    for (const socket of sockets) {
      socket.on('close', () => closed++);
      socket.on('error', () => {});
      socket.resume();
    }
    await until(() => closed === 2, 'two are closed');
    for (const socket of sockets) socket.destroy();
    await until(() => test.log.some(({ message }) => message.startsWith('Too many connections')), 'it is logged');
  });

  it.each([
    ['that say nothing', ''],
    ['without a call', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0'],
    ['without a request', 'GET / HTTP/1.1\r\nhost: x\r\n\r\n'],
  ])('doesn’t keep callers out while there are connections %s', async (_, bytes) => {
    const http1: HttpHandler = (_request, response) => response.end('x');
    test = await startServer({}, { limits: { connectionsMax: 5 }, http1 });
    const sockets = Array.from({ length: 20 }, () => net.connect(test.port, '127.0.0.1'));
    for (const socket of sockets) socket.on('error', () => {}).write(bytes);
    const client = test.client();
    let answer = '';
    await until(() => {
      void unary(client, Buffer.from('x')).then((next) => {
        answer = next;
      });
      return answer === 'x';
    }, 'a call is answered');
    for (const socket of sockets) socket.destroy();
  });

  it.each([
    ['HTTP/2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0'],
    ['HTTP/1.1', 'GET / HTTP/1.1\r\nhost: x\r\n\r\n'],
  ])('closes the connection over %s that has been idle for longest', async (_, bytes) => {
    const http1: HttpHandler = (_request, response) => response.end('x');
    test = await startServer({}, { limits: { connectionsMax: 3 }, http1 });
    const sockets: net.Socket[] = [];
    for (let i = 0; i < 5; i++) {
      const socket = net.connect(test.port, '127.0.0.1');
      sockets.push(socket);
      socket.write(bytes);
      await once(socket, 'data');
      socket.resume();
    }
    await until(() => sockets[0]!.closed && sockets[1]!.closed, 'the first two are closed');
    expect(sockets.slice(2).map((socket) => socket.closed)).toEqual([false, false, false]);
    for (const socket of sockets) socket.destroy();
  });

  it('closes the HTTP/2 connection with the oldest call, not the one that was opened first', async () => {
    test = await startServer({}, { limits: { connectionsMax: 2 } });
    const connect = () => http2.connect(`http://127.0.0.1:${test.port}`).on('error', () => {});
    const call = async (session: http2.ClientHttp2Session) => {
      const headers = { ':method': 'POST', ':path': bytesService.unary.path, 'content-type': 'application/grpc' };
      const stream = session.request(headers).resume();
      stream.end(frame('x'));
      await once(stream, 'close');
    };
    const [first, second] = [connect(), connect()];
    for (const session of [first, second, first]) await call(session);
    const third = connect();
    await until(() => first.closed || second.closed, 'one is closed');
    expect([first.closed, second.closed]).toEqual([false, true]);
    await call(third);
    for (const session of [first, second, third]) session.destroy();
  });
});

describe('handshakeTimeoutMs', () => {
  it.each([
    ['says nothing', ''],
    ['stops within the preface', 'PRI * HT'],
    ['stops within HTTP/1.1 headers', 'GET / HTTP/1.1\r\nHost: x\r\n'],
  ])('closes a connection that %s', async (_what, bytes) => {
    test = await startServer({}, { limits: { handshakeTimeoutMs: 100 } });
    const socket = net.connect(test.port, '127.0.0.1');
    socket.write(bytes);
    socket.resume();
    await once(socket, 'close');
  });

  it('closes a connection that sends the preface and no settings', async () => {
    test = await startServer({}, { limits: { handshakeTimeoutMs: 100 } });
    const socket = net.connect(test.port, '127.0.0.1');
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    socket.resume();
    await once(socket, 'close');
  });
});

describe('health and reflection, which need no credentials', () => {
  it.each(['/grpc.health.v1.Health/Check', '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo'])(
    'take no large request: %s',
    async (path) => {
      test = await startServer();
      test.server.addHealth();
      test.server.addReflection(Buffer.alloc(0));
      const large = frame(Buffer.alloc(5000)).subarray(0, 5);
      const bomb = frame(zlib.gzipSync(Buffer.alloc(1 << 20)), 1);
      for (const [message, headers] of [
        [large, {}],
        [bomb, { 'grpc-encoding': 'gzip' }],
      ] as const)
        expect(await rawCall(test.port, [message], { ':path': path, ...headers })).toMatchObject({ status: 8 });
    },
  );
});
