import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';

const PREFIX = 'type.googleapis.com/arrow.flight.protocol.sql.';

/** A message of Flight SQL in a google.protobuf.Any. */
export interface SqlAny {
  /** The message's name without its package: `CommandStatementQuery`. */
  readonly name: string;
  readonly value: Uint8Array;
}

export function packAny({ name, value }: SqlAny): Uint8Array {
  return new BinaryWriter()
    .uint32(10)
    .string(PREFIX + name)
    .uint32(18)
    .bytes(value)
    .finish();
}

/** Returns undefined if the bytes aren't an Any with a Flight SQL message. Never throws. */
export function unpackAny(bytes: Uint8Array): SqlAny | undefined {
  let url = '';
  let value: Uint8Array = new Uint8Array(0);
  try {
    const reader = new BinaryReader(bytes);
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      if (tag === 10) url = reader.string();
      else if (tag === 18) value = reader.bytes();
      else reader.skip(tag & 7);
    }
  } catch {
    return undefined;
  }
  return url.startsWith(PREFIX) ? { name: url.slice(PREFIX.length), value } : undefined;
}
