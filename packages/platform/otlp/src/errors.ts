/**
 * Why an OTLP request was refused. `INVALID`: it isn't valid OTLP. `TOO_LARGE`: it would take more memory than allowed
 * once decoded.
 */
export type OtlpErrorCode = 'INVALID' | 'TOO_LARGE';

/**
 * An OTLP request was refused as a whole. The message names the invalid field by its path in OTLP's JSON names
 * (`resourceSpans[0].scopeSpans[1].spans[3].name: …`), for protobuf too.
 */
export class OtlpDecodeError extends Error {
  readonly code: OtlpErrorCode;

  constructor(message: string, code: OtlpErrorCode = 'INVALID') {
    super(message);
    this.name = 'OtlpDecodeError';
    this.code = code;
  }
}

/** An error at a byte of a protobuf message. Callers that know the message's type turn the offset into a path. */
export class WireError extends Error {
  readonly offset: number;
  readonly code: OtlpErrorCode;

  constructor(message: string, offset: number, code: OtlpErrorCode = 'INVALID') {
    super(message);
    this.name = 'WireError';
    this.offset = offset;
    this.code = code;
  }
}
