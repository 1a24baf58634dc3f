import { hash, randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { addAbortSignal, type Readable } from 'node:stream';
import type { BlobItem, BlockBlobClient, ContainerClient } from '@azure/storage-blob';
import { orAborted } from '@signaldb/runtime/async';
import { checkKey, checkPrefix, isValidKey, staysInStore } from '../keys.ts';
import { localError } from '../local-errors.ts';
import {
  type CallOptions,
  type GetOptions,
  type ObjectBody,
  type ObjectStore,
  ObjectStoreError,
} from '../object-store.ts';
import { defaultRetryPolicy, type RetryPolicy, withRetries } from '../retry.ts';
import { writeThenRename } from '../write-then-rename.ts';
import { type AzureAccess, type AzureError, azureClient, azureError } from './azure-client.ts';
import { type AzureUrl, formatAzureUrl, parseAzureUrl } from './azure-url.ts';

export interface AzureStoreOptions extends AzureAccess {
  /** Whether `ready` creates a missing container. Default false. */
  readonly createBucket?: boolean | undefined;
  /** A request is aborted if nothing was received for this time. An upload gets more, by its size. Default 10 s. */
  readonly silenceMsMax?: number | undefined;
  readonly retry?: Partial<RetryPolicy> | undefined;
  /** Larger files are uploaded in blocks, each of which is held in memory. Default 16 MiB. */
  readonly partBytesMax?: number | undefined;
}

/** One attempt of a request. */
interface Attempt {
  readonly container: ContainerClient;
  readonly blob: BlockBlobClient;
  readonly abortSignal: AbortSignal;
  /** Restarts the wait for a sign of life. */
  onProgress(): void;
}

interface RequestOptions extends CallOptions {
  readonly retry?: Partial<RetryPolicy>;
  readonly uploadBytes?: number;
}

const uploadBytesPerMsMin = 250;
const deletesAtOnce = 32;

/** Stores objects as block blobs in a container of Azure Blob Storage, with or without a hierarchical namespace. */
export function createAzureStore(url: AzureUrl, options: AzureStoreOptions): ObjectStore {
  const { silenceMsMax = 10_000, partBytesMax = 16 << 20 } = options;
  const prefix = url.path ? `${checkKey(url.path.replace(/\/+$/, ''))}/` : '';
  const client = azureClient(url, options);
  const nameOf = (key: string) => prefix + checkKey(key);
  const uriOf = (path: string) => formatAzureUrl({ ...url, path });
  let isClosed = false;

  async function call<T>(
    what: string,
    name: string,
    o: RequestOptions | undefined,
    send: (attempt: Attempt) => Promise<T>,
  ): Promise<T> {
    const container = await client();
    const blob = container.getBlockBlobClient(name);
    const policy = { ...defaultRetryPolicy, ...options.retry, ...o?.retry };
    const waitMs = Math.round(silenceMsMax + (o?.uploadBytes ?? 0) / uploadBytesPerMsMin);
    return withRetries(policy, o?.signal, `${what} ${uriOf(name)}`, async (signal) => {
      if (isClosed) throw new ObjectStoreError('FAILED', `cannot ${what} ${uriOf(name)}: the store is closed`);
      const ended = new AbortController();
      using timer = setTimeout(() => ended.abort(new Error(`no response for ${waitMs} ms`)), waitMs);
      const abortSignal = AbortSignal.any([signal, ended.signal]);
      try {
        // The wait for a token doesn't end with the signal.
        return await orAborted(send({ container, blob, abortSignal, onProgress: () => timer.refresh() }), abortSignal);
      } catch (error) {
        ended.abort(); // An unread response would keep its connection.
        throw azureError(error as AzureError, what, uriOf(name));
      }
    });
  }

  /** The blocks become the blob in one step. Their ids are random, so that two uploads of one name never mix. */
  async function putBlocks(name: string, path: string, o: CallOptions | undefined): Promise<void> {
    const ids: string[] = [];
    for await (const block of createReadStream(path, { highWaterMark: partBytesMax })) {
      const id = btoa(randomUUID());
      ids.push(id);
      await call('put', name, { ...o, uploadBytes: block.length }, ({ blob, abortSignal }) =>
        blob.stageBlock(id, block, block.length, { abortSignal, ...checksumOf(block) }),
      );
    }
    await call('put', name, o, ({ blob, abortSignal }) => blob.commitBlockList(ids, { abortSignal }));
  }

  async function put(name: string, body: ObjectBody, o: CallOptions | undefined): Promise<void> {
    if ('path' in body && (await stat(body.path)).size > partBytesMax) return putBlocks(name, body.path, o);
    const bytes = await bytesOf(body);
    await call('put', name, { ...o, uploadBytes: bytes.length }, ({ blob, abortSignal }) =>
      blob.upload(bytes, bytes.length, { abortSignal, ...checksumOf(bytes) }),
    );
  }

  async function putIfAbsent(name: string, body: ObjectBody, o: CallOptions | undefined): Promise<boolean> {
    const bytes = await bytesOf(body);
    // A second attempt could find the object of a first one whose response was lost.
    return call('put', name, { ...o, uploadBytes: bytes.length, retry: { attemptsMax: 1 } }, ({ blob, abortSignal }) =>
      blob.upload(bytes, bytes.length, { abortSignal, ...checksumOf(bytes), conditions: { ifNoneMatch: '*' } }).then(
        () => true,
        (error: AzureError) =>
          error.code === 'BlobAlreadyExists' || error.statusCode === 412 ? false : Promise.reject(error),
      ),
    );
  }

  const rejectPut = (key: string) => (error: unknown) => Promise.reject(localError(error, 'put', uriOf(nameOf(key))));

  return {
    put: async (key, body, o) => put(nameOf(key), body, o).catch(rejectPut(key)),
    putIfAbsent: async (key, body, o) => putIfAbsent(nameOf(key), body, o).catch(rejectPut(key)),

    async get(key, o) {
      const range = o?.range;
      if (range && (range.offset < 0 || range.length <= 0))
        throw new ObjectStoreError('INVALID_RANGE', `no bytes ${range.offset}+${range.length}`);
      return call('get', nameOf(key), o, async (attempt) => {
        const { length, chunks } = await openBlob(attempt, o);
        const bytes = Buffer.allocUnsafeSlow(length);
        let received = 0;
        for await (const chunk of chunks) received += chunk.copy(bytes, received);
        // Azurite sends an empty response for a range that begins at the end.
        if (range && length === 0) throw new ObjectStoreError('INVALID_RANGE', `${key} ends before ${range.offset}`);
        return new Uint8Array(bytes.buffer, 0, received);
      });
    },

    download: async (key, path, o) =>
      call('get', nameOf(key), o, (attempt) =>
        writeThenRename(path, async (partial) => writeFile(partial, (await openBlob(attempt)).chunks, { flag: 'wx' })),
      ),

    stat: async (key, o) =>
      call('stat', nameOf(key), o, async ({ blob, abortSignal }) => {
        const found = await blob.getProperties({ abortSignal });
        if (isDirectory(found)) throw new ObjectStoreError('NOT_FOUND', `${uriOf(nameOf(key))} is a directory`);
        return { key, size: found.contentLength!, modified: found.lastModified! };
      }),

    async *list(keyPrefix, o) {
      const listed = prefix + checkPrefix(keyPrefix);
      const isListed = o?.includeForeign ? staysInStore : isValidKey;
      let continuationToken = '';
      do {
        const { value: page } = await call('list', listed, o, ({ container, abortSignal }) =>
          container
            .listBlobsFlat({ prefix: listed, includeMetadata: true, abortSignal })
            .byPage({ maxPageSize: 1000, ...(continuationToken && { continuationToken }) })
            .next(),
        );
        for (const item of page.segment.blobItems as BlobItem[]) {
          const key = item.name.slice(prefix.length);
          const { contentLength: size = 0, lastModified: modified } = item.properties;
          if (isListed(key) && !isDirectory(item)) yield { key, size, modified };
        }
        continuationToken = page.continuationToken ?? '';
      } while (continuationToken !== '');
    },

    async delete(keys, o) {
      const names = keys.map((key) => (staysInStore(key) ? prefix + key : nameOf(key)));
      let rejection: unknown;
      const deleteOne = (name: string) =>
        call('delete', name, o, deleteBlob).catch((error) => {
          // A blob with a lease or a legal hold doesn't keep the others.
          if (!(error instanceof ObjectStoreError && error.code === 'FAILED')) throw error;
          rejection ??= error;
        });
      while (names.length > 0) await Promise.all(names.splice(0, deletesAtOnce).map(deleteOne));
      if (rejection) throw rejection;
    },

    deleteAbandonedUploads: async () => 0, // Azure discards uncommitted blocks after a week.

    uri: (key) => uriOf(nameOf(key)),

    keyOf(uri) {
      const parsed = parseAzureUrl(uri);
      if (!parsed || !formatAzureUrl(parsed).startsWith(uriOf(prefix)))
        throw new ObjectStoreError('INVALID_KEY', `not in ${uriOf(prefix)}: ${uri}`);
      return checkKey(parsed.path.slice(prefix.length));
    },

    async ready(o) {
      // A container's SAS token may list its blobs, but not read its properties.
      const open = ({ container, abortSignal }: Attempt): Promise<unknown> =>
        options.createBucket
          ? container.createIfNotExists({ abortSignal })
          : container.listBlobsFlat({ prefix, abortSignal }).byPage({ maxPageSize: 1 }).next();
      await call('open', '', { ...o, retry: { throttledAttemptsMax: 1 } }, open).catch((error) => {
        if (!(error instanceof ObjectStoreError && error.code === 'THROTTLED')) throw error;
      });
    },

    async close() {
      isClosed = true;
    },
  };
}

/** Names snapshots only if there are any, because not every kind of account supports them. */
const deleteBlob = ({ blob, abortSignal }: Attempt): Promise<unknown> =>
  blob.deleteIfExists({ abortSignal }).catch((error: AzureError) => {
    if (error.code !== 'SnapshotsPresent') throw error;
    return blob.deleteIfExists({ abortSignal, deleteSnapshots: 'include' });
  });

/** Azure rejects an upload that doesn't match. A block takes the first option, and a whole blob the second. */
function checksumOf(bytes: Buffer) {
  const md5 = hash('md5', bytes, 'buffer');
  return { transactionalContentMD5: md5, blobHTTPHeaders: { blobContentMD5: md5 } };
}

const bytesOf = async (body: ObjectBody): Promise<Buffer> =>
  'path' in body ? readFile(body.path) : Buffer.from(body.buffer, body.byteOffset, body.byteLength);

/** An account with a hierarchical namespace shows its directories as empty blobs. */
const isDirectory = ({ metadata }: Pick<BlobItem, 'metadata'>): boolean => String(metadata?.hdi_isfolder) === 'true';

/** Begins a download. Its chunks end with an error if the response is cut short. */
async function openBlob({ blob, abortSignal, onProgress }: Attempt, o?: GetOptions) {
  const response = await blob.download(o?.range?.offset ?? 0, o?.range?.length, { abortSignal, maxRetryRequests: 0 });
  const { contentLength: length = 0, contentRange, etag = '' } = response;
  // It may fail before it is read, which the loop below then reports.
  const body = addAbortSignal(
    abortSignal,
    (response.readableStreamBody as Readable).on('error', () => {}),
  );
  const object = { size: Number(contentRange?.split('/')[1] ?? length), etag };
  o?.onProgress?.(object);
  async function* chunks(): AsyncGenerator<Buffer> {
    let received = 0;
    for await (const chunk of body) {
      received += chunk.length;
      onProgress();
      o?.onProgress?.(object);
      yield chunk;
    }
    if (received !== length) throw new Error(`the response ended after ${received} of ${length} bytes`);
  }
  return { length, chunks: chunks() };
}
