import type { X509Certificate } from 'node:crypto';
import type { Metadata } from '../wire/metadata.ts';

/** A call, as its handler sees it. */
export interface ServerCall {
  /** `/package.Service/Method`. */
  readonly path: string;
  /** The metadata that the client sent. */
  readonly metadata: Metadata;
  /** The client's address and port, or `unix` if it uses a Unix socket. */
  readonly peer: string;
  /** The client's certificate, if it sent one (TLS option `requestCert`) that was signed by the server's `ca`. */
  readonly peerCertificate: X509Certificate | undefined;
  /**
   * Aborted when the answer is no longer needed: the client cancelled, the deadline passed, the connection was lost, or
   * the server closed. The reason is a GrpcError.
   */
  readonly signal: AbortSignal;
  /** When the client stops waiting. The server then ends the call with DEADLINE_EXCEEDED. */
  readonly deadline: Date | undefined;
  /** Metadata to send before the first response. Later changes have no effect. */
  readonly responseHeaders: Metadata;
  /** Metadata to send with the status. */
  readonly trailers: Metadata;
  /**
   * Whether the following responses are compressed, if the client supports it. False at first. To have any effect, it
   * must be set before the headers are sent.
   */
  compress: boolean;
  /** Sets the tenant whose share of the memory the call's messages use, see `RequestMemory`. For interceptors. */
  setTenant(tenant: string): void;
  /**
   * Call this when the request itself has proved that its sender may make it, if the method `isOpen`. Otherwise the server
   * limits how many calls the client may begin.
   */
  trust(): void;
  /** Calls `check` every second while the call is open. If it throws, the call ends with that error. Replaces an earlier check. */
  recheck(check: () => void): void;
  /** Sends `responseHeaders` now instead of with the first response. */
  sendHeaders(): void;
}

/** Called before the messages of a call are read, in the order of the list. Throws a GrpcError to refuse the call. */
export type Interceptor = (call: ServerCall) => void | Promise<void>;

/** The outcome of a call. `onCallEnd` gets one for each call. */
export interface CallReport {
  readonly path: string;
  readonly peer: string;
  readonly code: number;
  /** The message of the error; empty for OK. */
  readonly details: string;
  readonly durationMs: number;
  readonly requestMessages: number;
  readonly requestBytes: number;
  readonly responseMessages: number;
  readonly responseBytes: number;
  /** Set if the call has reused an open stream. */
  readonly isPooled?: boolean;
}
