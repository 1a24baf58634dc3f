// A request that is encoded and compressed once. Each round only overwrites its times and values.
import { WireWriter } from '@signaldb/otlp';

/** What a gap in a body takes. The argument of a time is the offset of its target, and otherwise a value's position. */
export const Gap = {
  double: 0,
  /** A varint of six bytes, which holds the years from 1971 to 2109. */
  timeMs: 1,
} as const;

const emptyTime = new Uint8Array(6);
const bytesOf = (kind: number): number => (kind === Gap.timeMs ? 6 : 8);

export interface Template {
  readonly body: Buffer;
  /** Three numbers for each gap: its position in the body, its kind, and its argument. */
  readonly gaps: Int32Array;
}

/** Writes protobuf with gaps. */
export class TemplateWriter extends WireWriter {
  readonly #gaps: number[] = [];

  gap(kind: number, argument: number): void {
    this.#gaps.push(this.length, kind, argument);
    if (kind === Gap.timeMs) this.raw(emptyTime);
    else this.fixed64(0, 0);
  }

  text(field: number, text: string): void {
    this.bytes(field, Buffer.from(text));
  }

  override close(start: number): void {
    const before = this.length;
    super.close(start);
    const gaps = this.#gaps;
    for (let i = gaps.length - 3; i >= 0 && gaps[i]! >= start; i -= 3) gaps[i]! += this.length - before;
  }

  override clear(): void {
    super.clear();
    this.#gaps.length = 0;
  }

  /** The body is valid until the next write. */
  template(): Template {
    return { body: Buffer.from(this.written.buffer, 0, this.length), gaps: new Int32Array(this.#gaps) };
  }
}

/** Writes a round's times and values into the body, and returns it. */
export function fill({ body, gaps }: Template, roundMs: number, values: Float64Array): Buffer {
  const view = new DataView(body.buffer, body.byteOffset, body.length);
  for (let i = 0; i < gaps.length; i += 3) {
    const at = gaps[i]!;
    const kind = gaps[i + 1]!;
    const argument = gaps[i + 2]!;
    if (kind === Gap.double) view.setFloat64(at, values[argument]!, true);
    else {
      let rest = roundMs + argument;
      for (let byte = 0; byte < 6; byte++, rest = Math.floor(rest / 128))
        body[at + byte] = (rest % 128) | (byte < 5 ? 128 : 0);
    }
  }
  return body;
}

const hashBits = 14;
// By the hash of four bytes: where they were last seen, and where the next gap after them begins.
const [seenAt, seenUntil] = [new Int32Array(1 << hashBits), new Int32Array(1 << hashBits)];
let scratch = Buffer.alloc(0);
const [literalBytesMax, copyBytesMax, distanceMax] = [60, 64, 65_535];

/**
 * Compresses a template in Snappy's block format, with a greedy search. Gaps stay literals and no match reads them, so
 * they can still be filled. A time that equals the one before it becomes a copy of it.
 * https://github.com/google/snappy/blob/main/format_description.txt
 */
export function compress({ body, gaps }: Template): Template {
  const view = new DataView(body.buffer, body.byteOffset, body.length);
  const header = new WireWriter();
  seenAt.fill(-distanceMax - 1);
  if (scratch.length < 2 * body.length + 8) scratch = Buffer.allocUnsafe(4 * body.length + 8);
  const packed = scratch;
  const moved: number[] = [];
  header.varint32(body.length);
  packed.set(header.written);
  let written = header.length;
  let done = 0;
  const literalUntil = (end: number) => {
    while (done < end) {
      const length = Math.min(literalBytesMax, end - done);
      packed[written++] = (length - 1) << 2;
      for (let i = 0; i < length; i++) packed[written++] = body[done++]!;
    }
  };
  const copy = (distance: number, bytes: number) => {
    for (let left = bytes; left > 0; left -= copyBytesMax) {
      packed[written++] = ((Math.min(left, copyBytesMax) - 1) << 2) | 2;
      packed[written++] = distance & 255;
      packed[written++] = distance >> 8;
    }
    done += bytes;
  };
  const compressUntil = (end: number) => {
    for (let at = done; at + 4 <= end;) {
      const word = view.getInt32(at, true);
      const hash = Math.imul(word, 0x1e35_a7bd) >>> (32 - hashBits);
      const match = seenAt[hash]!;
      const lengthMax = Math.min(end - at, seenUntil[hash]! - match);
      seenAt[hash] = at;
      seenUntil[hash] = end;
      if (at - match > distanceMax || view.getInt32(match, true) !== word) {
        at++;
        continue;
      }
      let length = 4;
      while (length + 4 <= lengthMax && view.getInt32(match + length, true) === view.getInt32(at + length, true))
        length += 4;
      while (length < lengthMax && body[match + length] === body[at + length]) length++;
      literalUntil(at);
      copy(at - match, length);
      at = done;
    }
    literalUntil(end);
  };
  let [timeAt, timeOffsetMs] = [0, -1];
  for (let i = 0; i < gaps.length; i += 3) {
    const at = gaps[i]!;
    const kind = gaps[i + 1]!;
    const argument = gaps[i + 2]!;
    compressUntil(at);
    if (kind === Gap.timeMs && argument === timeOffsetMs && at - timeAt <= distanceMax)
      copy(at - timeAt, bytesOf(kind));
    else {
      moved.push(written + 1, kind, argument);
      literalUntil(at + bytesOf(kind));
    }
    if (kind === Gap.timeMs) {
      timeAt = at;
      timeOffsetMs = argument;
    }
  }
  compressUntil(body.length);
  return { body: Buffer.from(packed.subarray(0, written)), gaps: new Int32Array(moved) };
}
