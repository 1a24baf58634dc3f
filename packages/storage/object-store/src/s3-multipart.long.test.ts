import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import type { ObjectStore } from './object-store.ts';
import { createS3Store } from './s3-store.ts';

const mib = 2 ** 20;
const bytes = Buffer.alloc(12 * mib, 'a file in parts');
let dir: string;
let server: http.Server;
let store: ObjectStore;
/** Requests as `PUT 1`, by the part's number; `POST uploads`; … */
let seen: string[];
/** Answers instead of the server where it returns true. */
let fault: (what: string, request: IncomingMessage, response: ServerResponse) => boolean;
let object: Buffer | undefined;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'parts-'));
  writeFileSync(join(dir, 'large'), bytes);
  [seen, fault, object] = [[], () => false, undefined];
  const parts = new Map<string, Buffer>();
  server = http.createServer(async (request, response) => {
    const query = new URL(request.url!, 'http://s3').searchParams;
    const part = query.get('partNumber');
    const what = `${request.method} ${part ?? [...query.keys()].join()}`.trim();
    const body = await buffer(request).catch(() => Buffer.alloc(0));
    seen.push(what);
    if (fault(what, request, response)) return;
    if (what === 'POST uploads') {
      response.end('<InitiateMultipartUploadResult><UploadId>a+b/c=</UploadId></InitiateMultipartUploadResult>');
    } else if (query.get('uploadId') !== 'a+b/c=') response.writeHead(400).end();
    // As a bucket with Object Lock does.
    else if (part && request.headers['content-md5'] !== hash('md5', body, 'base64')) response.writeHead(400).end();
    else if (part) {
      parts.set(part, body);
      response.writeHead(200, { etag: `"etag-${part}"` }).end();
    } else if (request.method === 'POST') {
      const named = [...body.toString().matchAll(/<PartNumber>(\d+)<\/PartNumber>\s*<ETag>etag-\1<\/ETag>/g)];
      object = Buffer.concat(named.map(([, number]) => parts.get(number!)!));
      response.end(
        '<CompleteMultipartUploadResult><Location>http://s3/key</Location><Bucket>bucket</Bucket><Key>key</Key><ETag>x</ETag></CompleteMultipartUploadResult>',
      );
    } else response.writeHead(204).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const keys = { accessKey: 'a', secretKey: 'bbbbbbbb' };
  store = createS3Store({ endpoint, bucket: 'bucket', ...keys, partBytesMax: 5 * mib, retry: { pauseMs: 1 } });
});
afterEach(async () => {
  await store.close();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  rmSync(dir, { recursive: true });
});

const put = (signal?: AbortSignal) => store.put('key', { path: join(dir, 'large') }, { signal });
const xml = (code: string) => `<Error><Code>${code}</Code><Message>why</Message></Error>`;

it('sends a large file in parts, without listing unfinished uploads', async () => {
  await put();
  expect(object?.equals(bytes)).toBe(true);
  expect(seen).toEqual(['POST uploads', 'PUT 1', 'PUT 2', 'PUT 3', 'POST uploadId']);
});

it('sends only the part again that failed', async () => {
  let failures = 0;
  fault = (what, _request, response) => {
    if (what !== 'PUT 2' || failures++ === 2) return false;
    response.writeHead(503).end(xml('SlowDown'));
    return true;
  };
  await put();
  expect(object?.equals(bytes)).toBe(true);
  expect(seen).toEqual(['POST uploads', 'PUT 1', 'PUT 2', 'PUT 2', 'PUT 2', 'PUT 3', 'POST uploadId']);
});

it.each<[string, string, number, string]>([
  ['a part is rejected', 'PUT 2', 403, 'ACCESS_DENIED'],
  ['a part fails at every attempt', 'PUT 3', 500, 'UNAVAILABLE'],
  ['the end is rejected', 'POST uploadId', 400, 'FAILED'],
])('aborts the upload if %s', async (_when, step, status, code) => {
  fault = (what, _request, response) => {
    if (what === step) response.writeHead(status).end(xml('Odd'));
    return what === step;
  };
  await expect(put()).rejects.toMatchObject({ code });
  await store.close();
  expect(seen.filter((what) => what.startsWith('DELETE'))).toEqual(['DELETE uploadId']);
});

it.each([
  ['SlowDown', 'THROTTLED', 10],
  ['InternalError', 'UNAVAILABLE', 3],
  ['AccessDenied', 'ACCESS_DENIED', 1],
])('reads the error %s that follows the status 200', async (name, code, attempts) => {
  fault = (what, _request, response) => {
    if (what === 'POST uploadId') response.end(xml(name));
    return what === 'POST uploadId';
  };
  await expect(put()).rejects.toMatchObject({ code, message: expect.stringContaining(`${name}: why`) });
  expect(seen.filter((what) => what === 'POST uploadId')).toHaveLength(attempts);
});

it('aborts the upload if its caller cancels it', async () => {
  const caller = new AbortController();
  fault = (what) => {
    if (what === 'PUT 2') caller.abort(new Error('enough'));
    return what === 'PUT 2';
  };
  await expect(put(caller.signal)).rejects.toThrow('enough');
  await store.close();
  expect(seen.at(-1)).toBe('DELETE uploadId');
});

it('knows an upload as done whose last answer was lost', async () => {
  let completed = 0;
  fault = (what, request, response) => {
    if (what === 'HEAD') response.writeHead(200, { 'content-length': bytes.length }).end();
    else if (what === 'POST uploadId' && completed++ === 0) request.socket.destroy();
    else if (what === 'POST uploadId') response.writeHead(404).end(xml('NoSuchUpload'));
    else return false;
    return true;
  };
  await put();
  await store.close();
  expect(seen.slice(-3)).toEqual(['POST uploadId', 'POST uploadId', 'HEAD']);
});
