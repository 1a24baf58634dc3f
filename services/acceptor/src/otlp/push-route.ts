import type { IncomingHttpHeaders } from 'node:http';
import type { BodyEncoding } from './http-body.ts';

/**
 * A protocol other than OTLP on the HTTP listener. The listener authenticates the sender, finds its tenant and reads the
 * body within the limits. It sends errors as plain text, and 503 for everything that the sender should repeat.
 */
export interface PushRoute {
  /** The protocol's main path. It takes POST requests, and so do its aliases. */
  readonly path: string;
  /**
   * Checks the headers of a request before its body is read.
   * @throws HttpError
   */
  open(headers: IncomingHttpHeaders, url: string): Push;
}

/** One request of a {@link PushRoute}. */
export interface Push {
  /** How the listener decompresses the body. */
  readonly encoding: BodyEncoding;
  /**
   * Stores the request. Returns the headers of the answer, whose status is 204.
   * @throws Refusal, HttpError or OtlpDecodeError
   */
  readonly write: (tenant: string, body: Buffer) => Promise<Readonly<Record<string, string>> | undefined>;
}
