// Takes protobuf messages apart without decoding their content, so that what is imported keeps all of its bytes.
import { WireReader, WireWriter } from '@signaldb/otlp';

/** A field that has bytes, a string or a message. */
export interface Field {
  readonly number: number;
  readonly value: Buffer;
  /** The field with its tag and its length. */
  readonly encoded: Buffer;
}

/** The length-delimited fields of a message. @throws WireError */
export function* fieldsOf(message: Buffer): Generator<Field> {
  const wire = new WireReader(message);
  while (wire.pos < wire.size) {
    const start = wire.pos;
    const tag = wire.tag(wire.size);
    if ((tag & 7) !== 2) {
      wire.skip(tag, wire.size);
      continue;
    }
    const end = wire.length(wire.size) + wire.pos;
    yield { number: tag >>> 3, value: message.subarray(wire.pos, end), encoded: message.subarray(start, end) };
    wire.pos = end;
  }
}

/** The values of a repeated field. */
export const valuesOf = (message: Buffer, number: number): Buffer[] =>
  [...fieldsOf(message)].filter((field) => field.number === number).map(({ value }) => value);

/** A copy of a message in which a length-delimited field has another value. An empty value removes the field. */
export function withField(message: Buffer, number: number, value: Uint8Array): Buffer {
  const old = [...fieldsOf(message)].find((field) => field.number === number)?.encoded;
  const start = old ? old.byteOffset - message.byteOffset : message.length;
  const field = new WireWriter();
  if (value.length > 0) field.bytes(number, value);
  return Buffer.concat([message.subarray(0, start), field.written, message.subarray(start + (old?.length ?? 0))]);
}

/** Reads the 64-bit field `number` of the message that lies between `wire.pos` and `end`, rounded to a double. Default: 0. */
export function readInteger(wire: WireReader, end: number, number: number): number {
  let value = 0;
  while (wire.pos < end) {
    const tag = wire.tag(end);
    wire.skip(tag, end);
    // Skipping a varint or a fixed64 leaves it in `hi` and `lo`.
    if (tag >>> 3 === number) value = wire.hi * 2 ** 32 + (wire.lo >>> 0);
  }
  return value;
}
