import { readJsonPush } from './json-push.ts';
import { LogRequestWriter } from './log-request-writer.ts';
import { readProtobufPush } from './protobuf-push.ts';

/**
 * Converts an uncompressed push request to an ExportLogsServiceRequest in protobuf. Equal requests give equal bytes.
 * @throws OtlpDecodeError if any part of it is invalid
 */
export function pushToOtlp(body: Buffer, encoding: 'json' | 'protobuf'): Uint8Array {
  const out = new LogRequestWriter(body.length);
  if (encoding === 'json') readJsonPush(body, out);
  else readProtobufPush(body, out);
  return out.written;
}
