import type { ExportService } from './export-service.ts';
import { WireWriter } from './wire/writer.ts';

/** Items that were rejected while the rest of the request was accepted. */
export interface RejectedItems {
  readonly count: number;
  /** What is wrong with the first one. */
  readonly reason: string;
}

/**
 * The answer to an export request (Export…ServiceResponse). If nothing was rejected, it is the empty message: OTLP
 * requires `partial_success` to be unset after a full success (https://opentelemetry.io/docs/specs/otlp/#full-success).
 */
export function encodeExportResponse(
  { rejectedField }: Pick<ExportService, 'rejectedField'>,
  encoding: 'protobuf' | 'json',
  rejected?: RejectedItems,
): Uint8Array {
  if (encoding === 'json') {
    const partialSuccess = rejected && {
      [rejectedField]: String(rejected.count),
      errorMessage: rejected.reason,
    };
    return utf8(JSON.stringify({ partialSuccess }));
  }
  if (!rejected) return new Uint8Array(0);
  const out = new WireWriter();
  const partialSuccess = out.open(1);
  out.tag(1, 0);
  out.varint64(rejected.count | 0, Math.floor(rejected.count / 0x1_0000_0000));
  out.bytes(2, utf8(rejected.reason));
  out.close(partialSuccess);
  return out.finish();
}

/**
 * A `google.rpc.Status`, which is the body of errors in OTLP/HTTP and the value of gRPC's `grpc-status-details-bin`.
 */
export interface RpcStatus {
  /** A gRPC status code. */
  readonly code: number;
  readonly message: string;
  /** When the client may try again. It is sent as a `google.rpc.RetryInfo`. */
  readonly retryDelayMs?: number;
}

const RETRY_INFO = 'type.googleapis.com/google.rpc.RetryInfo';

/** Encodes a status in the encoding of the request (https://opentelemetry.io/docs/specs/otlp/#failures-1). */
export function encodeStatus(status: RpcStatus, encoding: 'protobuf' | 'json'): Uint8Array {
  const { code, message, retryDelayMs } = status;
  if (encoding === 'json') {
    const details =
      retryDelayMs === undefined ? undefined : [{ '@type': RETRY_INFO, retryDelay: `${retryDelayMs / 1000}s` }];
    return utf8(JSON.stringify({ code, message, details }));
  }
  const out = new WireWriter();
  out.tag(1, 0);
  out.varint32(code);
  out.bytes(2, utf8(message));
  if (retryDelayMs !== undefined) {
    const any = out.open(3);
    out.bytes(1, utf8(RETRY_INFO));
    const retryInfo = out.open(2);
    const delay = out.open(1);
    out.tag(1, 0);
    out.varint32(Math.floor(retryDelayMs / 1000));
    out.tag(2, 0);
    out.varint32(Math.round((retryDelayMs % 1000) * 1e6));
    out.close(delay);
    out.close(retryInfo);
    out.close(any);
  }
  return out.finish();
}

function utf8(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
