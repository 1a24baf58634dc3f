// Writes the fields that all of OTLP's signals share. The generated encoders are too slow to load a database.
import type { WireWriter } from '@signaldb/otlp';

const scratch = Buffer.alloc(4096);

/** A string, or the bytes that it encodes, of at most 4,096 bytes. */
export function writeText(wire: WireWriter, field: number, text: string, encoding: BufferEncoding = 'utf8'): void {
  wire.range(field, scratch, 0, scratch.write(text, encoding));
}

/** A `KeyValue` with a string or an integer. */
export function writeAttribute(wire: WireWriter, field: number, key: string, value: string | number): void {
  const attribute = wire.open(field);
  writeText(wire, 1, key);
  const anyValue = wire.open(2);
  if (typeof value === 'number') wire.integerField(3, value);
  else writeText(wire, 1, value);
  wire.close(anyValue);
  wire.close(attribute);
}

/** A Unix time in nanoseconds. */
export function writeTime(wire: WireWriter, field: number, ns: bigint): void {
  wire.tag(field, 1);
  wire.fixed64(Number(BigInt.asIntN(32, ns)), Number(ns >> 32n));
}
