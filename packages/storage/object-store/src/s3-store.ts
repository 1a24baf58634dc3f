import { createWriteStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { arrayBuffer } from 'node:stream/consumers';
import { finished, pipeline } from 'node:stream/promises';
import { checkKey, checkPrefix, isValidKey, staysInStore } from './keys.ts';
import {
  type CallOptions,
  type GetOptions,
  type ObjectBody,
  type ObjectStore,
  ObjectStoreError,
} from './object-store.ts';
import { defaultRetryPolicy, type RetryPolicy, withRetries } from './retry.ts';
import { checksumHeader, createS3Client, credentialError, parseEndpoint } from './s3-client.ts';
import type { S3CredentialSource } from './s3-credentials.ts';
import { deleteObjects } from './s3-delete.ts';
import { isOutdatedCredentials, isPreconditionFailed, s3Error, wrongRegionError } from './s3-errors.ts';
import { uploadInParts } from './s3-multipart.ts';
import { ifAbsentHeaders, isGoogleEndpoint, signForGoogle } from './s3-providers.ts';
import { createS3Signer } from './s3-signer.ts';
import { type Attempt, createS3Transport } from './s3-transport.ts';
import { writeThenRename } from './write-then-rename.ts';

export interface S3StoreOptions {
  /** `http://127.0.0.1:9000`, `https://s3.amazonaws.com`, ... */
  readonly endpoint: string;
  readonly bucket: string;
  /** Without keys and `credentials`, requests aren't signed. */
  readonly accessKey?: string | undefined;
  readonly secretKey?: string | undefined;
  /** Set for temporary keys. */
  readonly sessionToken?: string | undefined;
  /** Returns credentials that are valid now. Used instead of fixed keys. */
  readonly credentials?: S3CredentialSource | undefined;
  /** The role whose temporary keys clients of the Iceberg catalog get. Default: they get none. */
  readonly clientRole?: string | undefined;
  /** The AWS Security Token Service (STS) that issues them, unless it is that of AWS or the S3 service itself. */
  readonly tokenEndpoint?: string | undefined;
  /** Default `us-east-1`. */
  readonly region?: string | undefined;
  /** `http://host/bucket/key` (true, the default) or `http://bucket.host/key`. */
  readonly pathStyle?: boolean | undefined;
  /** A prefix for all keys, separated from them by a slash. */
  readonly prefix?: string | undefined;
  /** Whether `ready` creates a missing bucket. Default false. */
  readonly createBucket?: boolean | undefined;
  /** A request is aborted if no byte was sent or received for this time. Default 10 s. */
  readonly silenceMsMax?: number | undefined;
  /**
   * Default: 3 attempts, or 10 while the store throttles, a first pause of 100 ms, and 120 s for the whole call. For
   * large files, these limits apply to each part.
   */
  readonly retry?: Partial<RetryPolicy> | undefined;
  /** Default 160, which is more than a `RangeReader` uses. */
  readonly connectionsMax?: number | undefined;
  /** Larger files are uploaded in parts, each of which is held in memory. At least 5 MiB, default 64 MiB. */
  readonly partBytesMax?: number | undefined;
}

type ListedObject = { name?: string; size: number; lastModified: Date };

const listPageMax = 1000;
const cleanUpMsMax = 5000;

/**
 * Stores objects in an S3 bucket. `putIfAbsent` needs a server that supports `If-None-Match: *`, such as AWS, MinIO,
 * SeaweedFS, R2 or Ceph, or Google Cloud Storage.
 */
export function createS3Store(options: S3StoreOptions): ObjectStore {
  const endpoint = parseEndpoint(options.endpoint);
  const { bucket, accessKey = '', secretKey = '', sessionToken } = options;
  const prefix = options.prefix ? `${checkKey(options.prefix.replace(/\/+$/, ''))}/` : '';
  const policy: RetryPolicy = { ...defaultRetryPolicy, ...options.retry };
  const partBytesMax = options.partBytesMax ?? 64 * 2 ** 20;
  const { region = 'us-east-1', pathStyle = true } = options;
  const transport = createS3Transport({
    secure: endpoint.protocol === 'https:',
    connectionsMax: options.connectionsMax ?? 160,
    silenceMsMax: options.silenceMsMax ?? 10_000,
  });
  const { client, renewCredentials } = createS3Client({
    endpoint,
    region,
    pathStyle,
    partBytesMax,
    credentials: options.credentials ?? { accessKey, secretKey, sessionToken },
    transport,
  });
  const source = options.credentials ?? (accessKey && (async () => ({ accessKey, secretKey, sessionToken })));
  const credentials = source ? () => source().catch((error) => Promise.reject(credentialError(error))) : undefined;
  const isGoogle = () => isGoogleEndpoint(endpoint) || transport.hasMetGoogle();
  const cleanUps = new Set<Promise<void>>();

  const nameOf = (key: string) => prefix + checkKey(key);
  const uriOf = (name: string) => `s3://${bucket}/${name}`;

  function call<T>(
    what: string,
    name: string,
    o: CallOptions | undefined,
    send: (attempt: Attempt) => Promise<T>,
    bounds: Partial<RetryPolicy> = {},
  ): Promise<T> {
    return withRetries({ ...policy, ...bounds }, o?.signal, `${what} ${uriOf(name)}`, (signal) => {
      const attempt: Attempt = { signal };
      const sendRenewed = async (error: unknown) => {
        if (isOutdatedCredentials(error, attempt.answer) && (await renewCredentials(attempt.signer)))
          return send(attempt);
        throw error;
      };
      return transport.during(attempt, () =>
        send(attempt)
          .catch(sendRenewed)
          .catch((error) => {
            const { answer } = attempt;
            throw wrongRegionError(error, answer, { bucket, region }) ?? s3Error(error, what, uriOf(name), answer);
          }),
      );
    });
  }

  /** Runs a request in the background. Only `close` waits for it. */
  function cleanUp(name: string, send: () => Promise<void>): void {
    const done = call('clean up', name, undefined, send, { callMsMax: cleanUpMsMax })
      .catch(() => {}) // The bucket's lifecycle rule deletes what is left.
      .finally(() => cleanUps.delete(done));
    cleanUps.add(done);
  }

  async function putOnce(objectName: string, body: Buffer, conditions: Record<string, string>): Promise<void> {
    const headers = { 'content-type': 'application/octet-stream', ...(await checksumHeader(body)), ...conditions };
    const response = await client.makeRequestAsync(
      { method: 'PUT', bucketName: bucket, objectName, headers },
      body as never,
      [200],
      region,
    );
    await finished(response.resume()); // The body isn't needed, but its socket has to be released.
  }

  async function put(key: string, body: ObjectBody, o?: CallOptions): Promise<void> {
    o?.signal?.throwIfAborted();
    const name = nameOf(key);
    if (body instanceof Uint8Array) return call('put', name, o, () => putOnce(name, asBuffer(body), {}));
    const { path } = body;
    const { size } = await stat(path).catch((error) => {
      throw s3Error(error, 'put', uriOf(name), undefined);
    });
    if (size <= partBytesMax) {
      return call('put', name, o, async ({ signal }) => putOnce(name, await readFile(path, { signal }), {}));
    }
    return uploadInParts({
      client,
      bucket,
      name,
      path,
      size,
      partBytesMax,
      call: (send) => call('put', name, o, send),
      cleanUp: (send) => cleanUp(name, send),
    });
  }

  async function request(objectName: string, range: GetOptions['range']): Promise<IncomingMessage> {
    const headers: Record<string, string> = range
      ? { range: `bytes=${range.offset}-${range.offset + range.length - 1}` }
      : {};
    const query = { method: 'GET', bucketName: bucket, objectName, headers };
    return client.makeRequestAsync(query, '', range ? [200, 206] : [200], region);
  }

  return {
    put,

    putIfAbsent: (key, body, o) => {
      const name = nameOf(key);
      const send = async (attempt: Attempt) => {
        const { signal } = attempt;
        const bytes = body instanceof Uint8Array ? asBuffer(body) : await readFile(body.path, { signal });
        const googleKeys = isGoogle() ? await credentials?.() : undefined;
        if (googleKeys) attempt.signAgain = (request) => signForGoogle(request, googleKeys, region);
        await putOnce(name, bytes, ifAbsentHeaders);
        return true;
      };
      const sendOnce = (attempt: Attempt) =>
        send(attempt).catch((error) => {
          if (isPreconditionFailed(error, attempt.answer)) return false;
          throw error;
        });
      // This is repeated only if the request was refused unread. Otherwise a second attempt could find the object of a
      // first attempt whose answer was lost.
      return call('put', name, o, sendOnce, { attemptsMax: 1 });
    },

    get: (key, o) => {
      const name = nameOf(key);
      const range = o?.range;
      if (range && (range.offset < 0 || range.length <= 0)) {
        return Promise.reject(new ObjectStoreError('INVALID_RANGE', `no bytes ${range.offset}+${range.length}`));
      }
      return call('get', name, o, async (attempt) => {
        const response = await request(name, range);
        const bytes = await readBody(response, o?.onProgress);
        if (!range || attempt.answer?.status === 206) return bytes;
        return bytes.subarray(range.offset, range.offset + range.length); // The server ignored the range.
      });
    },

    download: (key, path, o) => {
      const name = nameOf(key);
      return call('get', name, o, () =>
        writeThenRename(path, async (partial) => {
          const response = await request(name, undefined);
          await pipeline(response, createWriteStream(partial, { flags: 'wx' }));
          checkLength(response, (await stat(partial)).size);
        }),
      );
    },

    stat: (key, o) => {
      const name = nameOf(key);
      return call('stat', name, o, async () => {
        const found = await client.statObject(bucket, name);
        return { key, size: found.size, modified: found.lastModified };
      });
    },

    async *list(keyPrefix, o) {
      const listed = prefix + checkPrefix(keyPrefix);
      const isListed = o?.includeForeign ? staysInStore : isValidKey;
      let token = '';
      do {
        const page = await call('list', listed, o, () =>
          client.listObjectsV2Query(bucket, listed, token, '', listPageMax, ''),
        );
        for (const { name, size, lastModified: modified } of page.objects as ListedObject[]) {
          const key = name?.slice(prefix.length);
          if (key !== undefined && isListed(key)) yield { key, size, modified };
        }
        token = page.isTruncated ? page.nextContinuationToken : '';
      } while (token !== '');
    },

    delete: async (keys, o) => {
      const names = keys.map((key) => (staysInStore(key) ? prefix + key : nameOf(key)));
      await deleteObjects(
        { client, bucket, hasBatches: !isGoogle(), call: (name, send) => call('delete', name, o, send) },
        names,
      );
    },

    deleteAbandonedUploads: async (before, o) => {
      let deleted = 0;
      let [key, upload] = ['', ''];
      do {
        const page = await call('list uploads', prefix, o, () =>
          client.listIncompleteUploadsQuery(bucket, prefix, key, upload, ''),
        );
        for (const { key: name, uploadId, initiated } of page.uploads) {
          if (initiated >= before) continue;
          await call('abort', name, o, () => client.abortMultipartUpload(bucket, name, encodeURIComponent(uploadId)));
          deleted++;
        }
        [key, upload] = page.isTruncated ? [page.nextKeyMarker, page.nextUploadIdMarker] : ['', ''];
      } while (key !== '');
      return deleted;
    },

    uri: (key) => uriOf(nameOf(key)),

    keyOf: (uri) => {
      const start = `${bucket}/${prefix}`;
      const path = uri.replace(/^s3[an]?:\/\//, '');
      if (path === uri || !path.startsWith(start)) {
        throw new ObjectStoreError('INVALID_KEY', `not in s3://${start}: ${uri}`);
      }
      return checkKey(path.slice(start.length));
    },

    ready: async (o) => {
      try {
        await call('open', '', o, open, { throttledAttemptsMax: 1 });
      } catch (error) {
        if (!(error instanceof ObjectStoreError && error.code === 'THROTTLED')) throw error;
      }
    },

    close: async () => {
      await Promise.all(cleanUps);
      transport.agent.destroy();
    },

    signer: credentials && createS3Signer({ ...options, endpoint, region, pathStyle, bucket, prefix, credentials }),
  };

  async function open(attempt: Attempt): Promise<void> {
    const exists = await client.bucketExists(bucket).catch(async (error) => {
      // The answer to a HEAD request has no body, so another request is needed to learn why it was refused.
      if ((attempt.answer?.status ?? 0) < 400) throw error;
      await client.listObjectsV2Query(bucket, prefix, '', '', 1, '');
      return true;
    });
    if (exists) return;
    if (!options.createBucket) throw new ObjectStoreError('NOT_FOUND', `there is no bucket ${bucket}`);
    await client.makeBucket(bucket, region).catch((error) => {
      if (!/^BucketAlready/.test(error?.code)) throw error;
    });
  }
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

async function readBody(response: IncomingMessage, onProgress: GetOptions['onProgress']): Promise<Uint8Array> {
  const { 'content-length': announced, 'content-range': range, etag = '' } = response.headers;
  const size = Number(response.statusCode === 206 ? range?.split('/')[1] : announced);
  const object = { size: Number.isNaN(size) ? Infinity : size, etag };
  onProgress?.(object);
  if (announced === undefined) return new Uint8Array(await arrayBuffer(response));
  // Each chunk is copied when it arrives, so that it doesn't survive until a full garbage collection.
  const bytes = Buffer.allocUnsafeSlow(Number(announced));
  let received = 0;
  for await (const chunk of response) {
    received += (chunk as Buffer).copy(bytes, received);
    onProgress?.(object);
  }
  checkLength(response, received);
  return new Uint8Array(bytes.buffer, 0, received);
}

/** An answer that was cut short is an error, even if the connection was closed properly. */
function checkLength(response: IncomingMessage, received: number): void {
  const announced = response.headers['content-length'];
  if (announced !== undefined && Number(announced) !== received) {
    throw new ObjectStoreError('UNAVAILABLE', `the response ended after ${received} of ${announced} bytes`);
  }
}
