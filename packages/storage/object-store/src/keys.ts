import { ObjectStoreError } from './object-store.ts';

const keyBytesMax = 1024;
const segmentBytesMax = 255;

/**
 * Throws INVALID_KEY unless `key` is valid. A key is a path of names without a leading, trailing or double slash, `.`,
 * `..`, control characters or backslashes. It has at most 1024 bytes, and each name at most 255. Such keys mean the
 * same on a disk and in S3. Top-level names that begin with `.` are reserved for the local store.
 */
export function checkKey(key: string): string {
  const wrong = whatIsWrong(key);
  if (wrong !== undefined) {
    throw new ObjectStoreError('INVALID_KEY', `invalid object key (${wrong}): ${JSON.stringify(key.slice(0, 200))}`);
  }
  return key;
}

export const isValidKey = (key: string): boolean => whatIsWrong(key) === undefined;

/**
 * Whether a name that another program gave an object in S3 stays below the store's prefix, however a server reads it. It
 * needn't be a valid key: pyarrow, for example, marks folders with empty objects whose names end with a slash.
 */
export const staysInStore = (name: string): boolean => name !== '' && !/(^|[/\\])\.\.?($|[/\\])/.test(name);

/** Each read checks its key, and nearly all keys are like this. */
const plainKey = /^[\w=-][\w=.-]{0,254}(?:\/[\w=-][\w=.-]{0,254})*$/;

function whatIsWrong(key: string): string | undefined {
  if (key.length <= keyBytesMax && plainKey.test(key)) return undefined;
  if (key.length === 0) return 'empty';
  if (Buffer.byteLength(key) > keyBytesMax) return `longer than ${keyBytesMax} bytes`;
  if (hasControlCharacter(key) || key.includes('\\')) return 'has a control character or a backslash';
  if (key.startsWith('.')) return 'begins with a dot';
  for (const segment of key.split('/')) {
    if (segment === '') return 'has an empty name';
    if (segment === '.' || segment === '..') return `has the name "${segment}"`;
    if (Buffer.byteLength(segment) > segmentBytesMax) return `has a name longer than ${segmentBytesMax} bytes`;
  }
  return undefined;
}

export function hasControlCharacter(key: string): boolean {
  for (let i = 0; i < key.length; i++) {
    const code = key.charCodeAt(i);
    if (code < 0x20 || code === 0x7f) return true;
  }
  return false;
}

/** Throws INVALID_KEY if `prefix` could lead out of the store. The empty prefix stands for all objects. */
export function checkPrefix(prefix: string): string {
  const wrong =
    hasControlCharacter(prefix) || prefix.includes('\\') || prefix.startsWith('/') || prefix.startsWith('.')
      ? true
      : prefix.split('/').some((segment) => segment === '.' || segment === '..');
  if (wrong) throw new ObjectStoreError('INVALID_KEY', `invalid key prefix: ${JSON.stringify(prefix.slice(0, 200))}`);
  return prefix;
}
