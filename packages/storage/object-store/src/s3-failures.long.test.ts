import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { createS3Store, type S3StoreOptions } from './s3-store.ts';

const servers: http.Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

/** A store whose server answers each request by the next function, the last one for ever. */
async function storeOf(
  answers: ((req: IncomingMessage, res: ServerResponse) => void)[],
  options: Partial<S3StoreOptions> = {},
) {
  const seen: string[] = [];
  const server = http.createServer((req, res) => {
    seen.push(`${req.method} ${req.url}`);
    req.resume();
    answers[Math.min(seen.length, answers.length) - 1]!(req, res);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const retry = { pauseMs: 1, ...options.retry };
  const store = createS3Store({ endpoint, bucket: 'bucket', accessKey: 'a', secretKey: 'bbbbbbbb', ...options, retry });
  return { store, seen };
}

const status =
  (code: number, body = '', headers = {}) =>
  (_req: IncomingMessage, res: ServerResponse) =>
    res.writeHead(code, headers).end(body);
const xml = (code: string) => `<?xml version="1.0"?><Error><Code>${code}</Code><Message>why</Message></Error>`;
const hang = () => {};
const reset = (req: IncomingMessage) => req.socket.destroy();
const cutOff = (_req: IncomingMessage, res: ServerResponse) => {
  res.writeHead(200, { 'content-length': '100' });
  res.write('half');
  setTimeout(() => res.destroy(), 10);
};
const good = status(200, 'hello');

describe('an S3 server that fails', () => {
  it.each<[string, ((req: IncomingMessage, res: ServerResponse) => void)[], number]>([
    ['503', [status(503, xml('SlowDown')), good], 2],
    [
      '400 of a store that names its region',
      [status(400, xml('RequestTimeout'), { 'x-amz-bucket-region': 'a' }), good],
      2,
    ],
    ['500 twice', [status(500), status(500), good], 3],
    ['throttling for a while', [...Array(7).fill(status(503, xml('SlowDown'))), good], 8],
    ['a reset connection', [reset, good], 2],
    ['a response cut off', [cutOff, good], 2],
    ['silence', [hang, good], 2],
  ])('is asked again after %s', async (_name, answers, requests) => {
    // A busy machine may answer late, too, so only the silent server has a short time.
    const { store, seen } = await storeOf(answers, answers.includes(hang) ? { silenceMsMax: 2000 } : {});
    expect(Buffer.from(await store.get('key')).toString()).toBe('hello');
    expect(seen).toHaveLength(requests);
    await store.close();
  });

  it.each<[string, (req: IncomingMessage, res: ServerResponse) => void, string, number]>([
    ['404', status(404, xml('NoSuchKey')), 'NOT_FOUND', 1],
    ['404 without a word', status(404), 'NOT_FOUND', 1],
    ['403', status(403, xml('AccessDenied')), 'ACCESS_DENIED', 1],
    ['416', status(416, xml('InvalidRange')), 'INVALID_RANGE', 1],
    ['507', status(507, xml('XMinioStorageFull')), 'NO_SPACE', 1],
    ['400', status(400, xml('Odd')), 'FAILED', 1],
    ['400 with garbage', status(400, 'not xml <<<'), 'FAILED', 1],
    ['503 without an end', status(503, xml('InternalError')), 'UNAVAILABLE', 3],
    ['503 of a proxy', status(503, '<html>no upstream</html>'), 'UNAVAILABLE', 3],
    ['throttling without an end', status(503, xml('SlowDown')), 'THROTTLED', 10],
    ['429', status(429), 'THROTTLED', 10],
    ['throttling by KMS', status(400, xml('KMS.ThrottlingException')), 'THROTTLED', 10],
    ['a fault of KMS', status(400, xml('KMS.KMSInternalException')), 'UNAVAILABLE', 3],
    ['resets without an end', reset, 'UNAVAILABLE', 3],
    ['silence', hang, 'UNAVAILABLE', 3],
    ['half answers', cutOff, 'UNAVAILABLE', 3],
  ])('is an error after %s', async (_name, answer, code, requests) => {
    const { store, seen } = await storeOf([answer], answer === hang ? { silenceMsMax: 1000 } : {});
    await expect(store.get('key')).rejects.toMatchObject({ code, message: expect.stringContaining('s3://bucket/key') });
    expect(seen).toHaveLength(requests);
    await store.close();
  });

  it('counts as throttling if it responds to HEAD with a bare 503', async () => {
    const { store, seen } = await storeOf([status(503)]);
    await expect(store.stat('key')).rejects.toMatchObject({ code: 'THROTTLED' });
    expect(seen).toHaveLength(10);
    await store.close();
  });

  it('is asked on a new connection when the open ones have fallen silent', async () => {
    const dead = new Set();
    const waiting: ServerResponse[] = [];
    const openFour = (req: IncomingMessage, res: ServerResponse) => {
      dead.add(req.socket);
      if (waiting.push(res) === 4) for (const one of waiting) good(req, one);
    };
    const onlyNew = (req: IncomingMessage, res: ServerResponse) => (dead.has(req.socket) ? hang() : good(req, res));
    const { store } = await storeOf([...Array(4).fill(openFour), onlyNew], { silenceMsMax: 2000 });
    await Promise.all([1, 2, 3, 4].map(() => store.get('key')));
    await new Promise(setImmediate); // The connections return to the pool.

    expect(Buffer.from(await store.get('key')).toString()).toBe('hello');
    await store.close();
  });

  it('does not take longer than a call may', async () => {
    // Silence alone would end the request long after the test's time-out.
    const { store } = await storeOf([hang], { silenceMsMax: 3_600_000, retry: { callMsMax: 150 } });
    await expect(store.put('key', Buffer.from('x'))).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringMatching(/150 ms/),
    });
    await store.close();
  });

  it('lets a caller go at once', async () => {
    const { store } = await storeOf([hang]);
    const abort = new AbortController();
    const call = store.get('key', { signal: abort.signal });
    setTimeout(() => abort.abort(new Error('enough')), 20);
    await expect(call).rejects.toThrow('enough');
    await store.close();
  });

  it('is not asked twice whether a key is free: the first answer may have been lost', async () => {
    const { store, seen } = await storeOf([reset, status(412, xml('PreconditionFailed'))]);
    await expect(store.putIfAbsent('key', Buffer.from('x'))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    expect(seen).toHaveLength(1);
    expect(await store.putIfAbsent('key', Buffer.from('x'))).toBe(false);
    await store.close();
  });

  it('is asked again whether a key is free if it refused to look', async () => {
    const { store, seen } = await storeOf([status(503, xml('SlowDown')), status(200)]);
    expect(await store.putIfAbsent('key', Buffer.from('x'))).toBe(true);
    expect(seen).toHaveLength(2);
    await store.close();
  });

  it('is asked again whether a key is free if another conditional write was in its way', async () => {
    const { store } = await storeOf([status(409, xml('ConditionalRequestConflict')), status(412)]);
    expect(await store.putIfAbsent('key', Buffer.from('x'))).toBe(false);
    await store.close();
  });

  const keyErrors = (...codes: string[]) => {
    const errors = codes.map(
      (code) => `<Error><Key>key-${code}</Key><Code>${code}</Code><Message>why</Message></Error>`,
    );
    return status(200, `<DeleteResult>${errors.join('')}</DeleteResult>`);
  };

  it.each([
    [['AccessDenied'], 'ACCESS_DENIED', 'key-AccessDenied: AccessDenied: why', 1],
    [['InternalError', 'AccessDenied'], 'ACCESS_DENIED', 'key-AccessDenied: AccessDenied: why', 1],
    [['NoSuchKey', 'Odd'], 'FAILED', 'key-Odd: Odd: why', 1],
    [['InternalError'], 'UNAVAILABLE', 'key-InternalError: InternalError: why', 3],
  ])('names the key that it cannot delete because of %j', async (codes, code, reason, requests) => {
    const { store, seen } = await storeOf([keyErrors(...codes)]);
    await expect(store.delete(['a', 'b'])).rejects.toMatchObject({
      code,
      message: `cannot delete s3://bucket/${reason}`,
    });
    expect(seen).toHaveLength(requests);
    await store.close();
  });

  it('is asked again to delete keys that it throttled, but not those that are missing', async () => {
    const { store, seen } = await storeOf([...Array(4).fill(keyErrors('SlowDown')), keyErrors('NoSuchKey')]);
    await store.delete(['a', 'b']);
    expect(seen).toHaveLength(5);
    await store.close();
  });

  it.each([
    ['a redirect', status(301, xml('PermanentRedirect'), { 'x-amz-bucket-region': 'mx-central-1' })],
    ['a header', status(400, '', { 'x-amz-bucket-region': 'mx-central-1' })],
    [
      'a document',
      status(400, '<Error><Code>AuthorizationHeaderMalformed</Code><Region>mx-central-1</Region></Error>'),
    ],
  ])('names the region of the bucket, which it has from %s', async (_name, answer) => {
    const { store } = await storeOf([answer]);
    const message =
      'the bucket bucket is in the region mx-central-1, not in us-east-1. Set store.region to mx-central-1';
    await expect(store.ready()).rejects.toMatchObject({ code: 'INVALID_CONFIGURATION', message });
    await expect(store.get('key')).rejects.toMatchObject({ code: 'INVALID_CONFIGURATION', message });
    await store.close();
  });

  it('is asked again with new credentials, also by calls that hear late that the old ones have expired', async () => {
    const expired = status(400, xml('ExpiredToken'));
    const late = Promise.withResolvers<void>();
    let current = { accessKey: 'old', secretKey: 'bbbbbbbb', sessionToken: 'old' };
    const renewed = { ...current, accessKey: 'new', sessionToken: 'new' };
    const { store, seen } = await storeOf(
      [
        (req, res) => void late.promise.then(() => expired(req, res)),
        (req, res) => {
          current = renewed;
          expired(req, res);
        },
        good,
      ],
      { credentials: async () => current },
    );
    const first = store.get('first');
    while (seen.length === 0) await new Promise(setImmediate);
    await store.get('second');
    late.resolve();
    expect(Buffer.from(await first).toString()).toBe('hello');
    expect(seen).toHaveLength(4);
    await store.close();
  });

  it('is asked again with new credentials after a HEAD request, whose answer can’t say that the old ones have expired', async () => {
    let accessKey = 'old';
    const { store } = await storeOf(
      [
        (req, res) => {
          accessKey = 'new';
          status(400)(req, res);
        },
        status(200, '', { 'content-length': 5, 'last-modified': new Date(0).toUTCString() }),
      ],
      { credentials: async () => ({ accessKey, secretKey: 'bbbbbbbb', sessionToken: accessKey }) },
    );
    expect(await store.stat('key')).toMatchObject({ size: 5 });
    await store.close();
  });

  it('is ready while it throttles, and says why it is not otherwise', async () => {
    const throttling = await storeOf([status(503, xml('SlowDown'))]);
    await throttling.store.ready();
    await throttling.store.close();
    const away = await storeOf([status(503, xml('ServiceUnavailable'))]);
    await expect(away.store.ready()).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining('ServiceUnavailable: why'),
    });
    await away.store.close();
  });

  it('is unavailable when it is not there', async () => {
    const store = createS3Store({ endpoint: 'http://127.0.0.1:1', bucket: 'bucket', retry: { pauseMs: 1 } });
    await expect(store.ready()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await store.close();
  });
});
