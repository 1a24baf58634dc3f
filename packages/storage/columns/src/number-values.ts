import { decodeDelta, Encoding, type PageBytes, ParquetError } from '@signaldb/parquet/scan';
import type { Values } from './column.ts';
import { fixedWidthBytes, trimmed, type ValueSink } from './value-sink.ts';

/** Integers of 4 or 8 bytes. */
export class LongSink implements ValueSink {
  readonly memory = 'scratch';
  readonly #width: 4 | 8;
  readonly #isSigned: boolean;
  readonly #longs: BigInt64Array<ArrayBuffer>;
  readonly #words: Int32Array<ArrayBuffer>;
  count = 0;

  constructor(width: 4 | 8, isSigned: boolean, capacity: number) {
    this.#width = width;
    this.#isSigned = isSigned;
    this.#longs = new BigInt64Array(capacity + 1);
    this.#words = new Int32Array(this.#longs.buffer);
  }

  add(encoding: number, page: PageBytes, count: number): void {
    const words = this.#words;
    const from = this.count + 1;
    const end = from + count;
    if (encoding === Encoding.DELTA_BINARY_PACKED) {
      const read = decodeDelta(page, page.bytes.length, words, from, count);
      if (read < count) throw new ParquetError(`a page has ${read} values, not ${count}`);
    } else {
      const bytes = fixedWidthBytes(encoding, page, count, this.#width);
      if (this.#width === 8) Buffer.from(words.buffer).set(bytes, from * 8);
      else for (let i = from, at = 0; i < end; i++, at += 4) words[2 * i] = bytes.readInt32LE(at);
    }
    if (this.#width === 4) for (let i = from; i < end; i++) words[2 * i + 1] = this.#isSigned ? words[2 * i]! >> 31 : 0;
    this.count += count;
  }

  finish(): Values {
    const { count } = this;
    const longs = trimmed(this.#longs, count + 1);
    return { kind: 'long', count, longs, words: new Int32Array(longs.buffer, 0, 2 * count + 2) };
  }
}

/** Floating-point numbers of 4 or 8 bytes. */
export class DoubleSink implements ValueSink {
  readonly memory = 'scratch';
  readonly #width: 4 | 8;
  readonly #doubles: Float64Array<ArrayBuffer>;
  count = 0;

  constructor(width: 4 | 8, capacity: number) {
    this.#width = width;
    this.#doubles = new Float64Array(capacity + 1);
    this.#doubles[0] = Number.NaN;
  }

  add(encoding: number, page: PageBytes, count: number): void {
    const from = this.count + 1;
    const bytes = fixedWidthBytes(encoding, page, count, this.#width);
    if (this.#width === 8) Buffer.from(this.#doubles.buffer).set(bytes, from * 8);
    else for (let i = 0; i < count; i++) this.#doubles[from + i] = bytes.readFloatLE(i * 4);
    this.count += count;
  }

  finish(): Values {
    return { kind: 'double', count: this.count, doubles: trimmed(this.#doubles, this.count + 1) };
  }
}
