import type { RejectedItems } from '@signaldb/otlp';
import { readJsonPush } from './json-push.ts';
import { LogRequestWriter } from './log-request-writer.ts';
import { readProtobufPush } from './protobuf-push.ts';
import { Rejections } from './rejections.ts';

export interface ConvertedPush {
  /** An ExportLogsServiceRequest in protobuf with the valid entries. Equal requests give equal bytes. */
  readonly otlp: Uint8Array;
  /** The invalid streams and entries, which were left out. */
  readonly rejected: RejectedItems | undefined;
}

/**
 * Converts an uncompressed push request.
 * @throws OtlpDecodeError if it isn't well-formed JSON or protobuf, or is too large
 */
export function pushToOtlp(body: Buffer, encoding: 'json' | 'protobuf'): ConvertedPush {
  const [out, rejections] = [new LogRequestWriter(body.length), new Rejections()];
  if (encoding === 'json') readJsonPush(body, out, rejections);
  else readProtobufPush(body, out, rejections);
  return { otlp: out.written, rejected: rejections.summary };
}
