import { createHmac, hash } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createS3Client } from './s3-client.ts';
import { createS3Store } from './s3-store.ts';
import type { S3Transport } from './s3-transport.ts';

const keys = { accessKey: 'KEY', secretKey: 'bbbbbbbb' };

describe('AWS', () => {
  it.each([
    ['us-east-1', 'bucket', 'bucket.s3.us-east-1.amazonaws.com/key'],
    ['mx-central-1', 'bucket', 'bucket.s3.mx-central-1.amazonaws.com/key'],
    ['ap-southeast-7', 'with.dots', 's3.ap-southeast-7.amazonaws.com/with.dots/key'],
    ['cn-north-1', 'bucket', 'bucket.s3.cn-north-1.amazonaws.com.cn/key'],
    ['cn-northwest-1', 'bucket', 'bucket.s3.cn-northwest-1.amazonaws.com.cn/key'],
    ['eusc-de-east-1', 'bucket', 'bucket.s3.eusc-de-east-1.amazonaws.eu/key'],
  ])('is asked in the region %s for %s at %s', async (region, bucket, address) => {
    // No socket is opened: the transport fails with the address that it was given.
    const request = ({ host, path }: http.RequestOptions) => {
      throw new Error(`<${host}${path}>`);
    };
    const { client } = createS3Client({
      ...{ endpoint: new URL('https://s3.amazonaws.com'), region, pathStyle: true, partBytesMax: 5 * 2 ** 20 },
      ...{ credentials: keys, transport: { request } as unknown as S3Transport },
    });
    await expect(client.statObject(bucket, 'key')).rejects.toThrow(`<${address}>`);
  });
});

describe('Google Cloud Storage', () => {
  const objects = new Map<string, string>();
  let server: http.Server;
  beforeAll(async () => {
    server = http.createServer(async (request, response) => {
      response.writeHead(await statusOf(request), { 'x-guploader-uploadid': 'id' }).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
  });
  afterAll(() => once(server.close(), 'close'));

  /** Follows Google's XML API: it ignores If-None-Match on writes, and refuses a mixture of its headers and Amazon's. */
  async function statusOf(request: http.IncomingMessage): Promise<number> {
    const { method, headers } = request;
    const body = await buffer(request);
    headers['user-agent'] += ' (changed by a proxy)';
    const has = (prefix: string) => Object.keys(headers).some((name) => name.startsWith(prefix));
    if (has('x-goog-') && has('x-amz-')) return 400;
    if (has('x-goog-') && !hasGoogleSignature(request)) return 403;
    if (method === 'HEAD') return 200;
    if (method === 'DELETE') return objects.delete(request.url!) ? 204 : 404;
    if (method !== 'PUT' || headers['content-md5'] !== hash('md5', body, 'base64')) return 400;
    if (headers['x-goog-if-generation-match'] === '0' && objects.has(request.url!)) return 412;
    objects.set(request.url!, body.toString());
    return 200;
  }

  /** https://cloud.google.com/storage/docs/authentication/canonical-requests */
  function hasGoogleSignature({ method, url, headers }: http.IncomingMessage): boolean {
    const form =
      /^GOOG4-HMAC-SHA256 Credential=KEY\/(\d{8}\/[\w-]+\/storage\/goog4_request),SignedHeaders=(.+),Signature=(\w+)$/;
    const [, scope = '', names = '', signature] = form.exec(headers.authorization!) ?? [];
    const lines = names.split(';').map((name) => `${name}:${headers[name]}\n`);
    const canonical = `${method}\n${url}\n\n${lines.join('')}\n${names}\n${headers['x-goog-content-sha256']}`;
    const text = `GOOG4-HMAC-SHA256\n${headers['x-goog-date']}\n${scope}\n${hash('sha256', canonical)}`;
    let key = Buffer.from(`GOOG4${keys.secretKey}`);
    for (const part of [...scope.split('/'), text]) key = createHmac('sha256', key).update(part).digest();
    return names.includes('x-goog-if-generation-match') && key.toString('hex') === signature;
  }

  const open = () =>
    createS3Store({
      endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      bucket: 'bucket',
      ...keys,
    });

  it('keeps the object of the first writer, and deletes objects one by one', async () => {
    const store = open();
    await store.ready();
    expect(await store.putIfAbsent('!claim/a b', Buffer.from('first'))).toBe(true);
    expect(await store.putIfAbsent('!claim/a b', Buffer.from('second'))).toBe(false);
    expect([...objects.values()]).toEqual(['first']);
    await store.delete(['!claim/a b', 'missing']);
    expect(objects.size).toBe(0);
    await store.close();
  });

  it('replaces no object before it was recognized', async () => {
    const store = open();
    objects.set('/bucket/taken', 'first');
    await expect(store.putIfAbsent('taken', Buffer.from('second'))).rejects.toMatchObject({ code: 'FAILED' });
    expect(await store.putIfAbsent('taken', Buffer.from('second'))).toBe(false);
    expect(objects.get('/bucket/taken')).toBe('first');
    objects.clear();
    await store.close();
  });
});
