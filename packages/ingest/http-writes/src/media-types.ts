type OtlpEncoding = 'protobuf' | 'json';

const encodings: ReadonlyMap<string, OtlpEncoding> = new Map([
  ['application/x-protobuf', 'protobuf'],
  ['application/protobuf', 'protobuf'],
  ['application/json', 'json'],
  ['application/x-ndjson', 'json'],
  ['application/ndjson', 'json'],
  ['application/jsonl', 'json'],
  ['application/jsonlines', 'json'],
]);

/** A content type without its parameters, in lower case. */
export function mediaType(contentType: string | undefined): string {
  return (contentType ?? '').split(';', 1)[0]!.trim().toLowerCase();
}

/** The encoding of an OTLP request with this content type. Undefined if the type isn't supported. */
export const otlpEncodingOf = (contentType: string | undefined): OtlpEncoding | undefined =>
  encodings.get(mediaType(contentType));

/** The content type of an OTLP response. */
export const otlpContentType = (encoding: OtlpEncoding): string =>
  encoding === 'json' ? 'application/json' : 'application/x-protobuf';
