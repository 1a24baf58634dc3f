export { OtlpDecodeError, WireError } from './errors.ts';
export type { ExportService } from './export-service.ts';
export {
  anyValue,
  entityRef,
  type FieldSpec,
  keyValue,
  type MessageSpec,
  messages,
  requests,
} from './json/messages.ts';
export { decimalOf, doubleOf } from './json/numbers.ts';
export { pathAt } from './json/path.ts';
export { parseSampleLine, type SampleLine, writeSeries } from './json/sample-lines.ts';
export { type JsonObject, type JsonValue, toJson } from './json/to-json.ts';
export { toProtobuf, writeJson } from './json/to-protobuf.ts';
export { writeLabel, writeSample } from './remote-write.ts';
export { type ReadRequest, readRequest } from './request/read-request.ts';
export { encodeExportResponse, encodeStatus, type RejectedItems, type RpcStatus } from './responses.ts';
export { WireReader } from './wire/reader.ts';
export { compressSnappy, decompressSnappy, snappySize } from './wire/snappy.ts';
export { validUtf8, wellFormedUtf8 } from './wire/utf8.ts';
export { WireWriter } from './wire/writer.ts';
