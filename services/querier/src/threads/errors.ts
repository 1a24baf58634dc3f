// Structured cloning keeps neither the class nor the fields of an error, and queries act on both.
import { GrpcError } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { WriterGoneError } from '../files/from-writer.ts';

export type SentError =
  | { readonly kind: 'grpc' | 'writer'; readonly code: number; readonly message: string }
  | { readonly kind: 'store'; readonly code: ObjectStoreError['code']; readonly message: string }
  | { readonly kind: 'other'; readonly message: string; readonly stack: string | undefined };

export function encodeError(thrown: unknown): SentError {
  const error = toGrpcError(thrown);
  if (error instanceof WriterGoneError) {
    const { code, details } = error.cause as GrpcError;
    return { kind: 'writer', code, message: details };
  }
  if (error instanceof GrpcError) return { kind: 'grpc', code: error.code, message: error.details };
  if (error instanceof ObjectStoreError) return { kind: 'store', code: error.code, message: error.message };
  const { message, stack } = error instanceof Error ? error : new Error(String(error));
  return { kind: 'other', message, stack };
}

export function decodeError(sent: SentError): Error {
  if (sent.kind === 'other') return Object.assign(new Error(sent.message), { stack: sent.stack });
  if (sent.kind === 'store') return new ObjectStoreError(sent.code, sent.message);
  const error = new GrpcError(sent.code, sent.message);
  return sent.kind === 'writer' ? new WriterGoneError(error) : error;
}
