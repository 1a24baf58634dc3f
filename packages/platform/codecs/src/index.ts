export { ByteCursor } from './byte-cursor.ts';
export { ByteSink } from './byte-sink.ts';
export { copyBytes } from './copy-bytes.ts';
export { decompressLz4Block } from './lz4-block.ts';
export { compressSnappy, decompressSnappy, snappySize } from './snappy.ts';
export { varintBytes, writeVarint } from './varint.ts';
