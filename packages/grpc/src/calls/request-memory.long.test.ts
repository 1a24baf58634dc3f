import { once } from 'node:events';
import http2, { type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2';
import { afterEach, describe, expect, it } from '@jest/globals';
import { GrpcError, type GrpcServerOptions, Status } from '../index.ts';
import { bytesService, frame, rawCall, startServer, type TestServer, unary, until } from '../testing/test-server.ts';

let test: TestServer;
const sessions: ClientHttp2Session[] = [];
afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy();
  await test?.stop();
});

const anHour = 3_600_000;

function connect(): ClientHttp2Session {
  const session = http2.connect(`http://127.0.0.1:${test.port}`);
  session.on('error', () => {});
  sessions.push(session);
  return session;
}

/** Begins a call whose message doesn't end. */
function stalled(session: ClientHttp2Session, bytes: number, path = bytesService.unary.path): ClientHttp2Stream {
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  stream.on('error', () => {});
  stream.write(frame(Buffer.alloc(bytes * 4)).subarray(0, bytes + 5));
  return stream;
}

async function statusOf(stream: ClientHttp2Stream): Promise<string> {
  stream.resume();
  const [headers] = (await once(stream, 'response')) as [Record<string, string>];
  return `${headers['grpc-status']}: ${decodeURIComponent(headers['grpc-message'] ?? '')}`;
}

const small = (limits: GrpcServerOptions['limits']): GrpcServerOptions => ({
  limits: { requestBytesMax: 1 << 20, requestStallMsMax: anHour, ...limits },
});

const others: TestServer[] = [];
afterEach(async () => {
  for (const other of others.splice(0)) await other.stop();
});

async function startOther(): Promise<TestServer> {
  const other = await startServer();
  others.push(other);
  return other;
}

describe('interceptors', () => {
  const refuse = () => new GrpcError(Status.UNAUTHENTICATED, 'who are you?');

  it.each([bytesService.unary, bytesService.upload])('reject before a message has come: $path', async ({ path }) => {
    for (const interceptor of [() => Promise.reject(refuse()), () => void fail(refuse())]) {
      test = await startServer({}, { interceptors: [interceptor] });
      const answer = await rawCall(test.port, [], { ':path': path }, { end: false });
      expect(answer).toMatchObject({ status: Status.UNAUTHENTICATED, message: 'who are you?' });
      await test.stop();
    }
  });

  it('are waited for while little can come', async () => {
    const never = new Promise<void>(() => {});
    test = await startServer({}, { interceptors: [() => never], limits: { frameBytesMax: 1 << 16 } });
    const stream = stalled(connect(), 0);
    let sent = 0;
    const piece = Buffer.alloc(10_000);
    const more = () => {
      if (stream.destroyed) return;
      stream.write(piece, () => {
        sent += piece.length;
        more();
      });
    };
    more();
    // An honest call on another connection takes longer than what is on its way here.
    expect((await rawCall((await startOther()).port, [frame(Buffer.alloc(3_000_000))])).status).toBe(0);
    expect(sent).toBeLessThan(200_000);
  });

  it('are waited for before anything is read', async () => {
    const asked = Promise.withResolvers<void>();
    const answer = Promise.withResolvers<void>();
    const interceptor = () => {
      asked.resolve();
      return answer.promise;
    };
    test = await startServer({}, { interceptors: [interceptor], limits: { requestBytesMax: 1 << 20 } });
    const large = unary(test.client(), Buffer.alloc(2 << 20));
    await asked.promise;
    expect(await rawCall((await startOther()).port, [frame('x')])).toMatchObject({ status: 0 });
    expect(test.reports).toEqual([]);
    answer.resolve();
    expect(await large).toContain('requestBytesMax');
    expect(test.reports).toMatchObject([{ code: Status.RESOURCE_EXHAUSTED }]);
  });
});

function fail(error: Error): never {
  throw error;
}

describe('a request that stops arriving', () => {
  it.each([bytesService.unary, bytesService.upload])('is ended: $path', async ({ path }) => {
    test = await startServer({}, { limits: { requestStallMsMax: 100 } });
    expect(await statusOf(stalled(connect(), 1000, path))).toMatch(/^4: The request stopped arriving/);
  });

  it('is ended although a few bytes come now and then', async () => {
    test = await startServer({}, { limits: { requestStallMsMax: 200 } });
    const stream = stalled(connect(), 1000);
    const trickle = setInterval(() => stream.writable && stream.write('x'), 20);
    try {
      expect(await statusOf(stream)).toMatch(/^4: /);
    } finally {
      clearInterval(trickle);
    }
  });

  it('is told from a stream between two messages, and from one that the handler reads slowly', async () => {
    const slow = Promise.withResolvers<void>();
    const upload = async (requests: AsyncIterable<Buffer>) => {
      let bytes = 0;
      for await (const request of requests) {
        await slow.promise;
        bytes += request.length;
      }
      return Buffer.from(String(bytes));
    };
    test = await startServer({ upload }, { limits: { requestStallMsMax: 500, receiveBufferBytes: 1000 } });
    const client = test.client();
    const answers = [0, 1].map(
      () =>
        new Promise<string>((resolve) => {
          const call = client.upload((error: Error | null, sum: Buffer) => resolve(error?.message ?? sum.toString()));
          for (const bytes of [10_000, 3_000_000]) call.write(Buffer.alloc(bytes));
          void slow.promise.then(() => call.end());
        }),
    );
    // Another request stalls and is ended meanwhile, twice: so the time has passed for those above, too.
    for (let i = 0; i < 2; i++) expect(await statusOf(stalled(connect(), 10))).toMatch(/^4: /);
    slow.resolve();
    expect(await Promise.all(answers)).toEqual(['3010000', '3010000']);
  });
});

it('a client that doesn’t read its responses may take its time', async () => {
  test = await startServer({}, { limits: { requestStallMsMax: 500 } });
  const large = frame(Buffer.alloc(3_000_000));
  const chat = connect().request({
    ':method': 'POST',
    ':path': bytesService.chat.path,
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  chat.write(large);
  chat.write(large.subarray(0, 1000));
  const [answer] = await once(chat, 'response');
  expect(answer[':status']).toBe(200);
  for (let i = 0; i < 3; i++) expect(await statusOf(stalled(connect(), 10))).toMatch(/^4: /);
  chat.end(large.subarray(1000));
  let bytes = 0;
  for await (const chunk of chat) bytes += chunk.length;
  expect(bytes).toBe(2 * large.length);
});

describe('stalled requests that hold all the memory', () => {
  /** A new request is refused, or an earlier one is ended if the server has already found it to be slow. */
  const noMemory = /^8: .*(requestBytesMax|others needed its memory)/;

  it.each([
    ['on one connection', 1],
    ['on many', 8],
  ])('%s don’t keep others out', async (_, connections) => {
    test = await startServer({}, small({}));
    const hogs = Array.from({ length: connections }, connect);
    const again = (hog: ClientHttp2Session) => {
      if (!hog.destroyed) stalled(hog, 200_000).once('close', () => again(hog));
    };
    for (let i = 0; i < 8; i++) again(hogs[i % connections]!);
    const client = test.client();
    let served = 0;
    await until(() => {
      void unary(client, Buffer.alloc(100_000)).then((answer) => {
        if (answer.length === 100_000) served++;
      });
      return served >= 20;
    }, 'an honest client was served 20 times');
  });

  it('leave room for the first request of another connection at once', async () => {
    test = await startServer({}, small({}));
    const hog = connect();
    const refused = Array.from({ length: 20 }, () => statusOf(stalled(hog, 100_000)));
    expect(await Promise.race(refused)).toMatch(noMemory);
    expect(await unary(test.client(), Buffer.alloc(50_000))).toHaveLength(50_000);
  });

  it('of one tenant leave room for another', async () => {
    const interceptor = (call: { metadata: { get(key: string): string | undefined }; setTenant(t: string): void }) =>
      call.setTenant(call.metadata.get('tenant') ?? 'busy');
    test = await startServer({}, { ...small({}), interceptors: [interceptor] });
    const refused = Array.from({ length: 40 }, () => statusOf(stalled(connect(), 60_000)));
    expect(await Promise.race(refused)).toMatch(noMemory);
    const answer = await rawCall(test.port, [frame(Buffer.alloc(30_000))], { tenant: 'other' });
    expect(answer.status).toBe(0);
  });

  it('are counted no longer when they have ended', async () => {
    test = await startServer({}, small({}));
    for (let i = 0; i < 30; i++) {
      const session = connect();
      const stream = stalled(session, 100_000);
      await once(stream, 'ready');
      session.destroy();
    }
    await until(() => test.reports.length === 30, 'all have ended');
    expect(await rawCall(test.port, [frame(Buffer.alloc(1_000_000))])).toMatchObject({ status: 0 });
  });
});

it('stalled calls don’t use up callsMax', async () => {
  test = await startServer({}, small({ callsMax: 10 }));
  const hog = connect();
  for (let i = 0; i < 10; i++) stalled(hog, 1);
  const client = test.client();
  let answer = '';
  await until(() => {
    void unary(client, Buffer.from('x')).then((next) => {
      answer = next;
    });
    return answer === 'x';
  }, 'an honest client is served');
});
