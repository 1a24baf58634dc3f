import { OtlpDecodeError } from '../errors.ts';
import { type MessageSpec, requests } from '../json/messages.ts';
import type { RejectedItems } from '../responses.ts';
import { convertJsonRequest } from './json-request.ts';
import { ignoredField, likelySignal, wrappedTrace } from './protobuf-shape.ts';
import { checkEntries } from './request-limits.ts';

/** The body of an export request, ready to be decoded. */
export interface ReadRequest {
  /** The request in standard protobuf. It may be the body itself, and it may still be invalid. */
  readonly protobuf: Uint8Array;
  /** Adds the likely cause to an error that decoding `protobuf` or `check` has thrown. */
  explain(error: unknown): unknown;
  /**
   * Checks the result of decoding, and returns the partial success for the client, if there is one.
   * @throws OtlpDecodeError if the body has data but yields no rows
   */
  check(decoded: { readonly rows: number; readonly rejected?: RejectedItems }): RejectedItems | undefined;
}

/** Reads the body of a new export request, and applies the limits. @throws OtlpDecodeError */
export function readRequest(request: MessageSpec, body: Uint8Array, encoding: 'protobuf' | 'json'): ReadRequest {
  const json = encoding === 'json' ? convertJsonRequest(request, body) : undefined;
  const protobuf = json?.protobuf ?? (request === requests.traces ? wrappedTrace(body) : undefined) ?? body;

  function explain(error: unknown): unknown {
    if (json || !(error instanceof OtlpDecodeError) || error.code !== 'INVALID') return error;
    const signal = likelySignal(request, protobuf);
    if (signal === undefined) return error;
    return new OtlpDecodeError(`${error.message}. The body seems to hold ${signal}; send them to /v1/${signal}`);
  }

  try {
    checkEntries(request, protobuf);
  } catch (error) {
    throw explain(error);
  }
  return {
    protobuf,
    explain,
    check({ rows, rejected }) {
      if (rows === 0) {
        const cause = rejected?.reason ?? (json ? json.ignored : ignoredField(request, protobuf));
        if (cause !== undefined) throw new OtlpDecodeError(`nothing was stored: ${cause}`);
      }
      if (json?.foreign === undefined) return rejected;
      const reasons = [...(rejected ? [rejected.reason] : []), `a part of the body was not stored: ${json.foreign}`];
      return { count: rejected?.count ?? 0, reason: reasons.join('; ') };
    },
  };
}
