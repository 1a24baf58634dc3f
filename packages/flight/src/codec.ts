// Only the codec, without the server, the client and their dependencies, for threads and processes that only encode or
// decode messages.
export { decodeIpcStream, encodeIpcStream } from './ipc/ipc-stream.ts';
export { recordBatchOf } from './ipc/record-batch.ts';
export { decodeSchemaBytes, encodeSchemaBytes } from './ipc/schema-bytes.ts';
export { FlightDataDecoder } from './stream/decode.ts';
export { type EncodedMessage, type EncodeOptions, FlightDataEncoder } from './stream/encode.ts';
