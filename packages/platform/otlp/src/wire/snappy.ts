// Prometheus' and Loki's clients compress requests in Snappy's block format.
import * as codecs from '@signaldb/codecs';
import { OtlpDecodeError } from '../errors.ts';

const damaged = (problem: string) =>
  new OtlpDecodeError(`the body is not in snappy's block format: ${problem}. The framed format is not accepted`);

/** The size of a body when it is decompressed. @throws OtlpDecodeError */
export const snappySize = (body: Uint8Array): number => codecs.snappySize(body, damaged);

/** Decompresses a body. The caller checks `snappySize` against its limit first. @throws OtlpDecodeError */
export const decompressSnappy = (body: Uint8Array, scratch?: Buffer): Buffer =>
  codecs.decompressSnappy(body, damaged, scratch);

export { compressSnappy } from '@signaldb/codecs';
