import { writeVarint } from '@signaldb/codecs';

/**
 * An encoded protobuf message in parts. Its bytes are copied only when the parts are joined, however deep they are nested. The generated
 * encoders copy them once for each level, which costs more than anything else for large commands.
 */
export class Parts {
  readonly all: Uint8Array[] = [];
  length = 0;

  /** Adds fields that are encoded already. */
  add(encoded: Uint8Array): this {
    this.all.push(encoded);
    this.length += encoded.length;
    return this;
  }

  /** Adds a field of bytes, or one with a message. */
  field(number: number, content: Uint8Array | Parts): this {
    this.add(head(number, content.length));
    if (!(content instanceof Parts)) return this.add(content);
    for (const part of content.all) this.all.push(part);
    this.length += content.length;
    return this;
  }

  join(): Buffer {
    return Buffer.concat(this.all, this.length);
  }
}

/** What precedes the content of a field: its number with the wire type 2, and the length. */
function head(number: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(6);
  bytes[0] = (number << 3) | 2; // all numbers are below 16
  return bytes.subarray(0, writeVarint(bytes, 1, length));
}
