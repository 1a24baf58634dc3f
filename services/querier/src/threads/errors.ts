// Queries act on the class and the fields of an error, so these have to survive the way between threads.

import { GrpcError } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import { DamagedFileError } from '@signaldb/parquet';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import type { ErrorCodec } from '@signaldb/runtime/threads';
import { WriterGoneError } from '../files/from-writer.ts';

type SentError =
  | { readonly kind: 'grpc' | 'writer'; readonly code: number; readonly message: string }
  | { readonly kind: 'store'; readonly code: ObjectStoreError['code']; readonly message: string }
  | { readonly kind: 'damaged'; readonly uri: string; readonly reason: string }
  | { readonly kind: 'other'; readonly message: string; readonly stack: string | undefined };

export const queryErrors: ErrorCodec<SentError> = { encode, decode };

function encode(thrown: unknown): SentError {
  const error = toGrpcError(thrown);
  if (error instanceof WriterGoneError) {
    const { code, details } = error.cause as GrpcError;
    return { kind: 'writer', code, message: details };
  }
  if (error instanceof GrpcError) return { kind: 'grpc', code: error.code, message: error.details };
  if (error instanceof ObjectStoreError) return { kind: 'store', code: error.code, message: error.message };
  if (error instanceof DamagedFileError) return { kind: 'damaged', uri: error.uri, reason: error.reason };
  const { message, stack } = error instanceof Error ? error : new Error(String(error));
  return { kind: 'other', message, stack };
}

function decode(sent: SentError): Error {
  if (sent.kind === 'other') return Object.assign(new Error(sent.message), { stack: sent.stack });
  if (sent.kind === 'damaged') return new DamagedFileError(sent.uri, sent.reason);
  if (sent.kind === 'store') return new ObjectStoreError(sent.code, sent.message);
  const error = new GrpcError(sent.code, sent.message);
  return sent.kind === 'writer' ? new WriterGoneError(error) : error;
}
