import { decodeDelta, Encoding, type PageBytes, ParquetError } from '@signaldb/parquet/scan';
import type { Values } from './column.ts';
import { fixedWidthBytes, trimmed, unsupportedEncoding, type ValueSink } from './value-sink.ts';

/** Far more than any row group has. With DELTA_BYTE_ARRAY, a small damaged page could expand to more. */
const columnBytesMax = 1 << 30;

const reservedBytesMax = 64 << 20;
/** A page asks for this much more than its size. The next page may overwrite it. */
const slackBytes = 8;

/** Collects byte arrays. They stay in the memory of the decompressed pages. */
export class TextSink implements ValueSink {
  memory: ValueSink['memory'] = 'new';
  readonly #width: number | undefined;
  readonly #starts: Uint32Array;
  readonly #ends: Uint32Array;
  readonly #parts: Buffer[] = [];
  #bytes = 0;
  /** Of the reserved memory. */
  #used = 0;
  count = 0;

  /** `width`: the length of every value, if the type has a fixed length. */
  constructor(width: number | undefined, capacity: number) {
    this.#width = width;
    this.#starts = new Uint32Array(capacity + 1);
    this.#ends = new Uint32Array(capacity + 1);
  }

  /** Pages that are decompressed one after the other needn't be copied to join them. */
  reserve(bytes: number): void {
    if (this.#parts.length > 0 || !(bytes >= 0 && bytes <= reservedBytesMax)) return;
    let memory: Buffer | undefined;
    this.memory = (size) => {
      memory ??= Buffer.allocUnsafeSlow(bytes + slackBytes);
      const end = this.#used + size;
      if (end > memory.length) return Buffer.allocUnsafeSlow(size);
      const own = memory.subarray(this.#used, end);
      this.#used = end - slackBytes;
      return own;
    };
  }

  add(encoding: number, page: PageBytes, count: number): void {
    const { bytes } = page;
    if (encoding === Encoding.DELTA_BYTE_ARRAY) this.#addIncremental(page, count);
    else if (this.#width !== undefined) {
      const fixed = fixedWidthBytes(encoding, page, count, this.#width);
      this.#append(fixed, 0, new Int32Array(count).fill(this.#width));
    } else if (encoding === Encoding.DELTA_LENGTH_BYTE_ARRAY) {
      const lengths = readLengths(page, count);
      this.#append(bytes, page.at, lengths);
    } else if (encoding === Encoding.PLAIN) this.#addPlain(page, count);
    else throw unsupportedEncoding(encoding);
  }

  finish(): Values {
    const { count } = this;
    const bytes = joined(this.#parts, this.#bytes);
    const [starts, ends] = [trimmed(this.#starts, count + 1), trimmed(this.#ends, count + 1)];
    return { kind: 'text', count, bytes, starts, ends };
  }

  #keep(bytes: Buffer): void {
    this.#parts.push(bytes);
    this.#bytes += bytes.length;
    if (this.#bytes > columnBytesMax) throw new ParquetError(`a column has more than ${columnBytesMax} bytes`);
  }

  /** Reads values that are preceded by their length. */
  #addPlain({ view, bytes, at }: PageBytes, count: number): void {
    const end = bytes.length;
    const base = this.#bytes;
    for (let i = this.count + 1, last = this.count + count; i <= last; i++) {
      if (at + 4 > end) throw new ParquetError('a page is cut short');
      const length = view.getUint32(at, true);
      this.#starts[i] = base + at + 4;
      at += 4 + length;
      if (at > end) throw new ParquetError('a value reaches beyond its page');
      this.#ends[i] = base + at;
    }
    this.count += count;
    this.#keep(bytes);
  }

  /** Adds values that follow one another from `at` on. */
  #append(bytes: Buffer, at: number, lengths: Int32Array): void {
    const base = this.#bytes;
    for (const length of lengths) {
      this.count++;
      this.#starts[this.count] = base + at;
      at += length;
      if (length < 0 || at > bytes.length) throw new ParquetError('a value reaches beyond its page');
      this.#ends[this.count] = base + at;
    }
    this.#keep(bytes);
  }

  /** Reads values without the prefix that each shares with the previous one. */
  #addIncremental(page: PageBytes, count: number): void {
    const shared = readLengths(page, count);
    const own = readLengths(page, count);
    const lengths = own.map((length, i) => length + shared[i]!);
    const total = lengths.reduce((sum, length) => sum + length, 0);
    if (!(total <= columnBytesMax)) throw new ParquetError(`a page has values of ${total} bytes`);
    const bytes = Buffer.allocUnsafeSlow(total);
    let at = 0;
    for (let i = 0; i < count; i++) {
      const [kept, added] = [shared[i]!, own[i]!];
      if (kept < 0 || kept > (i > 0 ? lengths[i - 1]! : 0))
        throw new ParquetError('a value claims a longer common prefix than the previous value has');
      const start = page.skip(added, page.bytes.length);
      const before = at - (i > 0 ? lengths[i - 1]! : 0);
      bytes.copyWithin(at, before, before + kept);
      page.bytes.copy(bytes, at + kept, start, page.at);
      at += kept + added;
    }
    this.#append(bytes, 0, lengths);
  }
}

function joined(parts: readonly Buffer[], length: number): Buffer {
  const follows = ({ buffer, byteOffset }: Buffer, i: number) =>
    i === 0 || (buffer === parts[0]!.buffer && byteOffset === parts[i - 1]!.byteOffset + parts[i - 1]!.length);
  return parts[0] && parts.every(follows)
    ? Buffer.from(parts[0].buffer, parts[0].byteOffset, length)
    : Buffer.concat(parts);
}

function readLengths(page: PageBytes, count: number): Int32Array {
  const words = new Int32Array(count * 2);
  const read = decodeDelta(page, page.bytes.length, words, 0, count);
  if (read < count) throw new ParquetError(`a page has ${read} lengths, not ${count}`);
  return Int32Array.from({ length: count }, (_, i) => words[2 * i]!);
}
