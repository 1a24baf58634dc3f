import type { Metadata } from './metadata.ts';
import { statusName } from './status.ts';

/**
 * The error of a call. If a handler throws one, the client gets it unchanged. Anything else that a handler throws is
 * logged, and the client gets UNKNOWN without the message.
 */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  /** One of `Status`. */
  readonly code: number;
  /** The message for the client: `grpc-message`. */
  readonly details: string;
  /** Sent with the status. The key `grpc-status-details-bin` contains a `google.rpc.Status`. */
  readonly metadata: Metadata | undefined;

  constructor(code: number, details: string, metadata?: Metadata, options?: ErrorOptions) {
    super(`${statusName(code)}: ${details}`, options);
    this.code = code;
    this.details = details;
    this.metadata = metadata;
  }
}
