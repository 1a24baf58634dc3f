import { ByteCursor } from '@signaldb/codecs';
import { type Long, toLong } from '../json.ts';
import { AvroError } from './avro-error.ts';

export const damagedAvro = (problem: string) => new AvroError(`Avro data is damaged: ${problem}`);

/** Reads Avro's binary encoding, and never beyond its end. Throws AvroError. */
export class AvroCursor extends ByteCursor<Buffer> {
  constructor(bytes: Buffer, at = 0) {
    super(bytes, damagedAvro, at);
  }

  /** Reads an int or long. */
  long(): Long {
    const start = this.at;
    const value = this.zigzag();
    if (Math.abs(value) < 2 ** 51) return value;
    this.at = start;
    const [low, high] = this.zigzag64();
    return toLong((BigInt(high) << 32n) + BigInt(low));
  }

  /** Reads a long that states a length or count. */
  size(): number {
    const size = this.long();
    if (typeof size !== 'number') throw new AvroError(`the invalid size ${size}`);
    return size;
  }

  /**
   * Reads the number of items in the next block of an array or map, which is 0 at the end. A negative count is followed
   * by the block's size in bytes.
   */
  blockCount(): number {
    const signed = this.size();
    if (signed < 0) this.size();
    const count = Math.abs(signed);
    // Every value in a manifest takes at least one byte.
    if (count > this.remaining) throw new AvroError(`${count} items in ${this.remaining} bytes`);
    return count;
  }

  text(): string {
    return this.bytes.toString('utf8', this.skip(this.size()), this.at);
  }
}
