import { deepEqual } from 'node:assert/strict';
import { IpcError } from '../ipc/ipc-error.ts';
import { decodeIpcStream, encodeIpcStream } from '../ipc/ipc-stream.ts';
import { type PlainValue, plainColumns } from './plain-values.ts';

/** A stream that another implementation wrote, and the values that it contains according to that implementation. */
export interface ForeignStream {
  readonly name: string;
  /** In base64. */
  readonly stream: string;
  readonly columns?: readonly PlainValue[][];
  /** If set, the stream must be refused with an error that contains this text, the name of a type. */
  readonly refused?: string;
  /** The schema's custom metadata. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/**
 * Throws if the stream isn't decoded to its values, isn't refused with the expected error, or changes when it is
 * encoded again.
 */
export function checkForeignStream({ name, stream, columns, refused, metadata }: ForeignStream): void {
  const bytes = new Uint8Array(Buffer.from(stream, 'base64'));
  if (refused) {
    checkRefused(bytes, refused, name);
    return;
  }
  for (const copy of [aligned(bytes, 0), aligned(bytes, 3)]) {
    const decoded = decodeIpcStream(copy);
    const count = decoded.schema.fields.length;
    if (columns) deepEqual(plainColumns(count, decoded.batches), columns, `${name}: decoded to other values`);
    if (metadata) deepEqual(Object.fromEntries(decoded.schema.metadata), metadata, `${name}: other metadata`);
    const again = decodeIpcStream(Buffer.concat(encodeIpcStream(decoded)));
    deepEqual(String(again.schema), String(decoded.schema), `${name}: another schema after encoding`);
    deepEqual(
      plainColumns(count, again.batches),
      plainColumns(count, decoded.batches),
      `${name}: other values after encoding`,
    );
  }
}

function checkRefused(bytes: Uint8Array, words: string, name: string): void {
  try {
    decodeIpcStream(bytes);
  } catch (error) {
    if (error instanceof IpcError && error.message.includes(words)) return;
    throw new Error(`${name}: not rejected because of ${words}`, { cause: error });
  }
  throw new Error(`${name}: decoded, although it must be rejected because of ${words}`);
}

/** A copy that begins `by` bytes after a multiple of 8. */
function aligned(bytes: Uint8Array, by: number): Uint8Array {
  const copy = new Uint8Array(bytes.length + by).subarray(by);
  copy.set(bytes);
  return copy;
}
