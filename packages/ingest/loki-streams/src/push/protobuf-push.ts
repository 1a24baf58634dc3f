// Reads a PushRequest: https://github.com/grafana/loki/blob/main/pkg/push/push.proto

import { OtlpDecodeError, WireError, WireReader } from '@signaldb/otlp';
import { ByteRange } from './byte-range.ts';
import { EntryTime } from './entry-time.ts';
import { parseLabelText } from './label-text.ts';
import type { LogRequestWriter } from './log-request-writer.ts';
import type { Rejections } from './rejections.ts';

/** Go's `time.Time` without a value, the year 1. */
const goZeroSeconds = -62_135_596_800;

/** @throws OtlpDecodeError if the body isn't well-formed protobuf */
export function readProtobufPush(body: Buffer, out: LogRequestWriter, rejections: Rejections): void {
  const wire = new WireReader(body);
  const [line, name, value] = [new ByteRange(), new ByteRange(), new ByteRange()];
  const time = new EntryTime();
  let [seconds, nanoseconds] = [0, 0];

  /** Reads a stream or an entry, or leaves it out if its labels or its time are invalid. */
  function readOrReject(read: (end: number) => void, end: number): void {
    const written = out.length;
    try {
      read(end);
    } catch (error) {
      rejections.add(error);
      out.truncate(written);
      wire.pos = end;
    }
  }

  /** Reads the length of a message, and returns its end. */
  const enter = (end: number): number => wire.length(end) + wire.pos;

  function readText(range: ByteRange, end: number): void {
    const next = enter(end);
    range.set(body, wire.pos, next);
    wire.pos = next;
  }

  function readStream(end: number): void {
    // The labels may follow the entries.
    const start = wire.pos;
    let hasEntries = false;
    value.set(body, 0, 0);
    while (wire.pos < end) {
      const tag = wire.tag(end);
      hasEntries ||= tag === 0x12;
      if (tag === 0x0a) readText(value, end);
      else wire.skip(tag, end, tag === 0x12 ? 0 : 0b110);
    }
    if (!hasEntries) return;
    out.beginStream(parseLabelText(value.toString()));
    wire.pos = start;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x12) readOrReject(readEntry, enter(end));
      else wire.skip(tag, end);
    }
    out.endStream();
  }

  function readEntry(end: number): void {
    out.beginEntry();
    line.set(body, 0, 0);
    seconds = nanoseconds = 0;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x0a) readTime(enter(end));
      else if (tag === 0x12) readText(line, end);
      else if (tag === 0x1a) readMetadata(enter(end));
      else wire.skip(tag, end, 0b1110);
    }
    time.set(seconds, nanoseconds);
    out.endEntry(time, line);
  }

  function readTime(end: number): void {
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x08 || tag === 0x10) wire.varint(end);
      else wire.skip(tag, end, 0b110);
      if (tag === 0x08) seconds = wire.hi * 2 ** 32 + (wire.lo >>> 0);
      else if (tag === 0x10) nanoseconds = wire.lo;
    }
    if (seconds === goZeroSeconds) seconds = nanoseconds = 0;
  }

  function readMetadata(end: number): void {
    name.set(body, 0, 0);
    value.set(body, 0, 0);
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x0a || tag === 0x12) readText(tag === 0x0a ? name : value, end);
      else wire.skip(tag, end, 0b110);
    }
    out.addMetadata(name, value);
  }

  try {
    while (wire.pos < wire.size) {
      const tag = wire.tag(wire.size);
      if (tag === 0x0a) readOrReject(readStream, enter(wire.size));
      else wire.skip(tag, wire.size, 0b10);
    }
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw new OtlpDecodeError(`invalid push request: ${error.message} (byte ${error.offset})`, error.code);
  }
}
