import type { OutgoingHttpHeaders } from 'node:http2';
import type { GrpcLogger } from '../logger.ts';
import { GrpcError } from './grpc-error.ts';
import type { Metadata } from './metadata.ts';
import { percentEncode } from './percent-encoding.ts';
import { isStatus, Status } from './status.ts';

// Trailers count as headers. If they exceed the client's limit, the whole status is lost.
const messageLengthMax = 4 << 10;

/** The trailers that end a call. */
export function statusTrailers(
  error: GrpcError | undefined,
  trailers: Metadata | undefined,
  errorMetadata?: Metadata,
): OutgoingHttpHeaders {
  const headers: Record<string, string | string[]> = {};
  trailers?.addTo(headers);
  if (!error) {
    headers['grpc-status'] = '0';
    return headers;
  }
  error.metadata?.addTo(headers);
  errorMetadata?.addTo(headers);
  headers['grpc-status'] = String(error.code);
  if (error.details) headers['grpc-message'] = percentEncode(error.details, messageLengthMax);
  return headers;
}

/**
 * Converts what a handler threw to the error that the client gets. A GrpcError stays as it is. Anything else is logged
 * and becomes UNKNOWN.
 */
export function toGrpcError(thrown: unknown, path: string, logger: GrpcLogger): GrpcError {
  if (thrown instanceof GrpcError && thrown.code !== Status.OK) return thrown;
  if (isStatusError(thrown)) return new GrpcError(thrown.code, thrown.details);
  logger.error({ err: thrown, path }, 'A gRPC handler failed');
  return new GrpcError(Status.UNKNOWN, 'The server failed to answer; the reason is in its log output');
}

// Whether this is an error of a gRPC client. Handlers that call another server may pass such errors on.
function isStatusError(thrown: unknown): thrown is { code: number; details: string } {
  if (!(thrown instanceof Error)) return false;
  const { code, details } = thrown as { code?: unknown; details?: unknown };
  return isStatus(code) && code !== Status.OK && typeof details === 'string';
}
