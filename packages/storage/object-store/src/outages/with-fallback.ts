import { writeFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { orAborted, orAfter, succeeds } from '@signaldb/runtime/async';
import {
  type ByteRange,
  type GetOptions,
  isStoreFailure,
  type ObjectStore,
  ObjectStoreError,
} from '../object-store.ts';
import { writeThenRename } from '../write-then-rename.ts';

/** A copy of an object outside the store. */
export interface ObjectCopy {
  readonly size: number;
  read(range?: ByteRange): AsyncIterable<Uint8Array>;
}

/** A place with copies of objects that never change. */
export interface CopySource {
  /** Never rejects. */
  find(key: string): Promise<ObjectCopy | undefined>;
}

/** How long a copy is looked for before the caches in front of the store are tried. */
const copyMsMax = 500;
/** How long these may take for an optional object. */
const optionalCacheMsMax = 50;

/** Returns a store whose `get`, `stat` and `download` use copies while the store fails. It needs the store's `health`. */
export function withFallback(store: ObjectStore, copies: CopySource): ObjectStore {
  const { health } = store;
  if (!health) return store;

  const read = async <T>(
    key: string,
    { isOptional, signal }: GetOptions = {},
    fromStore: () => Promise<T>,
    fromCopy: (copy: ObjectCopy) => Promise<T>,
  ): Promise<T> => {
    let reading = health.isFailing ? undefined : fromStore();
    try {
      if (reading) return await health.unlessFailing(reading);
    } catch (error) {
      if (!isStoreFailure(error)) throw error;
    }
    const finding = copies.find(key);
    if (!isOptional && (await orAfter(finding, copyMsMax, 'late')) === 'late') {
      // A writer may be frozen, and a cache before the store may have the bytes.
      reading ??= fromStore();
      if (await Promise.race([succeeds(reading), finding.then(() => false)])) return reading;
    }
    const copy = await orAborted(isOptional ? orAfter(finding, copyMsMax) : finding, signal);
    try {
      if (copy) return await fromCopy(copy);
    } catch (error) {
      // Otherwise the copy is gone, which says nothing about the object.
      if (error instanceof ObjectStoreError && error.code === 'INVALID_RANGE') throw error;
    }
    if (!isOptional) return reading ?? fromStore();
    const cached = await orAfter(reading ?? fromStore(), optionalCacheMsMax);
    if (cached === undefined) throw new ObjectStoreError('UNAVAILABLE', `no response for ${store.uri(key)}`);
    return cached;
  };

  return {
    ...store,
    get: (key, o) =>
      read(
        key,
        o,
        () => store.get(key, o),
        (copy) => bytesOf(key, copy, o?.range),
      ),
    stat: (key, o) =>
      read(
        key,
        o,
        () => store.stat(key, o),
        async ({ size }) => ({ key, size, modified: new Date() }),
      ),
    async download(key, path, o) {
      // A late response of the store must not replace the file, which the caller may have changed or deleted by then.
      const done = new AbortController();
      const signal = o?.signal ? AbortSignal.any([o.signal, done.signal]) : done.signal;
      await read(
        key,
        o,
        () => store.download(key, path, { signal }),
        (copy) => writeThenRename(path, (partial) => writeFile(partial, copy.read()).then(() => done.abort())),
      );
    },
  };
}

async function bytesOf(key: string, copy: ObjectCopy, range: ByteRange | undefined): Promise<Uint8Array> {
  if (range && (range.offset < 0 || range.length <= 0 || range.offset >= copy.size))
    throw new ObjectStoreError('INVALID_RANGE', `${key} has ${copy.size} bytes, and none from ${range.offset}`);
  return buffer(copy.read(range && { offset: range.offset, length: Math.min(range.length, copy.size) }));
}
