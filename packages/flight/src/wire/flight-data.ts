import { ByteCursor, varintBytes, writeVarint } from '@signaldb/codecs';
import { malformed } from '../ipc/ipc-error.ts';
import { padding } from '../ipc/write/body.ts';
import { pooledBytes } from '../ipc/write/pooled-bytes.ts';

/** One FlightData message of the protocol. Empty fields are absent. */
export interface FlightFrame {
  /** An encoded FlightDescriptor. */
  readonly descriptor?: Uint8Array | undefined;
  /** The flatbuffer of an IPC message. */
  readonly header?: Uint8Array | undefined;
  readonly appMetadata?: Uint8Array | undefined;
  readonly body?: Uint8Array | undefined;
}

const EMPTY = new Uint8Array(0);
const TAG_DESCRIPTOR = 0x0a;
const TAG_HEADER = 0x12;
const TAG_APP_METADATA = 0x1a;
const TAG_BODY = 1000 * 8 + 2;
/** Smaller buffers are copied together, because a separate write costs more than the copy. */
const COPY_BYTES_MAX = 4096;
/** The same for `app_metadata`, which is mostly the only content of its message. */
const COPY_METADATA_BYTES_MAX = 1 << 16;

/**
 * Encodes a FlightData message. Its body is given as buffers; each is followed by zeros up to a multiple of 8. Large
 * buffers, and large metadata, become parts of the result without being copied. The header is padded with zeros, which flatbuffers allow, so
 * that the body begins at a multiple of 8 if the message begins at `start` modulo 8. The receiver can then use the body
 * without copying it.
 */
export function encodeFlightData(
  frame: Omit<FlightFrame, 'body'>,
  bodyParts: readonly Uint8Array[] = [],
  start = 0,
): Uint8Array[] {
  const { descriptor = EMPTY, header = EMPTY, appMetadata = EMPTY } = frame;
  let bodyLength = 0;
  let copied = 0;
  for (const part of bodyParts) {
    bodyLength += part.length + padding(part.length);
    copied += padding(part.length) + (part.length < COPY_BYTES_MAX ? part.length : 0);
  }
  const around =
    fieldBytes(1, descriptor.length) +
    fieldBytes(1, appMetadata.length) +
    (bodyLength > 0 ? 2 + varintBytes(bodyLength) : 0);
  let headerLength = header.length;
  if (bodyLength > 0) while ((start + around + fieldBytes(1, headerLength)) % 8 !== 0) headerLength++;
  const isReferred = appMetadata.length > COPY_METADATA_BYTES_MAX;
  const writer = new PartWriter(around + fieldBytes(1, headerLength) + copied - (isReferred ? appMetadata.length : 0));
  writer.field(TAG_DESCRIPTOR, descriptor, descriptor.length);
  writer.field(TAG_HEADER, header, headerLength);
  if (isReferred) {
    writer.varint(TAG_APP_METADATA);
    writer.varint(appMetadata.length);
    writer.reference(appMetadata);
  } else {
    writer.field(TAG_APP_METADATA, appMetadata, appMetadata.length);
  }
  if (bodyLength > 0) {
    writer.varint(TAG_BODY);
    writer.varint(bodyLength);
    for (const part of bodyParts) {
      if (part.length < COPY_BYTES_MAX) writer.copy(part);
      else writer.reference(part);
      writer.zeros(padding(part.length));
    }
  }
  return writer.finish();
}

/** Decodes a FlightData message. The result consists of views of `bytes`. Unknown fields are ignored. */
export function decodeFlightData(bytes: Uint8Array): FlightFrame {
  const frame: { -readonly [K in keyof FlightFrame]: FlightFrame[K] } = {};
  const reader = new ByteCursor(bytes, damaged);
  while (reader.remaining > 0) {
    const tag = reader.varint();
    switch (tag) {
      case TAG_DESCRIPTOR:
        frame.descriptor = reader.take(reader.varint());
        break;
      case TAG_HEADER:
        frame.header = reader.take(reader.varint());
        break;
      case TAG_APP_METADATA:
        frame.appMetadata = reader.take(reader.varint());
        break;
      case TAG_BODY:
        frame.body = reader.take(reader.varint());
        break;
      default:
        skipField(reader, tag);
    }
  }
  return frame;
}

/**
 * How many bytes to leave free before a message, given its first bytes, so that its body begins at a multiple of 8 in
 * an aligned buffer. 0 if the first bytes don't show where the body begins.
 */
export function paddingForBody(head: Uint8Array): number {
  const reader = new ByteCursor(head, damaged);
  try {
    while (reader.remaining > 0) {
      const tag = reader.varint();
      if (tag % 8 !== 2) return 0;
      const length = reader.varint();
      if (tag === TAG_BODY) return -reader.at & 7;
      reader.at += length;
    }
  } catch {
    // The first bytes end within a number.
  }
  return 0;
}

class PartWriter {
  readonly #parts: Uint8Array[] = [];
  readonly #bytes: Uint8Array;
  #position = 0;
  #partStart = 0;

  constructor(bytes: number) {
    this.#bytes = pooledBytes(bytes);
  }

  field(tag: number, bytes: Uint8Array, length: number): void {
    if (length === 0) return;
    this.varint(tag);
    this.varint(length);
    this.#bytes.set(bytes, this.#position);
    this.#position += length;
  }

  varint(value: number): void {
    this.#position = writeVarint(this.#bytes, this.#position, value);
  }

  copy(part: Uint8Array): void {
    this.#bytes.set(part, this.#position);
    this.#position += part.length;
  }

  zeros(count: number): void {
    this.#position += count;
  }

  reference(part: Uint8Array): void {
    this.#cut();
    this.#parts.push(part);
  }

  finish(): Uint8Array[] {
    this.#cut();
    return this.#parts;
  }

  #cut(): void {
    if (this.#position > this.#partStart) this.#parts.push(this.#bytes.subarray(this.#partStart, this.#position));
    this.#partStart = this.#position;
  }
}

const damaged = (problem: string) => malformed(`a FlightData message is damaged: ${problem}`);

function skipField(reader: ByteCursor, tag: number): void {
  const wireType = tag % 8;
  if (wireType === 0) reader.varint();
  else if (wireType === 1) reader.skip(8);
  else if (wireType === 2) reader.skip(reader.varint());
  else if (wireType === 5) reader.skip(4);
  else throw damaged(`it has a field of wire type ${wireType}`);
}

function fieldBytes(tagBytes: number, length: number): number {
  return length === 0 ? 0 : tagBytes + varintBytes(length) + length;
}
